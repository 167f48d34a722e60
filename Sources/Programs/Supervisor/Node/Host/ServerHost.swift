package import Determinism
import OrreryBase
package import OrreryCapture
package import OrreryImages
import OrreryLinux
import OrreryPlatform
package import OrreryTCP

/// The paths that every real server sees.
package enum NodePaths {
  /// A server's working directory and home, on the simulated disk.
  package static let directory: String = "/node"
  /// The folder of the scenario, read-only.
  package static let scenario: String = "/scenario"
  /// The folder for what a program reports to Orrery; its `sdk.jsonl` is a link to the file of assertions.
  package static let output: String = "/orrery/out"
  /// The file to which programs write their assertions, one JSON object on each line.
  package static let assertions: String = "/orrery/out/assertions.jsonl"
  /// The folder of `NodeLayout.shims`.
  package static let shims: String = "/orrery/out/bin"
  /// Where Compose puts a service's secrets.
  package static let secrets: String = "/run/secrets"
  /// The file to which a test program may write a history of its operations, for the consistency checkers.
  package static let history: String = "/orrery/out/history"
}

/// The configuration from which the simulated machines of a run's real servers are made.
package struct HostPlan: Hashable, Sendable {
  package typealias Service = NameZone.Service

  package typealias Hostname = NameZone.Hostname

  /// The host names of all nodes, in order.
  package var names: [String] = []
  package var services: [Service] = []
  package var hostnames: [Hostname] = []
  /// The folders, mounts and image of each node; empty if no node has more than its working directory.
  package var layouts: [NodeLayout] = []
  /// How many processors a node reports; its threads run one at a time all the same.
  package var processors: Int = 1
  package var secrets: Secrets = Secrets()
  /// The real folder that the nodes see as `/scenario`.
  package var folder: String = "."
  /// The command that decodes messages for a story; no run uses it.
  package var decoder: [String]?
  package var limits: ProgramLimits = ProgramLimits()
  /// The nodes that run test programs.
  package var testNodes: Range<Int> = 0..<0
  /// What tells where their tests begin and end; nil if there are no such nodes.
  package var runners: RunnerSupport?
  /// Whether the simulated disk gives ext4's guarantees after a power loss.
  ///
  /// Otherwise (the option `names: "strict"`) they are weaker: for example, a rename or deletion becomes durable
  /// when a directory is synced, or after 30 s.
  package var isExt4: Bool = true
  /// The probability of a thread switch at a system call, in parts per million.
  package var switching: UInt64 = 100_000
  package var breakpoints: BreakpointPlan = BreakpointPlan()
  /// Whether a process's repeated short sleeps grow longer, which saves calls while it idles (the option
  /// `timer_slack`).
  package var hasTimerSlack: Bool = false
  /// What the nodes' wall clocks show when the cluster begins to boot, in nanoseconds since 1970.
  package var epoch: RawInstant = CalendarTime.usual.nanoseconds
  package var mocks: [MockPlan] = []
  /// What the run's seed has drawn for the machines; nil unless the scenario asks for variations.
  @Boxed package var conditions: MachineConditions?

  package init() {}
}

/// A command to start on a node, with its arguments and environment.
package struct ServerCommand: Hashable, Sendable {
  /// The command as the scenario writes it, which is what `--allow` names.
  package let written: [String]
  /// The command's program and arguments, with the scenario's variables replaced.
  package let words: [String]
  /// The command's environment variables, each as `NAME=value`.
  package let environment: [String]
  /// Whether the command's stdout carries replies to the lines fed to its stdin; otherwise it is a log like stderr.
  package let replies: Bool
  var isSetup: Bool = false
  /// Whether a program of this run has asked for the command, so that the user need not permit it with `--allow`.
  ///
  /// The asking program has itself been permitted.
  package var isAskedByProgram: Bool = false
  /// Whether the command is a script of Orrery's, which needs no `--allow` and gets none of an image's variables.
  var isOrrerysOwn: Bool = false

  package init(written: [String], words: [String], environment: [String], replies: Bool) {
    (self.written, self.words) = (written, words)
    (self.environment, self.replies) = (environment, replies)
  }
}

