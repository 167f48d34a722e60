import Determinism
import LogBroker
import ProtocolKit

/// Watermarks, and what operators emit by them.
extension JobRules {
  private subscript(task: TaskID) -> AttemptGhost.Subtask {
    _read { yield attempts[existing: task.attempt].subtasks[task.index] }
    _modify { yield &attempts[existing: task.attempt].subtasks[task.index] }
  }

  mutating func judge(idle partition: Int, by task: TaskID)
    throws(InvariantViolation)
  {
    let ghost = attempts[existing: task.attempt].partitions[partition]
    let silence = clock - (ghost.readAt ?? clock)
    let next = EventRecord.ID(partition: partition, offset: ghost.position)
    try require(
      .idleHasCause,
      that: job.idleTimeout > .zero && silence >= job.idleTimeout
        && ghost.fetched <= ghost.position,
      otherwise: "a partition was marked idle that is not",
      detail: """
        \(task) marks partition \(partition) idle \(silence) after its last event\
        \(ghost.fetched > ghost.position ? ", with \(next) fetched and unread" as Sentence : "")
        """)
    attempts[existing: task.attempt].partitions[partition].input.isIdle = true
  }

  mutating func judge(drained partition: Int, by task: TaskID) throws(InvariantViolation) {
    let ghost = attempts[existing: task.attempt].partitions[partition]
    try require(
      .watermarkFollowsInputs,
      that: attempts[existing: task.attempt].isDraining && ghost.fetched <= ghost.position,
      otherwise: "a source ended a partition too early",
      detail: "\(task) gives partition \(partition) the final watermark at offset \(ghost.position)"
    )
    attempts[existing: task.attempt].partitions[partition].input = .init(watermark: .final)
  }

  mutating func judge(emitted watermark: Watermark, by source: TaskID) throws(InvariantViolation) {
    let last = self[source].sourceWatermark
    try require(
      .watermarkMonotonic, that: watermark >= last, otherwise: "a watermark went back",
      detail: "\(source) emits \(watermark) after \(last)")
    guard watermark > last else { return }
    let allowed = attempts[existing: source.attempt].allowed(forSource: source.index)
    try require(
      .watermarkFollowsInputs, that: watermark == allowed,
      otherwise: "a source's watermark is not that of its partitions",
      detail: "\(source) emits \(watermark), but its partitions have \(allowed)")
    self[source].sourceWatermark = watermark
  }

  mutating func judge(restored watermark: Watermark, by task: TaskID)
    throws(InvariantViolation)
  {
    let stored = attempts[existing: task.attempt].restored
    try require(
      .watermarkMonotonic, that: watermark == stored, otherwise: "a restore changed the watermark",
      detail: "\(task) starts with \(watermark), but the checkpoint was taken at \(stored)")
    self[task].watermark = watermark
    // The source of the same slot starts now, and with it the idle timeouts.
    let parallelism = attempts[existing: task.attempt].parallelism
    for partition in stride(from: task.index, to: inputs.count, by: parallelism) {
      attempts[existing: task.attempt].partitions[partition].readAt = clock
    }
    noteRecovery(of: task.attempt)
  }

  mutating func judge(advanced watermark: Watermark, by task: TaskID) throws(InvariantViolation) {
    let (last, allowed) = (self[task].watermark, self[task].inputs.combined)
    try require(
      .watermarkMonotonic, that: watermark > last, otherwise: "a watermark went back",
      detail: "\(task) advances to \(watermark) after \(last)")
    if job.time == .event {
      try require(
        .watermarkFollowsInputs, that: watermark <= allowed,
        otherwise: "a watermark passed that of an active input",
        detail: "\(task) advances to \(watermark), but an active input has \(allowed)")
    }
    (self[task].previous, self[task].watermark) = (last, watermark)
  }

