#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's copy of the System V shared memory segments of a node, which each branch makes anew.
///
/// A removal cannot be undone, and `shm_nattch` counts every process. So the frozen processes detach their segments,
/// and a branch replaces whatever the IPC namespace holds with copies, which only its own processes attach.
final class FrozenSegments {
  private struct Segment {
    /// The ID by which the program knows the segment.
    let identifier: Int
    let key: Int
    let status: shmid_ds
    let pages: FrozenPages
    let attachments: [(process: FrozenProcess, attachment: FrozenMemory.Attachment)]
  }

  /// The commands `IPC_RMID`, `IPC_SET` and `SHM_LOCK` of `shmctl`.
  private static let (remove, set, lock): (Int, Int, Int) = (0, 1, 11)
  /// The commands `SHM_STAT_ANY`, `SHM_INFO`, `SEM_INFO` and `MSG_INFO`.
  private static let (statusAtIndex, totals, semaphoreTotals, queueTotals): (Int, Int, Int, Int) = (
    15, 14, 19, 12
  )
  /// The flags of `shmget` for a new segment with all permissions: `IPC_CREAT`, `IPC_EXCL` and `SHM_NORESERVE`.
  private static let creation: Int = 0o13_700
  /// The bits `SHM_DEST` and `SHM_LOCKED` of a segment's mode.
  private static let (isRemoved, isLocked): (mode_t, mode_t) = (0o1000, 0o2000)

  let identifiers: SegmentIdentifiers
  /// The process that makes the calls which concern the whole namespace.
  private let first: FrozenProcess
  private var segments: [Segment] = []

  var kernel: SimulatedKernel { first.kernel }

  /// Copies a node's segments and detaches them from its frozen processes.
  ///
  /// `earlier` has the IDs of a program that was itself restored.
  init(
    of processes: [FrozenProcess], knownBy earlier: SegmentIdentifiers?,
    within budget: inout SnapshotBudget
  ) throws(SnapshotObstacle) {
    first = processes[0]
    let inject: Injector = first.inject
    try Self.requireOnlySegments(by: inject)
    let found: [(real: Int, status: shmid_ds)] = try Self.list(by: inject)
    // Only a new segment tells the next ID; the first branch removes it. A kernel without System V IPC makes none.
    let next: Int =
      if let earlier { earlier.next } else {
        try inject.attempt(.getSegment, with: [0, 1, Self.creation])
      }
    identifiers = SegmentIdentifiers(next: next < 0 ? SegmentIdentifiers.cycle : next)
    for (real, status) in found {
      let identifier: Int = earlier?.virtual(of: real) ?? real
      segments.append(try freeze(real, as: identifier, status, in: processes, within: &budget))
    }
    // A removed segment may have had the key of a later one.
    segments.sort { $0.identifier < $1.identifier }
  }

  private static func requireOnlySegments(by inject: Injector) throws(SnapshotObstacle) {
    // The counts are the fields `semusz` of `seminfo` and `msgpool` of `msginfo`.
    for (call, arguments, field) in [
      (RealCall.controlSemaphores, [0, 0, semaphoreTotals], 7),
      (.controlQueue, [0, queueTotals], 0),
    ] where try inject.attempt(call, with: arguments + [inject.scratch]) >= 0 {
      let fields: [Int32] = try inject.results(field + 1)
      try SnapshotObstacle.unless(
        fields[field] == 0, "a node has System V semaphores or message queues")
    }
  }

  private static func list(by inject: Injector) throws(SnapshotObstacle)
    -> [(real: Int, status: shmid_ds)]
  {
    let last: Int = try inject.attempt(.controlSegment, with: [0, totals, inject.scratch])
    var found: [(real: Int, status: shmid_ds)] = []
    for index in stride(from: 0, through: last, by: 1) {
      let real: Int = try inject.attempt(
        .controlSegment, with: [index, statusAtIndex, inject.scratch])
      if real >= 0 { found.append((real, try inject.results(1)[0])) }
    }
    return found
  }

  private func freeze(
    _ real: Int, as identifier: Int, _ status: shmid_ds, in processes: [FrozenProcess],
    within budget: inout SnapshotBudget
  ) throws(SnapshotObstacle) -> Segment {
    let (inject, size): (Injector, Int) = (first.inject, status.mappedSize)
    let attachments: [(process: FrozenProcess, attachment: FrozenMemory.Attachment)] =
      processes.flatMap { process in
        process.attachments.filter { $0.mapping.inode == real }.map { (process, $0) }
      }
    try SnapshotObstacle.unless(
      attachments.count == status.shm_nattch
        && attachments.allSatisfy { $1.mapping.offset == 0 && $1.mapping.addresses.count == size },
      "a process has attached only a part of a System V segment")
    // The fourth word of `shm_info` counts the swapped pages of all segments.
    try inject(.controlSegment, 0, Self.totals, inject.scratch)
    try FrozenPages.requireReadable(size: size, isSwapped: (inject.results(4) as [Int])[3] > 0)
    var readable: shmid_ds = status
    readable.shm_perm.mode = 0o600
    try inject(.controlSegment, real, Self.set, inject.lend([readable]))
    let start: Int = try inject(.attachSegment, real)
    let pages: FrozenPages = try FrozenPages(
      at: start..<start + size, isMemory: true, by: inject, within: &budget)
    try inject(.unmap, start, size)
    for (process, attachment) in attachments {
      try process.inject(.unmap, attachment.mapping.addresses.lowerBound, size)
    }
    // The status of a removed segment has lost the key, which its mappings still show.
    let key: Int = attachments.first?.attachment.key ?? Int(status.shm_perm.__key)
    return Segment(
      identifier: identifier, key: key, status: status, pages: pages, attachments: attachments)
  }

  /// Makes the segments again and attaches them to the forks of the frozen processes.
  ///
  /// Call it after the proxy children are forked, which would count as attached too.
  func restore() throws(SnapshotObstacle) {
    let inject: Injector = first.inject
    for (real, _) in try Self.list(by: inject) { try inject(.controlSegment, real, Self.remove) }
    for segment in segments {
      let status: shmid_ds = segment.status
      let real: Int = try inject(.getSegment, segment.key, status.shm_segsz, Self.creation)
      identifiers.add(segment.identifier, as: real)
      let start: Int = try inject(.attachSegment, real)
      try segment.pages.restore(at: start, by: inject)
      try inject(.unmap, start, status.mappedSize)
      for (process, attachment) in segment.attachments {
        try attachment.restore(to: real, by: process.inject)
      }
      try inject(.controlSegment, real, Self.set, inject.lend([status]))
      for (bit, command) in [(Self.isLocked, Self.lock), (Self.isRemoved, Self.remove)]
      where mode_t(status.shm_perm.mode) & bit != 0 {
        try inject(.controlSegment, real, command)
      }
    }
  }
}

extension shmid_ds {
  fileprivate var mappedSize: Int {
    (shm_segsz + Machine.pageSize - 1) / Machine.pageSize * Machine.pageSize
  }
}
#endif
