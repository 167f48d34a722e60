import OrreryHooks

/// The graph of which lock was taken under which, in one run; a cycle is a deadlock of some other schedule.
///
/// The runtime holds a task's lock while it runs that task's cancellation handler, and needs it to resume the task.
struct LockOrder {
  enum Lock: Hashable {
    /// Locks and actors are numbered as they appear, since an address may be used again.
    case numbered(Int)
    /// A task's lock while it has installed so many handlers.
    case task(Int, handlers: Int)
  }

  struct Edge {
    let from: Lock
    let to: Lock
    let task: SimulatedTask
    /// All that the task held, with its actor; two edges with one of these in common exclude each other.
    let held: [Lock]
    let callers: [UInt]
    /// How many tasks had been created.
    let epoch: Int

    /// Whether creating or awaiting a task may order it before the edge that is being taken.
    ///
    /// Cancellation comes at any time, so an edge at a task's lock is never ordered.
    fileprivate func precedes(_ latest: Edge) -> Bool {
      guard case .numbered = from, case .numbered = to else { return false }
      return epoch < latest.task.number || task.address == nil
    }
  }

  /// Longer cycles are rare, and more witnesses of one edge tell little.
  private static let (longestCycle, mostWitnesses): (Int, Int) = (6, 4)

  private var numbers: [UnsafeMutableRawPointer: Int] = [:]
  private var count: Int = 0
  private var successors: [Lock: [Lock]] = [:]
  private var edges: [[Lock]: [Edge]] = [:]

  mutating func lock(at address: UnsafeMutableRawPointer) -> Lock {
    if numbers[address] == nil {
      count += 1
      numbers[address] = count
    }
    return .numbered(numbers[address] ?? count)
  }

  mutating func forget(from start: UnsafeMutableRawPointer, size: Int) {
    guard numbers.count > size / 4 else {
      for address in numbers.keys.filter((start..<start + size).contains) { numbers[address] = nil }
      return
    }
    for offset in stride(from: 0, to: size, by: 4) { numbers[start + offset] = nil }
  }

  /// Returns the cycle that an edge closes, if all of its edges could be taken at once.
  mutating func add(_ edge: Edge) -> [Edge]? {
    let known: [Edge] = edges[[edge.from, edge.to]] ?? []
    guard known.count < Self.mostWitnesses,
      !known.contains(where: { $0.task === edge.task && $0.held == edge.held })
    else { return nil }
    if known.isEmpty { successors[edge.from, default: []].append(edge.to) }
    edges[[edge.from, edge.to]] = known + [edge]
    var budget: Int = 1_000
    return cycle(continuing: [edge], within: &budget)
  }

  private func cycle(continuing path: [Edge], within budget: inout Int) -> [Edge]? {
    let end: Lock = path[path.count - 1].to
    guard end != path[0].from else { return path }
    guard path.count < Self.longestCycle else { return nil }
    for next in [path[0].from] + (successors[end] ?? []).prefix(max(0, budget)) {
      budget -= 1
      for edge in edges[[end, next]] ?? []
      where !edge.precedes(path[0])
        && !path.contains(where: {
          $0.task === edge.task || $0.held.contains(where: edge.held.contains)
        })
      {
        if let found = cycle(continuing: path + [edge], within: &budget) { return found }
      }
    }
    return nil
  }
}

extension Scheduler {
  /// The lock lies within the first bytes of its task.
  private static let taskSize: Int = 256

  func willLock(_ address: UnsafeMutableRawPointer, of kind: OrreryLockKind) {
    let fiber: OpaquePointer? = orrery_current_fiber()
    guard
      locks.contains(where: {
        $0.owner == fiber && (kind == orrery_own_lock || $0.kind == orrery_own_lock)
      })
    else { return }
    lock(at: address, of: kind).map(order)
  }

  /// The runtime takes a task's lock to resume it only if another thread holds that, so no hook sees it.
  func willResume(_ task: SimulatedTask) {
    guard task.handlers > 0, locks.contains(where: { $0.kind == orrery_own_lock }) else { return }
    order(.task(task.number, handlers: task.handlers))
  }

  private func lock(at address: UnsafeMutableRawPointer, of kind: OrreryLockKind) -> LockOrder.Lock?
  {
    guard kind != orrery_library_lock, kind != orrery_added_lock else { return nil }
    guard kind == orrery_task_lock else {
      world.pointee.has_lock_order = false
      defer { world.pointee.has_lock_order = true }
      return lockOrder.lock(at: address)
    }
    return stride(from: 0, to: Self.taskSize, by: 8).lazy.compactMap { self.tasks[address - $0] }
      .first
      .map { .task($0.number, handlers: $0.handlers) }
  }

  private func order(_ next: LockOrder.Lock) {
    guard failure == nil, !isClosed, let fiber = orrery_current_fiber(), noticeCurrentTask() else {
      return
    }
    let own: [OrreryLock] = locks.filter { $0.owner == fiber }
    let held: [LockOrder.Lock] = own.compactMap { lock(at: $0.address, of: $0.kind) }
    guard !held.contains(next) else { return }
    let actor: [LockOrder.Lock] =
      orrery_current_executor().identity.flatMap { lock(at: $0, of: orrery_own_lock) }.map { [$0] }
      ?? []
    let callers: [UInt] = trace == nil ? [] : Trace.callers(on: nil)
    // What the graph itself frees is no lock.
    world.pointee.has_lock_order = false
    defer { world.pointee.has_lock_order = true }
    for lock in held {
      let edge = LockOrder.Edge(
        from: lock, to: next, task: running, held: held + actor, callers: callers,
        epoch: creation.count)
      guard let cycle = lockOrder.add(edge) else { continue }
      trace?.cycle = cycle
      return fail(Failure(.deadlock, "lock-order inversion: these tasks deadlock if they overlap"))
    }
  }
}