/// What a node did when it was run at one instant: its program's output, the segments that it sent, and its disk
/// activity.
package struct HostStep: Sendable {
  /// The output and outcome of the node's program at this instant, and when it must run next, counting the node's TCP
  /// timers.
  package var program: ProgramStep = ProgramStep()
  package var segments: [Segment] = []
  package var hasWritten: Bool = false
  /// The sequence number of the last fsync that the node began at this instant; nil if it began none.
  ///
  /// Passing it to `ServerHost.finishSyncs` completes that fsync.
  package var sync: Int?
  package var disk: DiskActivity = DiskActivity()
  package var setbacks: Setbacks = Setbacks()
  package var localState: LocalState = LocalState()
  /// How the program's old instance, which a rolling deployment replaces, has ended; nil unless it ended at this
  /// instant.
  package var endOfOldInstance: ProgramFailure?
  /// The indices of the other nodes that must run at once, since a shared volume or loopback has something new for
  /// them.
  package var alerted: [Int] = []
  /// Phrases for the run's narrative about what the node did to others, such as taking over an expired NFS lock.
  ///
  /// Each follows the node's name in a sentence.
  package var deeds: [String] = []
  /// The secrets that the run's nodes have learned since this node's previous step.
  package var learnedSecrets: [String] = []
}

/// The machine of a real server: a kernel with sockets and a disk, and its supervised program.
package protocol ServerHost: NetworkFaultTarget {
  var name: String { get }
  var image: ContainerImage? { get }
  var secrets: Secrets { get }
  /// The real path of the node's working directory.
  var directory: String { get }
  /// A warning that the node keeps data where injected disk faults did not reach; nil if there is none.
  ///
  /// It is worded to follow the node's name in a sentence.
  var doubtAboutDisk: String? { get }
  /// The source file that could not be copied onto the node, followed by the reason in parentheses; nil if none is
  /// known.
  var uncopiedPath: String? { get }
  /// The history of operations that a test program has written to `NodePaths.history`, if any.
  var history: [UInt8]? { get }
  /// The contents of the XML files that the node's programs have written, such as JUnit reports.
  var writtenXML: [[UInt8]] { get }
  /// The recorder of the node's traffic and writes; nil unless a failure's explanation or an HTML report needs them.
  var capture: RunCapture? { get set }
  /// Whether a system call has failed because the node's files had reached the capacity of its simulated disk.
  var hasExceededCapacity: Bool { get }
  /// The node's marks (named function breakpoints for aiming faults) whose functions were in none of its programs.
  var unresolvedMarks: [BreakpointPlan.Mark] { get }

  /// Replaces the node's files by copies of some real paths, which count as synced; returns whether that succeeded.
  ///
  /// For a directory with an empty `name`, its entries are copied. The files that the node's layout asks for are copied
  /// too.
  func install(_ files: [(source: String, name: String)]) -> Bool
  /// Replaces the node's files by copies of those of another host with the same layout.
  func install(filesOf other: any ServerHost) -> Bool
  /// Copies the files that are kept of a run: those of the node's directory to `path`, and all others to `path` with
  /// `.root` appended.
  func export(to path: String) -> Bool
  func start(_ command: ServerCommand, seed: UInt64) throws(ProgramFailure)
  /// Kills the node's program, whose connections the simulated kernel then closes.
  func stop()
  /// Tells the node that the cluster has booted, so that faults can be injected.
  ///
  /// If runs with different seeds share one boot, `seed` is this run's own, from which the node draws its further
  /// random choices; otherwise it is nil.
  func endBoot(drawingFrom seed: UInt64?)
  func feed(_ line: String)
  func receive(_ segment: Segment, at now: RawInstant)
  /// Completes the node's pending fsyncs, which are numbered in the order in which they began, up to and including
  /// `number`.
  func finishSyncs(through number: Int)
  func run(at now: RawInstant, wallClock: RawInstant) -> HostStep
  func isListening(on port: UInt16) -> Bool
  /// Whether one of some other nodes still has a connection that this one has forgotten, as it does at a power loss.
  func hasHalfOpenConnection(from peers: [Int]) -> Bool

  /// Simulates a power loss: kills the program, forgets its connections and undoes unsynced changes.
  ///
  /// It returns a description of each loss, and whether a write was torn.
  func losePower(seed: UInt64, tears: Bool) -> (items: [String], isTorn: Bool)
  func setDisk(isFull: Bool, failureDropsPages: Bool?)
  /// How many calls a fault has failed with ENOSPC, and with EIO, so far.
  var diskErrors: (full: Int, failed: Int) { get }
  func flipBit(at position: UInt64) -> String?
}

