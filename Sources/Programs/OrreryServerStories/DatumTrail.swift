import Reporting
import Determinism
import OrreryCapture
import ProtocolKit

/// The messages between servers and the disk writes that carried one client-written value, until the violation showed.
struct DatumTrail {
  /// A write to a node's disk, with the file offset at which it stored the client-written value that is being traced.
  typealias Write = (node: Int, write: CapturedDisk.Write, offset: Int)

  /// How many of the messages that carried the traced value are kept, the first and the last ones; more would not fit
  /// into a failure report.
  private static let mostMessages: Int = 8
  /// How many disk writes of the traced value are kept for each node; a server usually has a log, a data file and an
  /// index.
  private static let mostFiles: Int = 3
  /// How soon after receiving a client-written value a node must send or store it for that to count as a copy, if the
  /// value has no unique ID and is recognised only by its digits or by timing.
  ///
  /// A longer time would follow slower replication, and admit more matches by chance.
  private static let soon: Nanoseconds = .seconds(1)
  /// Words in the names of files that hold positions in a log, whose digits are no values.
  private static let namesOfPositions: [String] = ["checkpoint", "offset"]

  let datum: Datum
  /// The period in which a server handled the client's write that is being traced: from the request's arrival to the
  /// last reply of that client operation.
  let service: ClosedRange<Moment>
  /// The messages that carried the client-written value under investigation from server to server, in order.
  private(set) var messages: [CapturedMessage] = []
  /// The disk writes that stored the client-written value under investigation.
  private(set) var writes: [Write] = []
  /// Whether the network messages and the disk writes, respectively, that are attributed to a client-written value are
  /// guessed from timing, because none visibly contains that value.
  private(set) var isByTime: (network: Bool, disk: Bool) = (false, false)
  /// When each node first received the client-written value under investigation, keyed by node.
  private(set) var holders: SortedMap<Int, Moment> = SortedMap()

  private let run: CapturedRun
  private let end: Moment

  /// The node to which the client sent its write of the value under investigation.
  var server: Int { datum.carrier.recipient }

  /// Whether a power loss or a failed sync undid a disk write of the client-written value under investigation.
  var hasLostWrite: Bool {
    writes.contains { if case .lost = $0.write.fate { true } else { false } }
  }

  /// Follows a written value through the servers until the moment `end`; returns nil if its request reached no server.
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

  /// Collects the messages between servers that contain the client-written value under investigation, and notes which
  /// nodes have received it.
  ///
  /// If the value can be recognised only by its digits, a match counts only if the sender has just received the value,
  /// and had not sent those digits to the same recipient before.
  private mutating func findMessages() {
    var known: Set<[Int]> = []
    for message in run.capture.messages.prefix(while: { $0.sent < end })
    where run.isServer(message.sender) && run.isServer(message.recipient) && datum.isIn(message) {
      let isFirst: Bool = known.insert([message.sender, message.recipient]).inserted
      guard let since = holders[message.sender], since < message.sent,
        !datum.hasOnlyDigits || isFirst && message.sent.elapsed(since: since) < Self.soon
      else { continue }
      if messages.count == Self.mostMessages { messages.remove(at: Self.mostMessages / 2) }
      messages.append(message)
      guard let received = message.received, received < end else { continue }
      holders[message.recipient] = min(received, holders[message.recipient] ?? received)
    }
  }

  /// Collects a node's first write to each file of the client-written value under investigation.
  ///
  /// If the violation is that the value took effect twice, later writes count too, unless only its digits identify it.
  private mutating func findWrites(of node: Int, since: Moment) {
    var (known, found): (Set<Int>, [Write]) = ([], [])
    for write in run.capture.disk(of: node).writes.prefix(while: { $0.moment < end })
    where !known.contains(write.file.number) {
      if datum.hasOnlyDigits, Self.namesOfPositions.contains(where: write.file.name.contains) {
        continue
      }
      guard let index = datum.index(in: write.bytes[...]) else { continue }
      if datum.hasOnlyDigits || !run.isAboutDuplicate {
        known.insert(write.file.number)
      }
      if since < write.moment,
        !datum.hasOnlyDigits || write.moment.elapsed(since: since) < Self.soon
      {
        found.append((node, write, write.offset + index))
      }
    }
    writes += found.prefix(Self.mostFiles)
  }

  /// A guess at the messages that replicated a client's write, for when no message visibly contains the written value.
  ///
  /// It takes the next message from the server that received the write to each other server. If that server sent
  /// several while it served the request, the largest is taken.
  private var nextMessages: [CapturedMessage] {
    var next: [CapturedMessage?] = run.requests.map { _ in nil }
    for message in run.capture.messages
    where message.sender == server && run.isServer(message.recipient) && message.sent < end
      && service.lowerBound < message.sent
      && message.sent.elapsed(since: service.upperBound) < Self.soon
    {
      let isBetter: Bool? = next[message.recipient].map {
        service.contains(message.sent) && message.bytes.count > $0.bytes.count
      }
      if isBetter ?? true { next[message.recipient] = message }
    }
    return Array(next.compactMap(\.self).prefix(Self.mostMessages))
  }

  /// When the server that received the client's write first went down afterwards, and so lost what it had only in
  /// memory; nil if it stayed up until the violation showed.
  var serverEnd: Moment? {
    run.capture.states.first {
      $0.node == server && $0.state == .down && service.lowerBound < $0.moment && $0.moment < end
    }?.moment
  }

  /// A guess at the disk writes that stored a client-written value, for when no write visibly contains it.
  ///
  /// It takes the receiving server's last write to each file while it served the client's request. If the server wrote
  /// nothing then, its next write to its busiest file is taken.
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

  /// The file that the server wrote to in the most simulation events, which is usually its write-ahead log.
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
