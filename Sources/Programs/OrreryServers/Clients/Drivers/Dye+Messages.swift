import Determinism
import Histories
import Supervisor

/// Only the driver and the servers see the other number; the workload and the history keep the first.
extension Dye {
  /// The fields of a request that hold a written value, or compare with one.
  private static let valueFields: [String] = ["value", "from", "to", "element", "message", "msg"]
  /// The fields of a reply that hold values which were read.
  private static let resultFields: [String] = ["value", "messages", "element", "elements", "msgs"]

  func applied(toRequest body: JSON, ofOperation position: Int) -> JSON {
    switch self {
    case .value(let number, let other):
      return body.replacing(number, with: other, in: Self.valueFields)
    case .amounts(let operations):
      guard operations.contains(position), case .scalar(.integer(let amount))? = body["amount"]
      else { return body }
      return body.replacing(amount, with: amount + 1, in: ["amount"])
    }
  }

  func removed(fromReply reply: JSON) -> JSON {
    guard case .value(let number, let other) = self else { return reply }
    return reply.replacing(other, with: number, in: Self.resultFields)
  }
}

extension JSON {
  fileprivate func replacing(_ old: Int64, with new: Int64, in fields: [String]? = nil) -> JSON {
    switch self {
    case .scalar(let value): value == .integer(old) ? .scalar(.integer(new)) : self
    case .list(let elements): .list(elements.map { $0.replacing(old, with: new) })
    case .object(let members):
      .object(
        members.map { ($0, fields?.contains($0) == false ? $1 : $1.replacing(old, with: new)) })
    }
  }
}
