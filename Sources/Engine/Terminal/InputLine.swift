/// A line that somebody is typing, with the lines typed before it.
package struct InputLine: Sendable {
  /// What came of a key.
  package enum Result: Equatable, Sendable {
    /// The line may have changed.
    case goesOn
    /// The line is complete.
    case done(String)
    /// Somebody thought better of it.
    case cancelled
  }

  private var characters: [Character] = []
  /// The place before which the next character goes.
  package private(set) var cursor = 0
  private var earlier: [String] = []
  /// The place among the earlier lines that is shown; behind the last one is the new line.
  private var shown = 0

  /// Creates an empty line.
  package init() {}

  /// The line so far.
  package var text: String { String(characters) }

  /// Changes the line as a key asks for; the tabulator completes it to what all candidates share.
  package mutating func press(_ key: Key, completing candidates: (String) -> [String]) -> Result {
    switch key {
    case .enter: return finish()
    case .escape, .control("c"): return clear(.cancelled)
    case .character(let character):
      characters.insert(character, at: cursor)
      cursor += 1
    case .backspace where cursor > 0:
      cursor -= 1
      characters.remove(at: cursor)
    case .delete where cursor < characters.count: characters.remove(at: cursor)
    case .left: cursor = max(0, cursor - 1)
    case .right: cursor = min(characters.count, cursor + 1)
    case .home, .control("a"): cursor = 0
    case .end, .control("e"): cursor = characters.count
    case .control("u"): _ = clear(.goesOn)
    case .up: show(shown - 1)
    case .down: show(shown + 1)
    case .tab: complete(candidates(String(characters[..<cursor])))
    default: break
    }
    return .goesOn
  }

  private mutating func finish() -> Result {
    let line = text
    if !line.isEmpty, line != earlier.last { earlier.append(line) }
    return clear(.done(line))
  }

  private mutating func clear(_ result: Result) -> Result {
    (characters, cursor, shown) = ([], 0, earlier.count)
    return result
  }

  private mutating func show(_ place: Int) {
    guard (0...earlier.count).contains(place) else { return }
    shown = place
    characters = place < earlier.count ? Array(earlier[place]) : []
    cursor = characters.count
  }

  /// Adds to the last word what all candidates for it have in common, and a blank if there is but one.
  private mutating func complete(_ candidates: [String]) {
    guard let first = candidates.first else { return }
    let common = candidates.reduce(first) { String(zip($0, $1).prefix { $0 == $1 }.map(\.0)) }
    let word = characters[..<cursor].reversed().prefix { $0 != " " }.count
    let added = common.dropFirst(word) + (candidates.count == 1 ? " " : "")
    characters.insert(contentsOf: added, at: cursor)
    cursor += added.count
  }
}
