#if os(Linux)
import Determinism
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// Stores the result of a node's setup command, such as `initdb`, in the on-disk cache, with the inputs on which it
/// depends.
///
/// The cache entry holds, in order: the node's state before the command, the paths and the fingerprints of the files
/// that the command looked at, its report, and the node's resulting files. The report is four lists: the command's
/// checksum, its refused system calls, its assertions and its log.
final class SetupStore {
  private static let reportLength: Int = 4
  /// The properties of the real machine, other than its files, that affect a node: the user ID and the resource limits.
  private static let machine: String = "\(geteuid()) \(ServerEnvironment.limits)"

  private let recipe: SetupResult.Recipe
  private let entry: CacheEntry
  private var origin: [String] = []
  private var inputs: SetupInputs?
  private var kernel: SimulatedKernel?

  /// Finds the cache entry for the result of a node's setup command, such as `initdb`; nil if there is no cache.
  init?(for recipe: SetupResult.Recipe) {
    // A setup sees only the names of the other nodes.
    var plan: HostPlan = recipe.plan
    plan.layouts = Array(plan.layouts.dropFirst(recipe.node).prefix(1))
    plan.folder = MachineLinks.resolved(MachinePath.absolute(plan.folder))
    let parts: [Any] = [plan, recipe.node, recipe.user, recipe.files, recipe.command]
    guard let build = Descriptor.open("/proc/self/exe", flags: Linux.pathOnly)?.status,
      case let own = "\(KernelRevision.current) \(FileIdentity(build)) \(Self.machine)",
      let entry = CacheEntry("setup", key: "\(own) \(parts)")
    else { return nil }
    (self.recipe, self.entry) = (recipe, entry)
  }

  /// Returns a node with the files that its setup command left in an earlier run, and that command's report; nil if the
  /// cache has no valid entry.
  ///
  /// If another process is running the same command for the cache, this waits for its result.
  func load(waiting: () -> Void) -> (host: Host, report: [[String]])? {
    let version: FileIdentity? = entry.version
    if let found = read() { return found }
    entry.claim(waiting: waiting)
    return entry.version == version ? nil : read()
  }

  private func read() -> (host: Host, report: [[String]])? {
    guard let archive = entry.open(), let origin = archive.nextTexts(),
      let paths = archive.nextTexts(), let fingerprints = archive.nextTexts(),
      let host = (try? recipe.makeHost(instruments: Instruments())) as? Host,
      self.origin(of: host) == origin, (try? recipe.start(on: host)) != nil,
      SetupInputs(witness: host).confirms(paths, fingerprints)
    else { return nil }
    host.stop()
    let report: [[String]] = (0..<Self.reportLength).compactMap { _ in archive.nextTexts() }
    return report.count == Self.reportLength && host.install(from: archive) ? (host, report) : nil
  }

  /// Describes a node's state before its setup command: its installed files, its image, the program and the mocks' CA.
  private func origin(of host: Host) -> [String] {
    let launch: Launch = host.plannedLaunch(of: recipe.command)
    let certificate: [Substring] = FileTree.lines(of: host.annex + "/tls/ca.pem")
    return [host.checksumOfFiles.description, host.image?.digest ?? "", launch.program]
      + [certificate.joined()]
  }

  /// Starts the setup command on a node, and records from then on which paths it looks at.
  func start(on host: Host) throws(ProgramFailure) {
    origin = origin(of: host)
    let witness: Host? = (try? recipe.makeHost(instruments: Instruments())) as? Host
    if let witness, (try? recipe.start(on: witness)) != nil, let call = witness.firstCall {
      inputs = SetupInputs(witness: witness)
      inputs?.note(program: host.plannedLaunch(of: recipe.command).program, in: call)
    }
    try recipe.start(on: host)
    (host.inputs, kernel) = (inputs, host.program?.kernel)
  }

  /// Caches a node's files and the report of its successful setup command, unless a file that the command looked at has
  /// changed meanwhile.
  func save(_ host: Host, report: [[String]]) {
    precondition(report.count == Self.reportLength)
    // Such a program may have had mounts of its own, in which its paths meant something else.
    guard let inputs, kernel?.snapshotObstacle == nil,
      inputs.confirms(inputs.paths, inputs.fingerprints)
    else { return }
    entry.write { archive in
      ([origin, inputs.paths, inputs.fingerprints] + report).allSatisfy(archive.append(texts:))
        && host.archive(into: archive)
    }
  }
}
#endif
