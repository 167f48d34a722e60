import Histories

/// A `test.jepsen` with a history, as Jepsen lays it out.
package enum StoredTest {
  /// The file of a test whose history is a stream of these bytes; all checksums are right.
  package static func file(events: [UInt8]) -> [UInt8] {
    file(of: blocks(events: events))
  }

  /// The file of a named test that was run for some isolation levels.
  package static func file(name: String, levels: [String], events: [UInt8] = []) -> [UInt8] {
    var blocks = blocks(events: events)
    if events.isEmpty { blocks[1].data.replaceSubrange(0..<8, with: bigEndian(0, length: 8)) }
    var test: [UInt8] = [0xC0, 0xEA] + keyword("name") + string(name)
    test += keyword("consistency-models") + [0xEC, UInt8(levels.count)] + levels.flatMap(keyword)
    test += keyword("history") + [0xEF] + string("block-ref") + [1, 2]
    blocks[2].data = test
    return file(of: blocks)
  }

  /// The type and the data of a block.
  typealias Block = (kind: UInt64, data: [UInt8])

  /// The stream of events, the vector that lists it, and the map of the test, which is the root.
  static func blocks(events: [UInt8]) -> [Block] {
    let parts: [[UInt8]] = [
      [0xC0, 0xE8], keyword("name"), string("race"), keyword("history"), [0xEF],
      string("block-ref"), [1, 2],
    ]
    let test: [UInt8] = Array(parts.joined())
    return [
      (4, events), (5, bigEndian(1, length: 8) + bigEndian(0, length: 8) + bigEndian(1, length: 4)),
      (2, test),
    ]
  }

  /// The file of some blocks, which are numbered from 1; the last one is the root.
  static func file(of blocks: [Block]) -> [UInt8] {
    var file = Array("JEPSEN".utf8) + bigEndian(1, length: 4) + bigEndian(0, length: 8)
    var index: [UInt8] = bigEndian(UInt64(blocks.count), length: 4)
    for (number, block) in blocks.enumerated() {
      index += bigEndian(UInt64(number + 1), length: 4) + bigEndian(UInt64(file.count), length: 8)
      file += sealed(block.kind, data: block.data)
    }
    file.replaceSubrange(10..<18, with: bigEndian(UInt64(file.count), length: 8))
    return file + sealed(1, data: index)
  }

  /// A write that two processes race for, with the names that Jepsen caches.
  package static let events: [UInt8] =
    event(0, type: [0xCD] + keyword("invoke"), function: [0xCD] + keyword("write"), value: [5])
    + event(1, type: [0xCD] + keyword("ok"), function: [0x82], value: [5])
    + event(2, type: [0x80], function: [0xCD] + keyword("read"), value: [0xF7])
    + event(3, type: [0x84], function: [0x86], value: [5])
    + event(
      4, type: [0xCD] + keyword("info"), process: keyword("nemesis"), function: [0x82],
      value: [0xC1, 0xE6, 0x50, 0x99, 0xFC])

  static func event(
    _ index: UInt8, type: [UInt8], process: [UInt8] = [0], function: [UInt8], value: [UInt8]
  ) -> [UInt8] {
    let tag: [UInt8] = index == 0 ? [0xEF] + string("jepsen.history.Op") + [7] : [0xA0]
    let parts: [[UInt8]] = [
      tag, [index, 0x68, 0x10, index], type, process, function, value, [0xF7],
    ]
    return Array(parts.joined())
  }

  /// A keyword whose name is cached, as that of every keyword is.
  static func keyword(_ name: String) -> [UInt8] { [0xCA, 0xF7, 0xCD] + string(name) }

  static func string(_ text: String) -> [UInt8] {
    [0xE3, UInt8(text.utf8.count)] + text.utf8
  }

  private static func sealed(_ kind: UInt64, data: [UInt8]) -> [UInt8] {
    let length = bigEndian(UInt64(data.count + 28), length: 8)
    let type = bigEndian(kind, length: 2) + [UInt8](repeating: 0, count: 14)
    var checksum = CRC32()
    checksum.add((data + length + [0, 0, 0, 0] + type)[...])
    return length + bigEndian(UInt64(checksum.value), length: 4) + type + data
  }

  private static func bigEndian(_ number: UInt64, length: Int) -> [UInt8] {
    (0..<length).map { UInt8(truncatingIfNeeded: number >> UInt64(8 * (length - 1 - $0))) }
  }
}
