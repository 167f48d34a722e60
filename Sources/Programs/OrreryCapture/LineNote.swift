/// What a hook in Ruby or Node.js tells the supervisor about the thread that writes it to the file of assertions.
package struct LineNote {
  package enum Kind: String {
    /// The thread begins a test, or with no place has ended one.
    case test
    /// The thread begins or ends the block of a `Thread`; Ruby may then reuse it for another.
    case block, blockEnd
    /// Notes of blocks follow from here on, but none for the threads that the process already has.
    case watch
    /// A test has failed, and all threads of the process that have not begun their blocks have that place.
    case unbegun
    /// The thread fires a timer.
    case timer
  }

  /// What such a write begins with; the kind, a tab and the place follow.
  package static let mark: String = "\u{1f}orrery "

  package let kind: Kind
  /// A file's name and a line; nil if the code is not the user's.
  package let place: String?

  /// Reads the bytes of a write; nil if they are no note.
  package init?(_ bytes: [UInt8]) {
    guard bytes.starts(with: Self.mark.utf8) else { return nil }
    let fields: [String] = bytes.dropFirst(Self.mark.utf8.count).split(
      separator: UInt8(ascii: "\t")
    )
    .map { String(decoding: $0, as: UTF8.self) }
    guard let kind = fields.first.flatMap(Kind.init) else { return nil }
    (self.kind, place) = (kind, fields.dropFirst().first)
  }
}
