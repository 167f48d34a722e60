import Determinism
import ProtocolKit

/// What the rules remember of one replica.
struct ReplicaGhost: Sendable {
  /// What a restart would find in a journal.
  struct Image: Equatable, Sendable {
    var view: ViewNumber = .zero
    var lastNormal: ViewNumber = .zero
    var op: Int = 0
    /// The crash vector; empty while it knows of no recovery.
    var nonces: [UInt64] = []

    mutating func take(_ state: ViewState) {
      (view, lastNormal) = (state.view, state.lastNormal)
      nonces = state.nonces.contains { $0 > 0 } ? state.nonces : []
    }

    var words: Sentence {
      "view \(view), last normal view \(lastNormal), op \(op)"
        + (nonces.isEmpty ? "" : ", crash vector \(nonces)")
    }
  }

  /// What survives a power loss.
  private(set) var disk: Image = Image()
  var unsynced: DurableGhost<Image> = DurableGhost()

  /// The view whose log it has chosen since its last start.
  var leads: ViewNumber?
  /// The view in which it has sent a primary's message since its last start.
  var serves: ViewNumber?
  var inbox: ReplicaInbox = ReplicaInbox()
  /// The last op-number that it acknowledged in each view; like `left`, it outlives the disk.
  var acknowledged: SortedMap<ViewNumber, Int> = SortedMap()
  var latestAcknowledged: (view: ViewNumber, op: Int) = (.zero, 0)
  /// The latest view for which it sent DoViewChange.
  var left: ViewNumber = .zero
  var isRecovering: Bool = false
  /// Who has answered its recovery since it lost its disk.
  var responders: NodeSet = NodeSet()
  var isDead: Bool = false
  /// False too for one that refuses to start on a corrupt journal.
  var isUp: Bool = false

  var written: Image { unsynced.pending.last?.entry ?? disk }

  /// Whether it has no sign that its view has started.
  var isInViewChange: Bool { written.lastNormal < inbox.view && inbox.followed != inbox.view }

  mutating func wrote(_ record: ViewRecord, at position: JournalPosition) {
    var image = written
    if let state = record.state { image.take(state) }
    if let segment = record.segment { image.op = segment.end }
    unsynced.write(image, at: position)
  }

  mutating func synced(through position: JournalPosition) {
    while let image = unsynced.takeDurable(through: position) { disk = image }
  }

  mutating func loseDisk() { (disk, unsynced, responders) = (Image(), DurableGhost(), NodeSet()) }
}

/// What the rules remember of one view.
struct ViewGhost: Sendable {
  /// The op-number that its primary announced in StartView.
  var initialOp: Int = 0
  /// The last op-number that was first executed in it.
  var committed: Int = 0
}
