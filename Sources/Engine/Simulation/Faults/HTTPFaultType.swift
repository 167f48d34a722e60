import Determinism
import ProtocolKit

/// A kind of fault that hits the HTTP requests which its victim serves.
protocol HTTPFaultType: HostFaultType {
  /// What happens to a request, with all that the keys leave open decided by the pick.
  var failure: HostFault.HTTPFailure { get }
}

extension HTTPFaultType {
  static var layer: FaultLayer { .http }
  static var timing: FaultTiming { .atFirstChance }

  var strikesOnce: Bool { share == nil }
  var share: Ratio? { values[optional: "share"] }

  var action: HostFault {
    .failHTTP(
      connections, request: values[optional: "request"], share: share?.perMillion, with: failure)
  }

  /// What it hits, as the object of a sentence.
  var responses: String {
    guard let share else { return "one HTTP response of \(ends)" }
    return "\(share.numerator == share.denominator ? "all" : "some") HTTP responses of \(ends)"
  }

  /// A pick of zero takes the first; `purpose` tells the choices of one fault apart.
  func choose<Value>(among options: [Value], purpose: UInt64) -> Value {
    let draw: Draw = Randomness(seed: pick).draw(.nodeChoice, Self.key, purpose)
    return options[pick == 0 ? 0 : Int(draw.below(UInt64(options.count)))]
  }
}

extension FaultParameter {
  /// The keys that choose HTTP requests.
  static let httpRequests: [FaultParameter] =
    connections + [
      .text("request", without: "any", meaning: "a text in the request"),
      FaultParameter(
        "share", as: .ratio, absence: .none("only one request"),
        meaning: "the share of requests that it hits while it lasts, 1 for all"),
    ]
}
