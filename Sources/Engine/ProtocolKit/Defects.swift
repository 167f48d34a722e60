/// Known mistakes in implementations of a protocol, as switches; none gives the protocol as published.
public protocol DefectSet: OptionSet, Hashable, Sendable where Element == Self {
  /// Every defect with the name that scenarios use, in the order of introduction.
  static var catalogue: [(slug: String, defect: Self)] { get }

  /// The rules that defects waive, which `RuleCounts(waivedBy:)` and `require` obey.
  static var waivers: [DefectWaiver<Self>] { get }
}

extension DefectSet {
  /// The names that scenarios use.
  public static var slugs: [String] { catalogue.map(\.slug) }

  /// The defects among some names; names of other families' defects are passed over.
  public init(named names: [String]) {
    self.init(Self.catalogue.filter { names.contains($0.slug) }.map(\.defect))
  }
}

extension DefectSet {
  /// Whether a defect is switched on.
  @inlinable @inline(__always)
  public func contains(_ defect: Self) -> Bool {
    isSuperset(of: defect) && DefectSuspension.permitsDefects()
  }
}

/// Switches all defects off for some events of a run, to find out at which event one mattered.
///
/// It is read only where a defect is on, so a run without defects never pays for it.
@usableFromInline
package enum DefectSuspension {
  @TaskLocal private static var isActive: Bool = false

  @usableFromInline @inline(never)
  static func permitsDefects() -> Bool { !isActive }

  /// Does some work as if no defect were switched on.
  package static func during<Value>(_ work: () -> Value) -> Value {
    $isActive.withValue(true, operation: work)
  }
}
