import Simulation

/// Where the programs of two runs of one seed first differ; each list has the line of both runs, or is nil.
struct ProgramDifference {
  /// The characters of a line that are shown, and how many of those come before the difference.
  private static let (shown, before): (Int, Int) = (200, 60)

  let call: [String]?
  let logLine: [String]?

  init(between one: ProgramTranscript?, and other: ProgramTranscript?) {
    call = Self.firstDifference(of: one?.calls, and: other?.calls)
    logLine = Self.firstDifference(of: one?.logLines, and: other?.logLines)
  }

  private static func firstDifference(
    of one: AnySequence<String>?, and other: AnySequence<String>?
  ) -> [String]? {
    guard let one = one?.makeIterator(), let other = other?.makeIterator() else { return nil }
    while true {
      let (here, there): (String?, String?) = (one.next(), other.next())
      guard here != nil || there != nil else { return nil }
      guard here != there else { continue }
      let common: Int = zip(here ?? "", there ?? "").prefix { $0 == $1 }.count
      return [here, there].map { $0.map { excerpt(of: $0, around: common) } ?? "none" }
    }
  }

  /// The beginning of a line, and the part with the difference.
  private static func excerpt(of line: String, around place: Int) -> String {
    let skipped: Int = place < shown - before ? 0 : place - before
    let head: String = skipped == 0 ? "" : line.prefix(before) + " ... "
    let rest: Substring = line.dropFirst(skipped)
    return head + rest.prefix(shown) + (rest.count > shown ? "..." : "")
  }
}
