/// What a thread or goroutine of a test program was seen to do, at the places where it could have been stalled.
package struct CapturedActor: Sendable {
  /// The beginnings of the names of the functions of test runners and standard libraries, in Go, Rust and C++.
  private static let foreignNames: [String] = [
    "testing.", "testing::", "test::", "std::", "core::", "alloc::", "hashbrown::", "gimli::",
    "addr2line::", "rustc_demangle::",
  ]

  /// The first of the user's functions that it ran, each once.
  package var functions: [String] = []
  /// When it was first and last seen in those, as a count of the sightings of all actors.
  package var span: ClosedRange<Int>
  /// The places, among the run's actors, of those that ran while it was stalled, or were stalled while it ran.
  package var rivals: Set<Int> = []

  package init(seenAt count: Int) { span = count...count }

  /// Whether a compiled function is the user's, and not one of a test runner or a standard library.
  package static func isOwn(_ function: String) -> Bool {
    let name: String.UTF8View.SubSequence = function.utf8.drop { $0 == UInt8(ascii: "<") }
    return !foreignNames.contains { name.starts(with: $0.utf8) }
  }
}
