import Determinism
import ProtocolKit

/// A sequence that several users edit at once, a letter at a time.
///
/// Letters form a tree: each hangs to the left or to the right of another, and the text is the tree read
/// from left to right. Letters that hang at one place were typed at the same time, and the newest comes
/// first. With right sides alone this is RGA (Roh and others, 2011), which mixes words that several
/// users type backwards at one place; a left side for a user who types before something keeps them apart.
/// Weidner and Kleppmann, *The Art of the Fugue* (2023), section 4.
struct SharedText: Equatable, Sendable {
  /// On which side of another letter one hangs.
  enum Side: UInt8, Sendable {
    case left = 1
    case right = 2
  }

  /// Where letters hang.
  struct Place: Hashable, Comparable, Sendable {
    let parent: Dot
    let side: Side

    static func < (one: Place, other: Place) -> Bool {
      (one.parent, one.side.rawValue) < (other.parent, other.side.rawValue)
    }
  }

  private struct Letter: Equatable, Sendable {
    let element: Int64
    let place: Place
    let time: HybridTime
    var isErased = false
  }

  /// What stands before every text, and is no letter.
  static let start = Dot(ActorID(0), counter: 0)

  private var letters = SortedMap<Dot, Letter>()
  private var children = SortedMap<Place, [Dot]>()

  /// Hangs a letter into the tree; each but once.
  mutating func insert(
    _ element: Int64, at place: Place, as stamp: Stamp, planting defects: MultiLeaderDefects
  ) {
    letters[stamp.dot] = Letter(element: element, place: place, time: stamp.time)
    let siblings = children[place] ?? []
    let older = siblings.firstIndex { letters[$0].map { $0.time < stamp.time } ?? true }
    let position = defects.contains(.arrivalOrdersText) ? 0 : older ?? siblings.count
    children[place, default: []].insert(stamp.dot, at: position)
  }

  /// Takes a letter out of sight; it stays in the tree, because others may hang on it.
  mutating func erase(_ dot: Dot) { letters[dot]?.isErased = true }

  /// Takes in what another replica holds.
  mutating func merge(_ other: SharedText, planting defects: MultiLeaderDefects) {
    for (dot, letter) in other.letters {
      if letters[dot] == nil {
        insert(
          letter.element, at: letter.place, as: Stamp(dot, at: letter.time), planting: defects)
      }
      if letter.isErased { erase(dot) }
    }
  }
}

/// Reading, and finding places to write.
extension SharedText {
  /// The elements that are to be seen, in their order.
  var contents: [Int64] {
    order.compactMap { letters[$0] }.filter { !$0.isErased }.map(\.element)
  }

  /// All letters from left to right, erased ones too.
  private var order: [Dot] {
    var order: [Dot] = []
    // What is still to be read, the next at the end; a letter comes once what hangs on its left is read.
    var open: [(dot: Dot, isNext: Bool)] = [(Self.start, false)]
    while let (dot, isNext) = open.popLast() {
      if isNext {
        order.append(dot)
        continue
      }
      open += hanging(on: dot, side: .right)
      if dot != Self.start { open.append((dot, true)) }
      open += hanging(on: dot, side: .left)
    }
    return order
  }

  private func hanging(on parent: Dot, side: Side) -> [(dot: Dot, isNext: Bool)] {
    (children[Place(parent: parent, side: side)] ?? []).reversed().map { ($0, false) }
  }

  /// The letter with an element that is to be seen.
  func letter(with element: Int64) -> Dot? {
    letters.first { $0.value.element == element && !$0.value.isErased }?.key
  }

  /// Where a new letter hangs that is to stand beside an element; an unknown one is the end of the text.
  func place(
    _ side: Side, of element: Int64?, planting defects: MultiLeaderDefects
  ) -> Place {
    let order = order
    let anchor = order.firstIndex { letters[$0]?.element == element }
    let next = anchor.map { side == .left ? $0 : $0 + 1 } ?? order.count
    let left = next == 0 ? Self.start : order[next - 1]
    let isFree = children[Place(parent: left, side: .right)] == nil
    return isFree || defects.contains(.interleavesText)
      ? Place(parent: left, side: .right) : Place(parent: order[next], side: .left)
  }
}

extension SharedText.Place: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    parent = try Dot(from: &reader)
    guard let side = SharedText.Side(rawValue: try reader.readByte()) else {
      throw reader.failure("a side of a letter")
    }
    self.side = side
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(parent)
    visitor.visit(case: side.rawValue)
  }
}

extension SharedText: BinaryCodable, Visitable {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    for _ in 0..<(try reader.readNumber()) {
      let stamp = try Stamp(from: &reader)
      let element = try reader.readSigned()
      insert(element, at: try Place(from: &reader), as: stamp, planting: [])
      if try reader.readFlag() { erase(stamp.dot) }
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(letters.count)
    for (dot, letter) in letters {
      visitor.visit(Stamp(dot, at: letter.time), letter.element, letter.place)
      visitor.visit(letter.isErased)
    }
  }
}
