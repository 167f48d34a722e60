/// Large files of strictly serializable transactions, to measure isolation checkers by.
///
/// Equal arguments give equal bytes on every machine.
package enum LargeTransactionFiles {
  /// A list-append history in EDN, and the number of its micro-operations.
  ///
  /// Ten clients run one to four micro-operations on ten live keys, each retired after 32 appends.
  package static func listAppend(transactions: Int, seed: UInt64) -> (
    bytes: [UInt8], operations: Int
  ) {
    var random = SplitMix(seed: seed)
    var (bytes, operations) = ([UInt8](), 0)
    var (keys, lists) = (Array(0..<10), [String](repeating: "", count: 10))
    var appends = [Int](repeating: 0, count: 10)
    var answers = [String?](repeating: nil, count: 10)
    var (begun, event) = (0, 0)
    while event < 2 * transactions {
      let process = random.below(answers.count)
      var (asked, answered) = ([String](), [String]())
      guard answers[process] != nil || begun < transactions else { continue }
      for _ in 0..<(answers[process] == nil ? 1 + random.below(4) : 0) {
        let slot = random.below(keys.count)
        let isRead = random.chance(50)
        appends[slot] += isRead ? 0 : 1
        asked.append(isRead ? "[:r \(keys[slot]) nil]" : "[:append \(keys[slot]) \(appends[slot])]")
        answered.append(
          isRead ? "[:r \(keys[slot]) [\(lists[slot].dropFirst())]]" : asked[asked.count - 1])
        if !isRead { lists[slot] += " \(appends[slot])" }
        if appends[slot] == 32 {
          (keys[slot], lists[slot], appends[slot]) = (keys[slot] + 10, "", 0)
        }
      }
      let value = answers[process] ?? asked.joined(separator: " ")
      bytes +=
        """
        {:index \(event), :time \(event * 250_000), :type \(asked.isEmpty ? ":ok" : ":invoke"), \
        :process \(process), :f :txn, :value [\(value)]}\n
        """.utf8
      answers[process] = asked.isEmpty ? nil : answered.joined(separator: " ")
      (begun, event, operations) = (
        begun + min(1, asked.count), event + 1, operations + asked.count
      )
    }
    return (bytes, operations)
  }

  /// Sessions in Plume's text: transactions of ten reads and writes, half and half, on 10,000 keys.
  package static func sessions(operations: Int, sessions: Int, seed: UInt64) -> [UInt8] {
    var random = SplitMix(seed: seed)
    var bytes: [UInt8] = []
    bytes.reserveCapacity(24 * operations)
    var values = [Int](repeating: 0, count: 10_000)
    for transaction in 0..<operations / 10 {
      let session = random.below(sessions)
      for _ in 0..<10 {
        let (key, isWrite) = (random.below(values.count), random.chance(50))
        if isWrite { values[key] += 1 }
        bytes += "\(isWrite ? "w" : "r")(\(key),\(values[key]),\(session),\(transaction))\n".utf8
      }
    }
    return bytes
  }
}
