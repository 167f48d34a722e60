import Determinism
import ProtocolKit

/// What a storage must hold, given the requests that it served and the restarts that it went through.
struct StorageShadow: Sendable {
  private struct Contents: Hashable, Sendable {
    var value: Int64 = 0
    var mark: FencePoint = .start

    mutating func take(_ request: StorageRequest) {
      if case .write(let written) = request.action { value = written }
      mark = max(mark, request.point)
    }
  }

  private var durable: SortedMap<LockName, Contents> = SortedMap()
  private var current: SortedMap<LockName, Contents> = SortedMap()
  private var unsynced: DurableGhost<StorageRequest> = DurableGhost()
  /// The first time that the latest request of each client was served.
  private var latest: SortedMap<NodeID, ServedRequest> = SortedMap()
  /// The responses of the step that is judged, which are shown before what it served.
  private var responses: [(client: NodeID, id: RequestID)] = []

  mutating func serve(_ served: ServedRequest) {
    let request = served.request
    current[request.resource, default: Contents()].take(request)
    unsynced.write(request, at: served.until)
    if let known = latest[request.grant.holder], known.request.id >= request.id { return }
    latest[request.grant.holder] = served
  }

  mutating func respond(_ reply: StorageReply, to client: NodeID) {
    if case .fenced = reply.body { return }
    responses.append((client, reply.id))
  }

  /// Takes back what did not survive a crash.
  mutating func keep(through journalEnd: JournalPosition) {
    unsynced.crash(journalEnd: journalEnd)
    for (client, served) in latest where served.until > journalEnd { latest[client] = nil }
    responses.removeAll()
    current = durable
    for (request, _) in unsynced.pending {
      current[request.resource, default: Contents()].take(request)
    }
  }

  /// The next request whose record has reached the disk.
  mutating func takeDurable(through synced: JournalPosition) -> StorageRequest? {
    guard let request = unsynced.takeDurable(through: synced) else { return nil }
    durable[request.resource, default: Contents()].take(request)
    return request
  }

  mutating func judge(
    _ resources: SortedMap<LockName, StoredResource>, at node: NodeID, synced: JournalPosition,
    _ counts: inout RuleCounts<StorageRule>
  ) throws(InvariantViolation) {
    while let (client, id) = responses.popLast() {
      guard let served = latest[client], served.request.id == id else { continue }
      counts[.durableResponse] += 1
      guard served.until > synced else { continue }
      throw StorageRule.durableResponse.broken(
        "a storage responded before its record was on the disk",
        detail: "\(node) answered \(client) about \(served.request.resource.file) before its fsync")
    }
    for (name, owed) in current where !counts.waives(.contents) {
      counts[.contents] += 1
      let held = resources[name] ?? StoredResource()
      guard Contents(value: held.value, mark: held.mark) != owed else { continue }
      throw StorageRule.contents.broken(
        "a storage does not hold what its requests left",
        detail: """
          \(node) has \(name.file) = \(held.value) at token \(held.mark), but its requests left \
          \(owed.value) at token \(owed.mark)
          """)
    }
  }
}
