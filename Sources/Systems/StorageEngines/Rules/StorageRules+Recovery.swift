import Determinism
import ProtocolKit

/// What recovery yields: after a real restart, and in audits of what is synced.
extension StorageRules {
  mutating func judgeRecovery(
    _ engine: StorageEngine, on files: FilesOnDisk, at node: NodeID
  ) throws(InvariantViolation) {
    let isDamaged = !files.damaged.isEmpty
    wasDamaged = wasDamaged || isDamaged
    if engine.sequence < promised { noteHeavyDamage(in: files) }
    if let durabilityWaiver, engine.sequence < promised, loss == nil {
      let count = promised - engine.sequence
      let lost = "\(count, of: "acknowledged batch", plural: "acknowledged batches")"
      let first = Subject.batch(engine.sequence + 1)
      let restart = Subject.restart(at: engine.sequence)
      loss = (
        "\(node) restarted without \(lost), from batch \(first) on\(about: restart)",
        durabilityWaiver, instant
      )
    }
    var io = StorageIO(files.cached)
    // On a damaged disk it is for the clients' reads to show what the engine serves.
    try judge(engine, scans: !isDamaged, &io, on: files, of: "recovery at \(node)")
    model.rollBack(to: engine.sequence)
    promised = min(promised, engine.sequence)
  }

  /// Recovers from what is synced, as after a power loss that spares nothing else.
  ///
  /// The pause until the next audit grows with the files, so the cost per event does not.
  mutating func audit(_ files: FilesOnDisk, at node: NodeID) throws(InvariantViolation) {
    let size = files.size
    eventsUntilAudit = 16 + size / 32
    amplification.countSpace(size, live: model.liveBytes)
    guard files.damaged.isEmpty else {
      wasDamaged = true
      return
    }
    var sound = configuration
    sound.defects = []
    var (engine, io) = (StorageEngine(sound), StorageIO(files.synced))
    let who = "recovery from the synced files of \(node)"
    do throws(StorageFailure) {
      try engine.open(&io)
    } catch {
      return try judge(error, on: files, of: who)
    }
    try judge(engine, scans: true, &io, on: files, of: who)
    if !files.isSyncing { try judgeLeftovers(in: files, tables: engine.lsm?.tables, at: node) }
  }

  mutating func judge(
    _ failure: StorageFailure, on files: FilesOnDisk, of who: String
  ) throws(InvariantViolation) {
    let damaged = files.damaged
    wasDamaged = wasDamaged || !damaged.isEmpty
    let isData = failure.file == BufferPool.fileName
    guard configuration.survivesTornPages || !isData else { return }
    if !damaged.contains(failure.file) { noteHeavyDamage(in: files) }
    // A log that has silently lost its tail does not fit the other files any more.
    let hasCause =
      damaged.contains(failure.file) || mayHaveLostTail
      || isData && damaged.contains { FileKind.doublewrite.number(in: $0) != nil }
    try require(
      .refusal, that: hasCause, otherwise: "the engine fails on a file that no fault has damaged",
      detail: "\(who) fails: \(failure.sentence)")
  }

  /// Three faults can take the last record of a log with both copies of its synced length.
  private mutating func noteHeavyDamage(in files: FilesOnDisk) {
    for name in files.damaged where files.damageCount(of: name) >= 3 {
      if [FileKind.log, .manifest].contains(where: { $0.number(in: name) != nil }) {
        isHeavilyDamaged = true
      }
    }
  }

  private mutating func judge(
    _ recovered: StorageEngine, scans: Bool, _ io: inout StorageIO, on files: FilesOnDisk,
    of who: String
  ) throws(InvariantViolation) {
    counts[.refusal] += 1
    let (sequence, model, promised) = (recovered.sequence, model, promised)
    if durabilityWaiver == nil, promised > 0 {
      try require(
        .durable, that: sequence >= promised,
        otherwise: "recovery lacks an acknowledged batch",
        detail: "\(who) lacks batch \(Subject.batch(sequence + 1)); "
          + "replies have covered all up to batch \(Subject.batch(promised))")
    }
    try require(
      .prefix, counting: model.sequence > 0, that: sequence <= model.sequence,
      otherwise: "recovery finds a batch that was undone",
      detail: "\(who) has batch \(Subject.batch(sequence)), but the last is \(model.sequence)")
    guard scans else { return }
    var engine = recovered
    let rows: [StorageRow]
    do throws(StorageFailure) {
      rows = try engine.scan(StorageServer.dataKeys, &io)
    } catch {
      return try judge(error, on: files, of: who)
    }
    let expected = model.rows(after: sequence)
    try require(
      .prefix, counting: model.sequence > 0, that: rows == expected,
      otherwise: "recovery yields a state that the store never had",
      detail: "\(who) is at batch \(Subject.batch(sequence)), but "
        + model.difference(rows, from: expected))
  }

  /// On an idle disk every flush, compaction and checkpoint has ended and cleaned up.
  private mutating func judgeLeftovers(
    in files: FilesOnDisk, tables: TableSet?, at node: NodeID
  ) throws(InvariantViolation) {
    let io = StorageIO(files.cached)
    let logs = io.numbers(of: .log).map(FileKind.log.name)
    var obsolete: [String] = logs.dropLast()
    obsolete += io.numbers(of: .manifest).dropLast().map(FileKind.manifest.name)
    obsolete += io.numbers(of: .doublewrite).map(FileKind.doublewrite.name)
    obsolete += io.numbers(of: .table).filter { tables?.contains($0) != true }.map(
      FileKind.table.name)
    try require(
      .settles, that: obsolete.isEmpty, otherwise: "an obsolete file is left on an idle disk",
      detail: "\(node) is idle and keeps \(Sentence.list(obsolete))")
    // The limit of a memtable leaves out the framing of records, which is less than their bodies.
    let limit = tables == nil ? configuration.checkpointDistance : 2 * configuration.writeBufferSize
    let size = (logs.last.flatMap(files.cached.size) ?? 0) - 2 * files.cached.sectorSize
    try require(
      .settles, that: size < limit, otherwise: "a flush or checkpoint is overdue on an idle disk",
      detail: "\(node) is idle with \(size) bytes of write-ahead log")
    guard let tables else { return }
    let isLeveled = configuration.compactionStyle == .level && tables.levels.count > 2
    let isOver = isLeveled && tables.size(of: 1) >= configuration.levelBase
    try require(
      .settles, that: tables.levels[0].count < configuration.level0Trigger && !isOver,
      otherwise: "a compaction is overdue on an idle disk",
      detail: "\(node) is idle with \(tables.levels[0].count) tables in level 0 "
        + "and \(tables.size(of: 1)) bytes in level 1")
  }
}
