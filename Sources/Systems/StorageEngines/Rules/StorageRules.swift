import Determinism
import ProtocolKit

/// Judges the server's replies against a model of the store, and its files by recovering from them.
struct StorageRules: Invariants, RuleKeeper {
  typealias Machine = StorageServer

  /// A read that has been executed and not answered.
  private struct Read: Sendable {
    let client: NodeID
    let id: RequestID
    let rows: [StorageRow]
    let sequence: UInt64
  }

  static var watchesMachines: Bool { false }
  static var watchesSteps: Bool { true }

  var counts: RuleCounts<StorageRule> = RuleCounts()
  let configuration: StorageConfiguration
  var model: StoreModel = StoreModel()
  /// The last batch that a reply has acknowledged or shown.
  var promised: UInt64 = 0
  /// What this event has brought: it is judged together with the files.
  private(set) var instant: Instant = .start
  private var request: (id: RequestID, command: StorageCommand, client: NodeID)?
  private var replies: [(id: RequestID, answer: StorageAnswer, client: NodeID)] = []
  private var deeds: [StorageDeed] = []
  private var reads: [Read] = []
  /// The last batch whose writer this process has to answer, and the last that it has.
  private var owed: (due: UInt64, answered: UInt64) = (0, 0)
  private var hasFailed: Bool = false
  var wasDamaged: Bool = false
  var isHeavilyDamaged: Bool = false
  /// The first restart without acknowledged batches.
  var loss: (detail: Sentence, setting: String, at: Instant)?
  private var acknowledged: Int = 0
  var eventsUntilAudit: Int = 0
  var amplification: Amplification = Amplification()

  init(configuration: StorageConfiguration, nodeCount: Int) {
    self.configuration = configuration
  }

  /// The setting under which a batch may be lost.
  var durabilityWaiver: String? {
    if !configuration.syncsWrites { return "sync: false" }
    guard mayHaveLostTail else { return nil }
    return isHeavilyDamaged ? "three media faults in one log file" : "verify_wal_tail: false"
  }

  /// Whether damage to the end of a log could have passed for a torn tail.
  var mayHaveLostTail: Bool { isHeavilyDamaged || wasDamaged && !configuration.verifiesLogTail }

  var caveats: Caveats {
    var caveats = Caveats()
    if let durabilityWaiver { caveats.waive([StorageRule.durable], by: durabilityWaiver) }
    if !configuration.survivesTornPages {
      caveats.waive([StorageRule.refusal], by: "full_page_writes: false")
    }
    if let loss { caveats.report(.loss, loss.detail, allowedBy: loss.setting, at: loss.at) }
    caveats.watch(.loss, .duplication, .reordering, among: acknowledged)
    caveats.metrics = amplification.metrics
    return caveats
  }

  mutating func observe(_ machine: StorageServer, at node: NodeID, synced: JournalPosition) {}

  mutating func observe(step: MachineStep<StorageMessage>) {
    instant = step.instant
    guard case .message(.request(let id, let command), let client) = step.input else { return }
    request = (id, command, client)
  }

  mutating func observeSend(of message: StorageMessage, from sender: NodeID, to client: NodeID) {
    if case .reply(let id, let answer) = message { replies.append((id, answer, client)) }
  }

  mutating func observe(_ deed: StorageDeed, by node: NodeID) { deeds.append(deed) }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    (reads, owed, hasFailed) = ([], (0, 0), false)
  }

  mutating func observeFiles(_ files: FilesOnDisk, at node: NodeID) throws(InvariantViolation) {
    let hasReplied = !replies.isEmpty
    while !deeds.isEmpty { try judge(deeds.removeFirst(), on: files, at: node) }
    while !replies.isEmpty {
      let (id, answer, client) = replies.removeFirst()
      try judge(answer, to: id, of: client, at: node)
    }
    amplification.usage = files.usage
    guard !hasFailed else { return }
    if !files.isSyncing {
      try require(
        .settles, that: reads.isEmpty && owed.due <= owed.answered,
        otherwise: "a request waits for its reply although no sync is under way",
        detail: "\(node) has executed a request and neither answers nor syncs")
    }
    eventsUntilAudit -= 1
    if eventsUntilAudit <= 0, hasReplied || !files.isSyncing { try audit(files, at: node) }
  }

  private mutating func judge(
    _ deed: StorageDeed, on files: FilesOnDisk, at node: NodeID
  ) throws(InvariantViolation) {
    switch deed {
    case .opened(let engine): try judgeRecovery(engine, on: files, at: node)
    case .failed(let failure):
      hasFailed = true
      try judge(failure, on: files, of: "\(node)")
    case .executed: try judgeExecution(on: files, at: node)
    }
  }

  private mutating func judgeExecution(on files: FilesOnDisk, at node: NodeID)
    throws(InvariantViolation)
  {
    guard let (id, command, client) = request else { return }
    let range: ClosedRange<UInt64>
    switch command {
    case .get(let key):
      range = key...key
      amplification.countGet(files.usage)
    case .scan(let keys): range = keys
    case .write(let batch):
      try require(
        .once, that: model.sessions[client]?.request ?? 0 < id.number,
        otherwise: "a write was applied twice, or after a later one of its client",
        detail: "\(node) applies \(command) of \(client) again")
      model.apply(batch, id: id, of: client)
      owed.due = model.sequence
      amplification.written += batch.reduce(0) { $0 + 8 + ($1.value?.count ?? 0) }
      return
    }
    reads.append(
      Read(client: client, id: id, rows: model.rows(in: range), sequence: model.sequence))
  }

  private mutating func judge(
    _ answer: StorageAnswer, to id: RequestID, of client: NodeID, at node: NodeID
  ) throws(InvariantViolation) {
    // A failure is final: the engine's memory may be ahead of its files, or torn.
    let hasFailed: Bool = hasFailed
    try require(
      .refusal, counting: hasFailed, that: (answer == .unavailable) == hasFailed,
      otherwise: hasFailed
        ? "the server served a request after a failure"
        : "the server refused a request without a failure",
      detail: "\(node) tells \(client) that it is \(hasFailed ? "available" : "unavailable")")
    switch answer {
    case .unavailable: break
    case .written:
      let session = model.sessions[client] ?? StoreModel.Session()
      try require(
        .once, that: id.number <= session.request,
        otherwise: "a write was acknowledged and not applied",
        detail: "\(node) acknowledges a write of \(client) that it does not have")
      guard id.number == session.request else { return }
      acknowledged += 1
      (promised, owed.answered) = (max(promised, session.batch), max(owed.answered, session.batch))
    case .rows(let rows):
      let read = reads.firstIndex { $0.client == client && $0.id == id }.map {
        reads.remove(at: $0)
      }
      let model = model
      try require(
        .current, that: read?.rows == rows, otherwise: "a read returned wrong data",
        detail: "\(node) answers \(client): \(model.difference(rows, from: read?.rows ?? []))")
      promised = max(promised, read?.sequence ?? 0)
    }
  }
}