  /// Takes note of an operator's next input; it has acted on the one before.
  mutating func deliver(_ element: StreamElement, from source: Int, to task: TaskID)
    throws(InvariantViolation)
  {
    let (watermark, owed) = (self[task].watermark, self[task].inputs.combined)
    if job.time == .event {
      try require(
        .watermarkFollowsInputs, that: watermark >= owed,
        otherwise: "a watermark stayed behind those of the active inputs",
        detail: "\(task) has \(watermark), but its active inputs have reached \(owed)")
    }
    (self[task].previous, self[task].justified) = (.none, max(self[task].justified, owed))
    switch element {
    case .watermark(let new):
      let old = self[task].inputs[source]
      let isResuming = job.resumedInput == .catchesUp && (old.isIdle || old.isBehind)
      let isBehind = isResuming && new < self[task].justified
      self[task].inputs[source] = .init(watermark: new, isBehind: isBehind)
    case .idle: self[task].inputs[source].isIdle = true
    case .event(let event):
      let isBehind = event.time < watermark.time && job.operator != .tableTable
      outputs.dependsOnTiming = outputs.dependsOnTiming || isBehind
      try require(
        .idleHasCause, that: !self[task].inputs[source].isIdle,
        otherwise: "an idle source sent an event",
        detail: "\(task) takes \(event.id) from source \(source), which it was told is idle")
    case .barrier, .output: return
    }
  }

  mutating func judge(emitted output: StreamOutput, by task: TaskID) throws(InvariantViolation) {
    let events = output.events.compactMap { logged($0)?.event }
    try require(
      .resultIsSound, that: isSound(output, of: events),
      otherwise: "a result has an event that does not belong in it",
      detail: "\(task) emits \(output.words) with times \(events.map(\.time)) and sum \(output.sum)"
    )
    let (previous, watermark) = (self[task].previous, self[task].watermark)
    let due: Int64
    switch output.slot {
    case .pair, .row: return
    case .late:
      let limit = lateFrom(output.slot, time: events[0].time)
      return try require(
        .lateHasCause, that: watermark >= limit, otherwise: "an event was called late too early",
        detail: "\(task) emits \(output.name) at \(watermark); it is late from \(limit)")
    // An event at a session's very end still merges with it.
    case .window(_, let end): due = job.touchingSessions == .merge ? end + 1 : end
    case .enrichment(let id): due = (logged(id)?.event.time ?? 0) + 1
    }
    try require(
      .firesAtWatermark, that: previous.time < due && due <= watermark.time,
      otherwise: "a result was emitted at the wrong watermark",
      detail: "\(task) emits \(output.name), due at \(due), at \(watermark) after \(previous)")
  }

  /// The first watermark at which an event of some time is late.
  private func lateFrom(_ slot: OutputSlot, time: Int64) -> Watermark {
    let (size, lateness) = (job.size.milliseconds, job.allowedLateness.milliseconds)
    if job.time == .processing || job.operator == .tableTable { return .final }
    if job.operator == .hopping, case .late(_, let start) = slot {
      return Watermark(start + size + lateness)
    }
    let end = job.operator == .tumbling ? SequentialJob(job).starts(at: time)[0] + size : time + 1
    return Watermark(end + lateness)
  }

  private func isSound(_ output: StreamOutput, of events: [EventRecord]) -> Bool {
    guard events.count == output.events.count, output.sum == events.reduce(0, { $0 + $1.value }),
      events.allSatisfy({ $0.key == output.key && $0.value >= job.leastValue }),
      zip(output.events, output.events.dropFirst()).allSatisfy({ $0 < $1 })
    else { return false }
    let (left, right) = (events.filter { !job.isRight($0) }, events.filter(job.isRight))
    switch output.slot {
    case .late(let id, _): return output.events == [id]
    case .window(let start, let end):
      return job.time == .processing || events.allSatisfy { start <= $0.time && $0.time < end }
    case .pair:
      return left.count == 1 && right.count == 1
        && abs(left[0].time - right[0].time) <= job.size.milliseconds
    case .enrichment:
      return left.count == 1 && right.count <= 1 && right.allSatisfy { $0.time <= left[0].time }
    case .row: return left.count == right.count && left.count <= 1
    }
  }
}
