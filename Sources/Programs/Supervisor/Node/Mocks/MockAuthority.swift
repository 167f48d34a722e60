import OrreryLinux
import OrreryPlatform

/// The certificate authority and TLS certificates of a scenario's mock services, and the Python that terminates their
/// TLS.
///
/// The certificates are made like the result of a setup command, supervised and with one seed, so every process has the
/// same.
package final class MockAuthority: Sendable {
  private static let all: ProcessCache<[MockPlan], MockAuthority> = ProcessCache()

  private let result: SetupResult?
  /// Why the certificates could not be made, as a clause; nil if they were.
  package let complaint: String?

  /// Returns the cached or newly made authority for a plan's mocks; nil if it has none.
  package static func of(_ plan: HostPlan) -> MockAuthority? {
    plan.mocks.isEmpty ? nil : all.value(for: plan.mocks) { MockAuthority(making: plan) }
  }

  private init(making plan: HostPlan) {
    let tools: [String] = ["python3", "openssl"]
    if let missing = tools.first(where: { MachinePath.path(ofProgram: $0) == nil }) {
      result = nil
      complaint = "stands_for needs \(missing), which is not on your PATH; install it"
      return
    }
    var alone: HostPlan = HostPlan()
    (alone.names, alone.folder) = (["n1"], plan.folder)
    var words: [String] = ["python3", "-I", "-S", "-B", "-c", Self.source]
    words.append(plan.mocks.contains(where: \.hasImage) ? NodePaths.python : "")
    words += plan.mocks.map { "\($0.notBefore) \($0.notAfter) \($0.names.joined(separator: " "))" }
    var command: ServerCommand = ServerCommand(
      written: words, words: words, environment: ServerEnvironment.variables(inheriting: nil),
      replies: false)
    command.isOrrerysOwn = true
    let made: SetupResult = SetupResult(
      SetupResult.Recipe(plan: alone, node: 0, user: "orrery", files: [], command: command),
      instruments: Instruments()
    ) { _, _ in }
    result = made
    complaint = made.complaint.map {
      "stands_for needs openssl, and python3 with its module ssl; making the certificates \($0) "
        + "[\(made.lastLines.suffix(3).joined(separator: " | "))]"
    }
  }

  /// The real folder with the generated TLS certificates and keys of the mock services; nil if generating them has
  /// failed.
  var folder: String? {
    #if os(Linux)
    if complaint == nil, let host = result?.host as? Host { return host.annex + "/out" }
    #endif
    return nil
  }

  /// A command that runs Python code on a mock's node, with none of the environment that the scenario gives that node.
  package func python(running arguments: [String], inImage: Bool) -> ServerCommand {
    var words: [String] = []
    #if os(Linux)
    if let folder {
      words = FileTree.lines(of: folder + (inImage ? "/in-image" : "/on-machine")).map(String.init)
    }
    #endif
    words += ["-S", "-B", "-c"] + arguments
    let home: [String] = ["PYTHONHOME", "PYTHONPATH"].map { "\($0)=\(NodePaths.python)" }
    let libraries: [String] = ServerEnvironment.inherited(named: ["LD_LIBRARY_PATH"])
    var command: ServerCommand = ServerCommand(
      written: words, words: words,
      environment: ["OPENSSL_CONF=/dev/null", "LC_ALL=C"] + (inImage ? home : libraries),
      replies: false)
    command.isOrrerysOwn = true
    return command
  }
}