extension HostPlan {
  /// Creates the simulated machines of all nodes, given each one's user name; their files are removed with the last
  /// one.
  func makeHosts(users: [String], seed: UInt64, instruments: Instruments, areAlone: Bool = false)
    throws(ProgramFailure) -> [any ServerHost]
  {
    #if os(Linux)
    var containers: [Container?] = names.map { _ in nil }
    for (nodeIndex, layout) in layouts.enumerated() {
      guard let name = layout.image else { continue }
      do throws(ImageError) {
        containers[nodeIndex] = try Container(
          of: .named(name, from: folder), as: users[nodeIndex], with: layout)
      } catch {
        throw .unusableImage("\(name): \(error)")
      }
    }
    let sandbox = try Sandbox(
      folder: MachinePath.absolute(folder), hasMocks: !mocks.isEmpty, hasHooks: breakpoints.preempts
    )
    let commons: Commons? = areAlone ? nil : Commons(of: self, in: sandbox.directories)
    var plan: HostPlan = self
    plan.secrets = secrets.learning()
    return names.indices.map {
      Host(
        $0, of: plan, user: users[$0], running: containers[$0], in: sandbox, at: commons,
        seed: seed,
        instruments: instruments)
    }
    #else
    throw .notStarted(call: "ptrace", code: ENOSYS)
    #endif
  }

  /// Pairs each of some paths in the scenario's folder with the name that its copy gets on a node: its last component.
  ///
  /// The result is the argument for `ServerHost.install`.
  package func copies(of paths: [String]) -> [(source: String, name: String)] {
    paths.map { ("\(folder)/\($0)", $0.fileName) }
  }

  /// Translates a word of a command into the path that a node sees, if it names a file in the scenario's folder or
  /// beside it.
  func path(for word: String) -> String {
    if hasFile(word) { return "\(NodePaths.scenario)/\(word.trimmingPrefix("./"))" }
    guard word.hasPrefix("../"), MachinePath.isFile("\(folder)/\(word)") else { return word }
    return MachineLinks.resolved(MachinePath.absolute("\(folder)/\(word)"))
  }

  var zone: NameZone { NameZone(names: names, services: services, hostnames: hostnames) }

  package var hasFolder: Bool { UserPath.isFolder(folder) }

  /// Whether a word of a command is the relative path of a file in the scenario's folder.
  ///
  /// One without a dot or a slash is not: `serve` may be a subcommand although a file has that name.
  package func hasFile(_ word: String) -> Bool {
    word.contains(where: "./".contains) && !word.hasPrefix("/") && ![".", "./"].contains(word)
      && !word.hasPrefix("..") && access("\(folder)/\(word)", F_OK) == 0
  }

  /// Why real servers cannot run on this machine, as a clause; nil if they can.
  package static let obstacle: String? = Supervision.obstacle ?? obstacleToNamespaces()

  private static func obstacleToNamespaces() -> String? {
    #if os(Linux)
    var plan = HostPlan()
    plan.names = ["n1"]
    do throws(ProgramFailure) {
      let host =
        try plan.makeHosts(users: ["orrery"], seed: 0, instruments: Instruments())[0] as? Host
      let words: [String] = ["/bin/sh", "-c", ":"]
      try host?.launch(
        ServerCommand(written: words, words: words, environment: [], replies: false), seed: 0)
    } catch {
      guard case .notStarted(let call, let code) = error else { return "a node \(error)" }
      return "a node \(error): \(Remedy().text(for: call, code: code))"
    }
    #endif
    return nil
  }
}
