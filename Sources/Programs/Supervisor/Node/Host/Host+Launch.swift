#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Works out how a command is launched on a node: its path, directory, environment and limits.
extension Host {
  var limits: ProgramLimits { plan.limits(ofNode: nodeIndex) }

  func plannedLaunch(of command: ServerCommand) -> Launch {
    let home: String? = container?.directory ?? layout.workspace
    let words: [String] = home == nil ? command.words.map(plan.path) : command.words
    var launch = Launch(command: words, directory: home ?? NodePaths.directory, limits: limits)
    (launch.node, launch.isSetup) = (name, command.isSetup)
    (launch.instruments, launch.secrets) = (instruments, plan.secrets)
    let own: [String] =
      container?.environment(named: hostname) ?? [
        "HOME=\(NodePaths.directory)", "USER=\(userName)", "TMPDIR=/tmp", "PYTHONUNBUFFERED=1",
      ]
    let usual: [String] =
      [Self.keyLogVariable + NodePaths.keyLog] + (trust == nil ? [] : NodeTrust.variables) + own
      + zoneVariables
    launch.server = ((command.isOrrerysOwn ? [] : usual) + command.environment, command.replies)
    launch.server?.environment += command.hookVariables(in: plan, on: nodeIndex)
    if !layout.shims.isEmpty, let path = command.environment.last(where: { $0.hasPrefix("PATH=") })
    {
      launch.server?.environment.append(
        path.replacing("=", with: "=\(NodePaths.shims):", maxReplacements: 1))
    }
    launch.path = container?.path(
      ofProgram: words[0], given: own + command.environment, copyingFrom: plan.folder)
    launch.isProcessOne = container != nil && !layout.settings.hasInit
    // Nobody writes to a test program, so one that reads to the end of an open pipe would hang only here.
    let isUnattended: Bool = container != nil || plan.testNodes.contains(nodeIndex)
    launch.hasEmptyInput = isUnattended && !command.replies && !layout.settings.keepsInputOpen
    noteKeyLog(of: launch)
    return launch
  }

  func writeShims() {
    let folder: String = "\(annex)/out/\(NodePaths.shims.fileName)"
    for shim in layout.shims {
      FileTree.makeFolder(folder)
      FileTree.write(shim.content ?? "", to: "\(folder)/\(shim.path)")
      chmod("\(folder)/\(shim.path)", 0o755)
    }
  }

  /// Reports it if the scenario gives the node a higher descriptor limit than Orrery's own hard `RLIMIT_NOFILE`.
  ///
  /// Only a privileged process could raise that limit.
  func noteLackOfDescriptors() {
    var own: rlimit = rlimit()
    getrlimit(Int32(RLIMIT_NOFILE.rawValue), &own)
    guard let wanted = layout.settings.descriptors, own.rlim_max < wanted else { return }
    _ = program?.kernel.refuse("more descriptors than your ulimit -Hn", with: 0)
  }
}
#endif
