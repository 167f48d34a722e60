import Determinism
import Histories
import OrreryDrivers

/// Bounds the dequeues with unknown outcomes in a run of `queue`, since each can hide the loss of one element.
struct DequeueBudget {
  private var left: Int

  init(by draw: Draw) {
    left = draw.element(of: [0, 1, 4]) ?? 0
  }

  func forbids(_ request: Request) -> Bool { left <= 0 && request.function == "dequeue" }

  mutating func observe(_ completion: Completion, of request: Request) {
    if completion == .info, request.function == "dequeue" { left -= 1 }
  }
}
