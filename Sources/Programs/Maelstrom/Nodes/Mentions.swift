import Determinism
import OrreryDrivers
import ProtocolKit

/// The numbers in a program's messages and log lines, by which a story finds the events about a value.
///
/// What they mean is unknown, so a story may show an event that has the same number by chance.
struct Mentions: Sendable {
  private static let identifiers: [[UInt8]] = ["id", "in_reply_to", "InReplyTo", "ID"].map {
    Array($0.utf8)
  }
  private static let mostNamed: Int = 8

  /// Which elements of a set workload have been in a message to the node.
  private var isSeen: [Bool] = []

  /// The whole numbers that are no part of a word or a time stamp, and no message's ID.
  static func numbers(in text: String) -> [Int] {
    let isInWord = { (byte: UInt8) in
      (48...57).contains(byte) || (97...122).contains(byte | 0x20) || byte == UInt8(ascii: "_")
    }
    let isPadded = { (word: ArraySlice<UInt8>) in word.count > 1 && word.first == 48 }
    var (numbers, previous): ([Int], ArraySlice<UInt8>) = ([], [])
    for word in Array(text.utf8).split(whereSeparator: { !isInWord($0) }) {
      defer { previous = word }
      guard word.allSatisfy({ (48...57).contains($0) }), !isPadded(word), !isPadded(previous),
        !identifiers.contains(where: { previous.suffix($0.count).elementsEqual($0) }),
        let number = Int(String(decoding: word, as: UTF8.self))
      else { continue }
      numbers.append(number)
    }
    return numbers
  }

  /// The note that a message is the first to bring some elements to a node; nil if it brings none.
  ///
  /// Elements are numbered from zero, and are fewer than the operations so far.
  mutating func firstSight(in packet: Packet, at node: NodeID, operations: Int) -> Sentence? {
    isSeen += Array(repeating: false, count: operations - isSeen.count)
    var new: [Int] = []
    for number in Self.numbers(in: packet.text) where number < operations && !isSeen[number] {
      isSeen[number] = true
      new.append(number)
    }
    guard !new.isEmpty else { return nil }
    let more = new.count > Self.mostNamed ? ["\(new.count - Self.mostNamed) more"] : []
    let names = Sentence.list(new.prefix(Self.mostNamed).map(String.init) + more)
    return Sentence(
      "no earlier message to \(node) had \(names)", about: new.map { Subject("value", name: $0) })
  }
}
