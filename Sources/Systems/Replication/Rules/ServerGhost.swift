import Determinism
import ProtocolKit

/// What the observer remembers of one server.
struct ServerGhost: Sendable {
  /// The epoch in which a position was reported, and that of the record at the position.
  struct Epochs: Hashable, Comparable, Sendable {
    let ofLeader: Epoch
    let ofRecord: Epoch

    static func < (left: Epochs, right: Epochs) -> Bool {
      (left.ofLeader, left.ofRecord) < (right.ofLeader, right.ofRecord)
    }
  }

  var history: EpochHistory = EpochHistory()
  /// Up to where its log is on its disk, whatever the server believes.
  private(set) var durable: LogPosition = .start
  /// Where its log ended at places of the journal that are not on the disk yet.
  private var unsynced: [(until: JournalPosition, end: LogPosition)] = []
  /// Up to where it wanted its journal synced.
  private var syncRequested: JournalPosition = .start
  /// Its last record after each step that wrote, from the last synced step on.
  var steps: [(until: JournalPosition, last: LogPlace)] = [(.start, .start)]
  /// Where its journal ended when it last went down.
  private(set) var journalEnd: JournalPosition = .start
  /// Up to where its log was compared with the others.
  var compared: LogPosition = .start
  var committed: LogPosition = .start
  /// The epoch that it led when last seen.
  var leads: Epoch?
  var isUp: Bool = false
  /// The furthest positions that its fetches have reported.
  var reported: SortedMap<Epochs, LogPosition> = SortedMap()
  /// The positions of followers that were judged while it leads.
  var counted: SortedMap<NodeID, LogPosition> = SortedMap()
  /// Whether a leader has had it in its write quorum since the heal.
  var isInQuorum: Bool = false
  /// What the others sent for its latest poll.
  var standings: SortedMap<NodeID, Standing> = SortedMap()
  /// The latest entry that it has sent to the coordination service.
  var claim: Tenure?
  /// The furthest position that it has shown to a client.
  var shown: LogPosition = .start
  /// Its open fetch, with what was committed when it asked.
  var fetch: (id: RequestID, askedAt: LocalTime, committed: LogPosition)?
  var freshAt: LocalTime?

  func has(_ place: LogPlace) -> Bool {
    place.position <= durable && history.epoch(at: place.position) == place.epoch
  }

  mutating func watchDisk(of replica: Replica, synced: JournalPosition) {
    let end = replica.log.end
    durable = min(durable, end)
    if replica.syncRequested != syncRequested {
      syncRequested = replica.syncRequested
      for place in unsynced.indices { unsynced[place].end = min(unsynced[place].end, end) }
      unsynced.append((until: syncRequested, end: end))
      steps.append((until: syncRequested, last: replica.log.last))
    }
    while let first = unsynced.first, first.until <= synced {
      durable = max(durable, first.end)
      unsynced.removeFirst()
    }
    while steps.count > 1, steps[1].until <= synced { steps.removeFirst() }
  }

  mutating func crash(journalEnd: JournalPosition) {
    self.journalEnd = journalEnd
    (leads, compared, committed, isUp) = (nil, .start, .start, false)
    (unsynced, syncRequested) = ([], .start)
    (claim, fetch, freshAt) = (nil, nil, nil)
  }
}
