import Consensus
import Determinism
import ProtocolKit

extension LogMessage: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .controllers(let message): visitor.visit(case: 1, message)
    case .change(let command): visitor.visit(case: 2, command)
    case .heartbeat(let heartbeat): visitor.visit(case: 3, heartbeat)
    case .cluster(let update): visitor.visit(case: 4, update)
    case .produce(let request): visitor.visit(case: 5, request)
    case .produced(let reply): visitor.visit(case: 6, reply)
    case .fetch(let request): visitor.visit(case: 7, request)
    case .fetched(let reply): visitor.visit(case: 8, reply)
    case .transaction(let request): visitor.visit(case: 9, request)
    case .transacted(let reply): visitor.visit(case: 10, reply)
    case .marker(let marker): visitor.visit(case: 11, marker)
    case .marked(let marker): visitor.visit(case: 12, marker)
    case .group(let request): visitor.visit(case: 20, request)
    case .grouped(let reply): visitor.visit(case: 21, reply)
    case .apply(let request): visitor.visit(case: 22, request)
    case .applied(let reply): visitor.visit(case: 23, reply)
    case .framed(let frame, let request):
      visitor.visit(case: 24, frame)
      request.visitFields(&visitor)
    case .reset(let connection): visitor.visit(case: 25, connection)
    }
  }
}

extension LogMessage: CustomStringConvertible {
  var description: String {
    switch self {
    case .controllers(let message): message.description
    case .change(let command): command.description
    case .heartbeat(let heartbeat): "Heartbeat, metadata version \(heartbeat.seen)"
    case .cluster(let update): update.description
    case .produce(let request): request.description
    case .produced(let reply): "\(reply.outcome) (request \(reply.id.number))"
    case .fetch(let request): request.description
    case .fetched(let reply): reply.description
    case .transaction(let request): request.description
    case .transacted(let reply): reply.description
    case .marker(let marker): marker.description
    case .marked(let marker): "written: \(marker)"
    case .group(let request): request.description
    case .grouped(let reply): reply.description
    case .apply(let request): request.description
    case .applied(let reply): reply.description
    case .framed(_, let request): request.description
    case .reset: "connection reset"
    }
  }
}

extension Heartbeat: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, seen)
  }
}

extension ClusterUpdate: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(controller, image)
    visitor.visit(base)
  }

  var description: String {
    let source = controller.map { "\($0) is the controller" } ?? "there is no controller"
    let since = base == 0 ? "" : " since version \(base)"
    return image.map { "metadata version \($0.version)\(since) (\(source))" } ?? source
  }
}

extension ProduceRequest: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, partition)
    visitor.visit(acknowledgement.rawValue)
    visitor.visit(batch)
  }

  var description: String {
    let records = batch.records.inWords
    let place = batch.producer.map { ", sequence \($0.sequence), epoch \($0.epoch.number)" } ?? ""
    return "Produce \(records) to \(partition)\(place) (request \(id.number))"
  }
}

extension ProduceReply: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id)
    switch outcome {
    case .written(let offset): visitor.visit(case: 1, offset)
    case .notLeader(let hint): visitor.visit(case: 2, hint)
    case .tooFewInSync: visitor.visit(case: 3)
    case .outOfOrder: visitor.visit(case: 4)
    case .fenced: visitor.visit(case: 5)
    case .busy: visitor.visit(case: 6)
    }
  }
}

extension ProduceReply.Outcome: CustomStringConvertible {
  var description: String {
    switch self {
    case .written(let offset): "appended at offset \(offset)"
    case .notLeader(let hint): hint.map { "not the leader, try \($0)" } ?? "not the leader"
    case .tooFewInSync: "not enough in-sync replicas"
    case .outOfOrder: "out-of-order sequence number"
    case .fenced: "producer fenced"
    case .busy: "the previous transaction is still completing"
    }
  }
}

extension FetchRequest: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, partition, offset, lastEpoch)
    switch reader {
    case .replica(let broker, let epoch): visitor.visit(case: 1, broker, epoch)
    case .consumer: visitor.visit(case: 2)
    }
    visitor.visit(isolation.rawValue)
    visitor.visit(wanted)
  }

  var description: String {
    switch reader {
    case .replica(_, let epoch):
      "Fetch \(partition) from offset \(offset), leader epoch \(epoch)"
    case .consumer: "Fetch \(partition) from offset \(offset) (request \(id.number))"
    }
  }
}

extension FetchReply: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, partition, start, highWatermark)
    visitor.visit(aborted)
    switch content {
    case .batches(let batches): visitor.visit(case: 1, batches)
    case .diverging(let end): visitor.visit(case: 2, end)
    case .outOfRange: visitor.visit(case: 3)
    case .notLeader(let hint): visitor.visit(case: 4, hint)
    case .beginning(let beginning): visitor.visit(case: 5, beginning)
    }
  }

  var description: String {
    switch content {
    case .batches(let batches):
      batches.isEmpty
        ? "\(partition): nothing new, high watermark \(highWatermark)"
        : "\(partition): \(batches[0].base.words(until: batches[batches.count - 1].end)),"
          + " high watermark \(highWatermark)"
    case .diverging(let end):
      "\(partition): logs diverge, leader epoch \(end.epoch) has end offset \(end.end)"
    case .outOfRange: "\(partition): offset out of range, log start offset \(start)"
    case .beginning(let beginning):
      "\(partition): restart at log start offset \(beginning.offset)"
    case .notLeader(let hint):
      "\(partition): " + (hint.map { "not the leader, try \($0)" } ?? "not the leader")
    }
  }
}
