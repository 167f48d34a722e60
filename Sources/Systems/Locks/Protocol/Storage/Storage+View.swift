import Determinism
import ProtocolKit

extension Storage: StateViewProvider {
  /// Each resource with the highest fencing token that it has admitted.
  var stateView: StateView {
    StateView(
      role: "storage", facts: [("fencing", configuration.fencing.rawValue)],
      rows: resources.lazy.prefix(12).map {
        ("resource \($0.key)", "\($0.value.value), fenced at \($0.value.mark)")
      })
  }
}
