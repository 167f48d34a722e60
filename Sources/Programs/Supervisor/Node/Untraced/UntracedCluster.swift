import CSupervisor
import OrreryBase
package import OrreryCapture
import OrreryImages
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// Something that an untraced program was seen to need, and that its sandbox withholds.
package enum SandboxLack { case network, space }

/// A program that runs on a node's files without a tracer, in real time; it ends with this object at the latest.
package protocol UntracedProgram: AnyObject {
  /// What it has written to stdout and stderr, up to the last `poll`.
  var output: [UInt8] { get }
  /// How it has ended; nil while it runs.
  var end: ProgramFailure? { get }
  /// The first lack that it or its cluster has met, and how many bytes of `output` were certainly written before that.
  var firstLack: (kind: SandboxLack, outputBefore: Int)? { get }
  /// Takes in its output, and notices its end; it kills a program that is beyond its limit on memory or output.
  func poll(waiting milliseconds: Int32)
  /// Kills it, and returns when all of its processes are gone.
  func stop()
  /// Whether any program of its cluster listens on a TCP port.
  func seesListener(on port: UInt16) -> Bool
}

/// The nodes of a plan for programs that run on the real kernel, as those of the control run do.
///
/// Each node has the private file system of a simulated run. All share one real network namespace, which has the
/// addresses of all nodes and no route out. So host names work, but no two nodes can have one port.
package struct UntracedCluster {
  /// The path at which a node's latest program can open the pipe of its output.
  package static let log: String = NodePaths.output + "/log"
  /// An address that is reserved for documentation; like any outside the cluster, it has no route.
  package static let unreachableAddress: String = "192.0.2.1"

  package let hosts: [any ServerHost]
  #if os(Linux)
  private let network: Descriptor
  #endif

  /// Makes the nodes of a plan, none of which may have an image, given each one's user name.
  package init(of plan: HostPlan, users: [String]) throws(ProgramFailure) {
    precondition(plan.layouts.allSatisfy { $0.image == nil }, "a container needs a simulated root")
    hosts = try plan.makeHosts(users: users, seed: 0, instruments: Instruments(), areAlone: true)
    #if os(Linux)
    let base: LayerBase = try LayerBase.shared.get()
    guard base.hasOverlays else { throw .notStarted(call: "an overlay", code: ENODEV) }
    let addresses: [UInt32] = hosts.indices.map(Endpoint.address(ofNode:))
    var (made, step): (Int32, UnsafePointer<CChar>?) = (-1, nil)
    let code: Int32 = orrery_make_network(
      [base.space.handles], addresses, Int32(addresses.count), &made, &step)
    if let step { throw .notStarted(call: String(cString: step), code: code) }
    network = Descriptor(owning: made)
    #endif
  }

  /// Starts a command on a node whose files have been installed.
  package func start(_ command: ServerCommand, onNode index: Int) throws(ProgramFailure)
    -> any UntracedProgram
  {
    guard AllowedCommands.all.contains(command.written) else { throw .notAllowed }
    #if os(Linux)
    if let host = hosts[index] as? Host {
      let layer: NodeLayer = try host.files.ownLayer()
      layer.needsOverlays = true
      if !layer.isMounted {
        layer.provide("nameserver \(Self.unreachableAddress)\n", at: "/etc/resolv.conf")
      }
      try host.files.mountLayer(of: host)
      if let path = layer.omittedFolders.first(where: host.layout.isInWorkspace) {
        throw .notStarted(call: "an overlay of \(path)", code: EINVAL)
      }
      return try UntracedProcess(host.plannedLaunch(of: command), on: host, network: network)
    }
    #endif
    throw .notStarted(call: "setns", code: ENOSYS)
  }

  /// The folder of the hooks for Python on a node; nil if a simulated run of a command would get no hooks there.
  package func hookFolder(ofNode index: Int, for command: ServerCommand) -> String? {
    #if os(Linux)
    guard let host = hosts[index] as? Host, host.plan.breakpoints.preempts,
      !host.plannedLaunch(of: command).environment.contains(RuntimeHook.refusal)
    else { return nil }
    return HookFolder.target
    #else
    nil
    #endif
  }

  /// Writes a file below `NodePaths.output` of a node on which no program has run yet.
  package func write(_ text: String, to path: String, onNode index: Int) {
    precondition(path.isPath(within: NodePaths.output), "only that folder is Orrery's to fill")
    #if os(Linux)
    guard let host = hosts[index] as? Host else { return }
    let real = { (path: String) -> String in
      "\(host.annex)/out\(path.dropFirst(NodePaths.output.count))"
    }
    for folder in FileTree.ancestors(of: path) where folder.hasPrefix(NodePaths.output + "/") {
      mkdir(real(folder), 0o755)
    }
    FileTree.write(text, to: real(path))
    #endif
  }

  /// Lets real time pass.
  package func wait(milliseconds: Int32) { usleep(UInt32(milliseconds) * 1_000) }

  /// The machine's folders that a simulated node has, and that this one lacks.
  package func omittedFolders(ofNode index: Int) -> [String] {
    #if os(Linux)
    (hosts[index] as? Host)?.files.layer?.omittedFolders ?? []
    #else
    []
    #endif
  }

  /// Returns the run's secrets, with those in the files that the programs of a node may have opened.
  package func learnSecrets(ofNode index: Int, given command: ServerCommand) -> Secrets {
    #if os(Linux)
    if let host = hosts[index] as? Host {
      let search: CredentialSearch = CredentialSearch(workspace: host.layout.workspace)
      host.secrets.learn(search.secrets(near: command.words + command.environment))
    }
    #endif
    return hosts[index].secrets
  }
}
