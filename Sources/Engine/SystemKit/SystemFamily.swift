/// The systems of one module, known by name and loaded only when one of them is asked for.
///
/// Creating a `System` instantiates the generic types of its machines and rules, which takes about
/// half a millisecond. A process that names its families instead pays only for those that it runs.
public struct SystemFamily: Sendable {
  /// The name of the module.
  public let name: String
  /// The names by which scenarios ask for its systems.
  public let protocols: [String]

  private var loadSystems: (@Sendable () -> [System])?
  private var loadBenchmarks: (@Sendable () -> [Benchmark])?

  /// Declares a family; it is omitted from this build unless `configure` calls `provide`.
  public init(_ name: String, protocols: [String], configure: (inout SystemFamily) -> Void) {
    self.name = name
    self.protocols = protocols
    configure(&self)
  }

  /// Supplies a system for each name in `protocols`; neither argument is evaluated before it is needed.
  package mutating func provide(
    _ systems: @autoclosure @escaping @Sendable () -> [System],
    benchmarks: @autoclosure @escaping @Sendable () -> [Benchmark] = []
  ) {
    loadSystems = systems
    loadBenchmarks = benchmarks
  }

  /// Whether this build lacks the code of the family.
  public var isOmitted: Bool { loadSystems == nil }

  /// Loads the systems; an omitted family has none.
  public var systems: [System] { loadSystems?() ?? [] }

  /// Loads the benchmarks; an omitted family has none.
  package var benchmarks: [Benchmark] { loadBenchmarks?() ?? [] }
}
