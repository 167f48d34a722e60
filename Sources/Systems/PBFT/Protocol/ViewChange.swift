import Determinism
import ProtocolKit

/// VIEW-CHANGE: a replica leaves all earlier views, and proves what may have committed in them.
struct ViewChange: BinaryCodable, Visitable {
  let view: Int
  let checkpoint: Checkpoint
  /// For each sequence number above the checkpoint, the prepared certificate of the highest view.
  let prepared: [Certificate]

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(view)
    visitor.visit(checkpoint, prepared)
  }

  func isValid(in configuration: PBFTConfiguration) -> Bool {
    let window = configuration.window(above: checkpoint.sequence)
    return checkpoint.isStable(quorum: configuration.quorum)
      && prepared.allSatisfy {
        $0.vote.view < view && window.contains($0.vote.sequence)
          && $0.proves(.prepare, quorum: configuration.orderingQuorum)
      }
  }
}

extension ViewChange {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      view: try reader.readOrdinal(), checkpoint: try Checkpoint(from: &reader),
      prepared: try reader.readList())
  }
}

/// NEW-VIEW: a quorum of view changes, and the pre-prepares that follow from them (section 4.4).
struct NewView: BinaryCodable, Visitable {
  let view: Int
  let changes: [Signed<ViewChange>]
  var prePrepares: [Certificate] = []

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(view, changes)
    visitor.visit(prePrepares)
  }

  /// The latest stable checkpoint among the view changes, of which there must be one.
  var checkpoint: Checkpoint {
    changes.reduce(changes[0].content.checkpoint) {
      $1.content.checkpoint.sequence > $0.sequence ? $1.content.checkpoint : $0
    }
  }

  /// What the view must order above the checkpoint: the batch of the highest view, or null in a gap.
  ///
  /// If a batch has committed, some certificate here is of its view or a later one, and all of those name it (4.5.1).
  var requiredBatches: [(sequence: Int, batch: RequestBatch)] {
    let low = checkpoint.sequence
    var highest = SortedMap<Int, Certificate>()
    for certificate in changes.flatMap(\.content.prepared) where certificate.vote.sequence > low {
      let rival = highest[certificate.vote.sequence]?.vote.view ?? -1
      if certificate.vote.view > rival { highest[certificate.vote.sequence] = certificate }
    }
    guard let high = highest.keys.last else { return [] }
    return (low + 1...high).map { ($0, highest[$0]?.batch ?? .null) }
  }

  /// Whether a quorum has asked for the view, and the pre-prepares are what its certificates require.
  func isValid(in configuration: PBFTConfiguration) -> Bool {
    var signers = NodeSet()
    for change in changes {
      guard change.content.view == view, change.content.isValid(in: configuration) else {
        return false
      }
      signers.insert(change.signer)
    }
    let primary = configuration.primary(of: view)
    guard signers.count >= configuration.quorum,
      prePrepares.allSatisfy({ $0.isPrePrepare(of: primary, in: view) })
    else { return false }
    if configuration.defects.contains(.viewChangeNoCertificate) { return true }
    return prePrepares.elementsEqual(requiredBatches) {
      $0.vote.sequence == $1.sequence && $0.vote.digest == $1.batch.digest
    }
  }
}

extension NewView {
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      view: try reader.readOrdinal(), changes: try reader.readList(),
      prePrepares: try reader.readList())
  }
}
