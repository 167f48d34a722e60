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

  /// The end of the journal and the last record of the log, after a step that wrote.
  typealias Step = (until: JournalPosition, last: LogPlace)

  var history: EpochHistory = EpochHistory()
  /// Up to where its log is on its disk, whatever the server believes.
  private(set) var durable: LogPosition = .start
  /// The last step that wrote and is on its disk, and those behind it.
  private var synced: Step = (.start, .start)
  private var unsynced: DurableGhost<Step> = DurableGhost()
  /// Up to where it wanted its journal synced.
  private var syncRequested: JournalPosition = .start
  /// Where its journal ended when it last went down.
  private(set) var journalEnd: JournalPosition = .start
  /// Up to where its log was compared with the others.
  var compared: LogPosition = .start
  var committed: LogPosition = .start
  /// The epoch that it led when last seen.
  var leads: Epoch?
  private(set) var isUp: Bool = false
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

  var steps: [Step] { [synced] + unsynced.pending.map(\.entry) }

  /// Its last record, according to its journal.
  var journaled: LogPlace { (unsynced.pending.last?.entry ?? synced).last }

  mutating func watchDisk(of replica: Replica, synced position: JournalPosition) {
    durable = min(durable, replica.log.end)
    if replica.syncRequested != syncRequested {
      syncRequested = replica.syncRequested
      unsynced.write((syncRequested, replica.log.last), at: syncRequested)
    }
    while let step = unsynced.takeDurable(through: position) {
      synced = step
      // What a later step has rewound is on the disk, but not in the log.
      durable = max(
        durable, unsynced.pending.reduce(step.last.position) { min($0, $1.entry.last.position) })
    }
  }

  /// Keeps the steps behind the journal's end until `recover`: the journal may end within one.
  mutating func crash(journalEnd: JournalPosition) {
    (self.journalEnd, syncRequested) = (journalEnd, .start)
    (leads, compared, committed, isUp) = (nil, .start, .start, false)
    (claim, fetch, freshAt) = (nil, nil, nil)
  }

  mutating func recover(upTo last: LogPlace) {
    isUp = true
    unsynced.crash(journalEnd: journalEnd)
    guard synced.until < journalEnd else { return synced = (journalEnd, last) }
    unsynced.write((journalEnd, last), at: journalEnd)
  }
}
