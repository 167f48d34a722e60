import Catalog
import SystemKit
import Testing

extension Trait where Self == ConditionTrait {
  /// For a test that runs a scenario of another family than Raft's, which `scripts/test-commands` does not build.
  static var needsAllFamilies: Self {
    .disabled(
      if: OrreryCatalog.families.contains(where: \.isOmitted),
      "it needs a family that ORRERY_FAMILIES omits")
  }
}
