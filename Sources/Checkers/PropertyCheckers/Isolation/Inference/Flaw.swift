import Histories

/// An anomaly that shows without a search for cycles.
struct Flaw {
  /// The kinds, the most severe first.
  enum Kind: Int, CaseIterable {
    case garbageRead, duplicateElements, cyclicVersions
    case abortedRead, intermediateRead, dirtyUpdate, futureRead, incompatibleOrder
    case missedOwnWrite, nonRepeatableRead, lostUpdate

    /// Elle's name; the definitions with sessions put Elle's two kinds of `internal` at two levels.
    func name(in definitions: IsolationDefinitions) -> String {
      switch self {
      case .garbageRead: "garbage-read"
      case .duplicateElements: "duplicate-elements"
      case .cyclicVersions: "cyclic-versions"
      case .abortedRead: "G1a"
      case .intermediateRead: "G1b"
      case .dirtyUpdate: "dirty-update"
      case .futureRead: "future-read"
      case .incompatibleOrder: "incompatible-order"
      case .missedOwnWrite: "internal"
      case .nonRepeatableRead: definitions == .adya ? "internal" : "non-repeatable-read"
      case .lostUpdate: "lost-update"
      }
    }
  }

  /// The step that shows it: a read, except for cyclic versions.
  let step: Int32
  /// The steps that it conflicts with.
  var others: [Int32] = []
  /// The code of the value or element at fault.
  var value: UInt32 = ValueCodes.none
}

/// The flaws of a history: all counted, and the first of each kind kept.
struct Flaws {
  private static var mostKept: Int { 8 }

  private var counts: [Int] = Flaw.Kind.allCases.map { _ in 0 }
  private var kept: [[Flaw]] = Flaw.Kind.allCases.map { _ in [] }

  subscript(kind: Flaw.Kind) -> [Flaw] { kept[kind.rawValue] }

  func count(of kind: Flaw.Kind) -> Int { counts[kind.rawValue] }

  mutating func add(_ kind: Flaw.Kind, shown flaw: @autoclosure () -> Flaw) {
    counts[kind.rawValue] += 1
    if counts[kind.rawValue] <= Self.mostKept { kept[kind.rawValue].append(flaw()) }
  }
}
