import Determinism
import OrreryCapture
import ProtocolKit

/// The messages and the writes that carried a datum, up to the operation that shows the violation.
struct DatumTrail {
  typealias Write = (node: Int, write: CapturedDisk.Write, offset: Int)

  private static let mostMessages: Int = 8
  private static let mostFiles: Int = 3
  /// How soon after a node has got a datum it must pass on something that only resembles it.
  private static let soon: Int64 = 1_000_000_000

  let datum: Datum
  /// From the arrival of its request until the last reply of its operation left the server.
  let service: ClosedRange<Moment>
  private(set) var messages: [CapturedMessage] = []
  private(set) var writes: [Write] = []
  /// Whether those are chosen by their time alone, because none shows the datum.
  private(set) var isByTime: (network: Bool, disk: Bool) = (false, false)
  /// When each node got it.
  private(set) var holders: SortedMap<Int, Moment> = SortedMap()

  private let run: CapturedRun
  private let end: Moment

  var server: Int { datum.carrier.recipient }

  var hasLostWrite: Bool {
    writes.contains { if case .lost = $0.write.fate { true } else { false } }
  }

  /// Nil if its request reached no server.
  init?(of datum: Datum, in run: CapturedRun, until end: Moment) {
    guard let arrival = datum.carrier.received else { return nil }
    let reply: Moment? = run.traffic(of: datum.call).last {
      $0.reply?.sender == datum.carrier.recipient
    }?.reply?.sent
    (self.datum, self.run, self.end) = (datum, run, end)
    service = arrival...max(arrival, reply ?? arrival)
    holders[server] = arrival
    findMessages()
    for (node, since) in holders { findWrites(of: node, since: since) }
    isByTime = (messages.isEmpty, writes.isEmpty)
    if messages.isEmpty { messages = nextMessages }
    if writes.isEmpty { writes = nextWrites }
  }

  /// Digits count only from a node that has just got the datum, on a link that had not shown them before.
  private mutating func findMessages() {
    var known: Set<[Int]> = []
    for message in run.capture.messages.prefix(while: { $0.sent < end })
    where run.isServer(message.sender) && run.isServer(message.recipient) && datum.isIn(message) {
      let isFirst: Bool = known.insert([message.sender, message.recipient]).inserted
      guard let since = holders[message.sender], since < message.sent,
        !datum.isFaint || isFirst && message.sent.time - since.time < Self.soon
      else { continue }
      if messages.count == Self.mostMessages { messages.remove(at: Self.mostMessages / 2) }
      messages.append(message)
      guard let received = message.received, received < end else { continue }
      holders[message.recipient] = min(received, holders[message.recipient] ?? received)
    }
  }

  /// The first write that shows it in each file, and of a duplicate the later ones too.
  private mutating func findWrites(of node: Int, since: Moment) {
    var (known, found): (Set<Int>, [Write]) = ([], [])
    for write in run.capture.disk(of: node).writes.prefix(while: { $0.moment < end })
    where !known.contains(write.file.number) {
      guard let place = datum.place(in: write.bytes[...]) else { continue }
      if datum.isFaint || !run.isAboutDuplicate {
        known.insert(write.file.number)
      }
      if since < write.moment, !datum.isFaint || write.moment.time - since.time < Self.soon {
        found.append((node, write, write.offset + place))
      }
    }
    writes += found.prefix(Self.mostFiles)
  }

  /// What the server sent each other server next; of those while it served the request, the largest.
  private var nextMessages: [CapturedMessage] {
    var next: [CapturedMessage?] = run.requests.map { _ in nil }
    for message in run.capture.messages
    where message.sender == server && run.isServer(message.recipient) && message.sent < end
      && service.lowerBound < message.sent
      && message.sent.time - service.upperBound.time < Self.soon
    {
      let isBetter: Bool? = next[message.recipient].map {
        service.contains(message.sent) && message.bytes.count > $0.bytes.count
      }
      if isBetter ?? true { next[message.recipient] = message }
    }
    return Array(next.compactMap(\.self).prefix(Self.mostMessages))
  }

  /// When the server's program next ended, and so forgot what it had not written.
  var serverEnd: Moment? {
    run.capture.states.first {
      $0.node == server && $0.state == .down && service.lowerBound < $0.moment && $0.moment < end
    }?.moment
  }

  /// The last write to each file while the server served the request; without any, the next to its busiest file.
  private var nextWrites: [Write] {
    let all: [CapturedDisk.Write] = run.capture.disk(of: server).writes
    var last: SortedMap<String, CapturedDisk.Write> = SortedMap()
    for write in all where service.contains(write.moment) { last[write.file.name] = write }
    let (log, limit): (String?, Moment) = (busiestFile, serverEnd ?? end)
    let next: CapturedDisk.Write? = all.first {
      $0.file.name == log && service.upperBound < $0.moment && $0.moment < limit
    }
    let during: [CapturedDisk.Write] = last.values.sorted { $0.moment < $1.moment }
    return (during.isEmpty ? [next].compactMap(\.self) : during).suffix(Self.mostFiles)
      .map { (server, $0, $0.offset) }
  }

  /// The file that the server wrote to in the most events, which is usually its write-ahead log.
  var busiestFile: String? {
    var counts: SortedMap<String, (events: Int, last: Int)> = SortedMap()
    for write in run.capture.disk(of: server).writes {
      let old: (events: Int, last: Int) = counts[write.file.name] ?? (0, 0)
      if old.last != write.moment.event {
        counts[write.file.name] = (old.events + 1, write.moment.event)
      }
    }
    return counts.max { $0.value.events < $1.value.events }?.key
  }
}
