import Determinism
import ProtocolKit

@testable import EndToEnd

/// Something that the application's rules see.
enum ApplicationStep {
  case send(Call)
  case reply(Answer, to: Token, by: NodeID = ApplicationStep.service)
  case output(Int64, of: Token, by: NodeID = ApplicationStep.service)
  case commit([RowWrite])
  case log(LogEvent, partition: Int = 0)
  /// Stores offsets that pass every record.
  case store
  case wait(Token)
  case end

  static let gateway = NodeID(1)
  static let service = NodeID(2)
  static let otherService = NodeID(3)

  /// A token of the client n9.
  static func token(_ sequence: Int) -> Token {
    Token(node: NodeID(8), life: 0, sequence: sequence)
  }
}

extension Design {
  /// The design of an application on two shards, with some changes.
  init(_ application: Application, changing change: (inout Design) -> Void) {
    self.init(application)
    (shards, partitions) = (2, 2)
    change(&self)
  }

  /// The first rule that these steps break.
  func verdict(_ steps: [ApplicationStep]) -> String? {
    var ghost = RequestGhost(design: self)
    do throws(InvariantViolation) {
      for step in steps {
        switch step {
        case .send(let call): try ghost.send(call, from: call.hop.node)
        case .reply(let answer, let hop, let node): try ghost.reply(answer, to: hop, by: node)
        case .output(let item, let cart, let node): try ghost.output(item, of: cart, by: node)
        case .commit(let writes): try ghost.commit(writes)
        case .log(let event, let partition): try ghost.log(event, in: partition, at: 0)
        case .store: try ghost.store([1, 1], by: ApplicationStep.service)
        case .wait(let operation): ghost.waiting[operation.node] = operation
        case .end: try ghost.end(services: [ApplicationStep.service])
        }
      }
      return nil
    } catch {
      return error.property
    }
  }
}
