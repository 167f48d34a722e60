import Determinism
public import ProtocolKit

/// How files pass between a node's disk and its handlers, and what syncs and faults do to them.
extension Simulator {
  /// The unit in which files reach the disk.
  var sectorSize: Int {
    if case .sectors(_, let size) = configuration.disk { size } else { Files().sectorSize }
  }

  /// Moves the files of a node out for a handler, which can then change them without a copy.
  @inline(never)
  mutating func takeFiles(of node: NodeID) -> Files? { nodes[node].files.take() }

  /// Takes the files back from a handler, and begins the syncs that it asked for.
  @inline(never)
  mutating func keep(_ files: consuming Files?, of node: NodeID) {
    usesFiles = true
    nodes[node].files = files
    if configuration.lostAppends == .garbage { nodes[node].files?.leavesGarbage = true }
    beginFileSyncs(of: node)
  }

  /// The files of a node as rules see them; nil if it has never used any.
  @inline(never)
  public func files(of node: NodeID) -> FilesOnDisk? { nodes[node].files.map(FilesOnDisk.init) }

  private mutating func beginFileSyncs(of node: NodeID) {
    while let ticket = nodes[node].files?.beginSync() {
      schedule(ticket, of: node)
      pass(.write, at: node)
    }
  }

  /// Plans the end of a sync; its draws are apart from those of the journal's.
  mutating func schedule(_ ticket: FileSync, of node: NodeID) {
    let draw = randomness.draw(.journalSync, 1 << 32 | UInt64(node.index), UInt64(ticket.number))
    let slot = pending.insert(
      PendingEvent(
        cause: current, node: node, incarnation: nodes[node].process.incarnation,
        kind: .fileSync(ticket, nil)))
    let usual = configuration.journalSync.sample(draw)
    let lasts = usual * disks[node].slowness
    if lasts != usual { evidence[.syncsSlowed] += 1 }
    queue.push(at: now + lasts, tie: draw.bits, slot: slot)
  }

  /// Ends a sync; `known` is the result of one whose news has waited for the process.
  @inline(never)
  mutating func finish(_ ticket: FileSync, known: JournalFailure?, event: PendingEvent) -> Step? {
    let node = event.node
    guard event.incarnation == nodes[node].process.incarnation else { return nil }
    if disks[node].isStalled, !event.hasWaited {
      evidence[.syncsStalled] += 1
      disks[node].waitingFileSyncs.append(pending.insert(event))
      return nil
    }
    let failure = event.hasWaited ? known : writeBack(ticket, of: node)
    var ended = event
    ended.kind = .fileSync(ticket, failure)
    if nodes[node].isHeldUp, !event.isServed { return postpone(ended) }
    guard failure == nil else { return .ofWorld(ended) }
    beginEvent(.journalSynced, node: node, cause: event.cause, payload: ~UInt64(ticket.number))
    let subject = recorder.isNarrating ? nodes[node].files?.subject(of: ticket) : nil
    recordEvent(
      .journalSynced, node: node, cause: event.cause,
      content: .other("\(node) synced \(subject ?? "a file")"))
    nodes[node].files?.acknowledge(ticket)
    pass(.sync, at: node)
    beginFileSyncs(of: node)
    return .fileSynced(ticket, at: node)
  }

  /// Files and the journal share the conditions of one disk.
  private mutating func writeBack(_ ticket: FileSync, of node: NodeID) -> JournalFailure? {
    var conditions = Files.Conditions()
    if let disk = nodes[node].journal.sectors?.disk {
      (conditions.fails, conditions.dropsPages) = (disk.failing != nil, disk.failing == .dropped)
      conditions.capacity = disk.isFull ? 0 : disk.sectorCount - disk.extent
      conditions.misdirection = disk.misdirection
    }
    let result = nodes[node].files?.finish(ticket, under: conditions)
    if result?.isMisdirected == true {
      evidence[.sectorsMisdirected] += 1
      nodes[node].journal.sectors?.set(.misdirected(place: 0), isOn: false)
    }
    return result?.failure
  }

  /// Tells a machine that a sync failed; by default its process stops.
  mutating func fail(
    _ ticket: FileSync, with failure: JournalFailure, event: PendingEvent
  ) throws(InvariantViolation) {
    let node = event.node
    let subject = nodes[node].files?.subject(of: ticket) ?? "a file"
    evidence[failure == .full ? .syncsWithoutRoom : .syncsFailed] += 1
    beginEvent(.journalFailed, node: node, cause: event.cause, payload: UInt64(ticket.number))
    recordEvent(
      .journalFailed, node: node, cause: event.cause,
      content: .other("the fsync of \(subject) at \(node) failed: \(failure.rawValue)"))
    nodes[node].files?.acknowledge(ticket)
    let response = try withMachines { (machines, world) throws(InvariantViolation) in
      try machines.tell(node, of: failure, in: ticket, in: &world)
    }
    if response == .stop { try stop(after: event) }
  }

  /// Takes from the files of a node what a power loss does not spare.
  mutating func loseUnsyncedFiles(of node: NodeID) {
    guard usesFiles else { return }
    // A node that is down already can lose power again, with nothing left to lose.
    let draw = randomness.draw(
      .powerLoss, 1 << 32 | UInt64(node.index), UInt64(nodes[node].process.incarnation))
    let (isPartial, tears) = (configuration.disk.hasSectors, disks[node].isTearing)
    guard let loss = nodes[node].files?.losePower(isPartial ? draw : nil, tears: tears) else {
      return
    }
    evidence[.recordsLost] += loss.items.count
    evidence[.sectorsLost] += loss.sectors
    evidence[.sectorsTorn] += loss.isTorn ? 1 : 0
    guard recorder.isNarrating, let first = loss.items.first else { return }
    recorder.add(.told("\(node) loses " + loss.items.dropFirst().reduce(first) { $0 + ", " + $1 }))
  }

  /// Damages one place among all that the journal and the files take; returns whether it hit.
  mutating func damageDisk(of node: NodeID, by disturbance: DiskDisturbance) -> Bool {
    if let hosts, case .rot(let place) = disturbance {
      return flipBit(of: node, at: place, in: hosts)
    }
    let journal = nodes[node].journal.sectors?.disk.extent ?? 0
    let total = journal + (nodes[node].files?.extent ?? 0)
    var hit: Sentence?
    switch disturbance {
    case .rot(let place) where total > journal:
      let bit = Int(place % UInt64(total * sectorSize * 8)) - journal * sectorSize * 8
      guard bit >= 0 else { break }
      guard let name = nodes[node].files?.flipBit(bit) else { return false }
      hit = "a bit of \(Subject("file", name: name)) flips"
    case .unreadable(let place) where total > journal:
      let sector = Int(place % UInt64(total)) - journal
      guard sector >= 0 else { break }
      guard let name = nodes[node].files?.loseSector(sector) else { return false }
      hit = "a sector of \(Subject("file", name: name)) becomes unreadable"
    case .rot, .unreadable, .slow, .stalled, .full, .syncError, .torn, .misdirected: break
    }
    guard let hit else { return nodes[node].journal.sectors?.damage(disturbance) ?? false }
    if recorder.isNarrating { recorder.add(.told(hit)) }
    return true
  }
}
