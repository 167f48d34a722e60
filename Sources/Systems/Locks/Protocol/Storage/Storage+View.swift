import Determinism
import ProtocolKit

extension Storage: StateViewProvider {
  /// Each resource with the highest fencing token that it has admitted.
  var stateView: StateView {
    StateView(
      role: "storage",
      rows: resources.lazy.prefix(12).map {
        ("resource \($0.key)", "\($0.value.value), highest token \($0.value.mark)")
      })
  }
}
