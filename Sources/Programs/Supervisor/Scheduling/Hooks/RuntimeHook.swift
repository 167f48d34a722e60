#if os(Linux)
import OrreryBase
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// Makes CPython or a JVM load Orrery's preemption hook, and another interpreter the hook for its test runners, by
/// adding a variable or an argument to its stack right after exec.
///
/// Setting it in the node's environment would not work: scripts overwrite that, and it also reaches JVMs that would not
/// start with an agent.
struct RuntimeHook {
  /// The environment entry that keeps Orrery from loading its hook for delaying threads into a Python or Java process.
  static let refusal: String = "ORRERY_HOOKS=0"
  private static let pythonPath: String = "PYTHONPATH="
  private static let jar: String = HookFolder.target + "/agent.jar"
  /// JVM options with which no agent is added, since the JVM might refuse them or print a warning.
  ///
  /// The last is the agent itself, which is there if the JVM has executed itself again.
  private static let obstacles: [String] = [
    "-Xshare:on", "-Xshare:dump", "SharedArchive", "-XX:ArchiveClassesAtExit", "-XX:AOT",
    "-Djava.system.class.loader", "--limit-modules", "-minimal", jar,
  ]
  /// The options with which Node.js would refuse to read a hook.
  private static let sandboxes: [String] = ["--permission", "--experimental-permission"]
  /// The bytes of a new process's stack that are reserved for the variable or argument that loads the hook.
  ///
  /// The size is fixed so that the text's length does not move the stack.
  private static let room: Int = 4_352
  /// The exclusive limit, in bytes, on a `PYTHONPATH` to which the hook's folder is added, since both must fit into a
  /// fixed space on the stack.
  private static let longestPythonPath: Int = 4_096
  /// How many bytes of a JVM's `@file` of arguments are searched for options that rule out adding Orrery's Java agent.
  private static let largestArgumentFile: Int = 1 << 18

  private let thread: TracedThread
  private let program: String
  private let isJava: Bool
  /// Nil for Python and Java.
  private let runnerHook: RunnerSupport.Hook?
  private let arguments: [String]
  private let variables: [String?]

  /// Reads the arguments and environment of a process that has just called exec; nil unless it may get a hook.
  init?(for thread: TracedThread, with stack: InitialStack, besides hooks: [RunnerSupport.Hook]) {
    guard let program = FileTree.link(at: "/proc/\(thread.identifier)/exe"), stack.lists[0] > 0
    else { return nil }
    let name: String = program.fileName
    let stem: String = String(name.prefix(while: \.isLetter))
    let isVersioned: Bool = name.dropFirst(stem.count).allSatisfy { $0.isNumber || $0 == "." }
    let known: [RunnerSupport.Hook] = hooks.filter { isVersioned && $0.programs.contains(stem) }
    guard !known.isEmpty || ["java", "python"].contains(name) || name.hasPrefix("python3") else {
      return nil
    }
    (self.thread, self.program, isJava) = (thread, program, name == "java")
    let arguments: [String] = stack.lists[1...stack.lists[0]].map {
      thread.string(at: Pointer($0)) ?? ""
    }
    self.arguments = arguments
    variables = stack.lists[(arguments.count + 2)...].dropLast().map {
      thread.string(at: Pointer($0))
    }
    // After `--` a hook has started the script itself.
    let script: String = arguments.dropFirst().first { !$0.hasPrefix("-") || $0 == "--" } ?? ""
    runnerHook = known.first {
      ($0.scripts.isEmpty || $0.scripts.contains(script.fileName))
        && $0.mode.map(arguments.contains) != false
    }
    guard known.isEmpty || runnerHook != nil && !arguments.contains(where: Self.sandboxes.contains),
      !variables.contains(Self.refusal), exists(runnerHook?.path ?? Self.jar)
    else { return nil }
  }

  /// Adds the variable or argument that makes an interpreter load Orrery's hook to a new process's stack, below the
  /// address `top`.
  ///
  /// Returns the address below which the stack is free.
  func insert(into stack: inout InitialStack, below top: Int, in layout: AddressLayout) -> Int {
    let addition: (text: String, replaced: Range<Int>)? =
      runnerHook.map { ($0.argument, 2..<2) } ?? (isJava ? javaArgument : pythonVariable(in: stack))
    guard let (text, replaced) = addition else { return top }
    let address: Int = top - Self.room
    layout.growStack(to: address)
    guard thread.write(all: FileName.bytes(of: text), to: Pointer(address)) else { return top }
    stack.lists.replaceSubrange(replaced, with: [address])
    if isJava || runnerHook != nil { stack.lists[0] += 1 }
    return address - 8 * replaced.count
  }

  private var javaArgument: (text: String, replaced: Range<Int>)? {
    let home: String = FileTree.folder(of: FileTree.folder(of: program))
    let folders: [String] = ["lib"] + Architecture.oldJavaFolders
    guard
      folders.contains(where: {
        exists("\(home)/\($0)/libinstrument.so") && !exists("\(home)/\($0)/minimal")
      })
    else { return nil }
    let options: [String] =
      arguments + variables.compactMap(\.self).filter { $0.variableName.hasSuffix("_OPTIONS") }
      + arguments.filter { $0.hasPrefix("@") }.map { content(of: String($0.dropFirst())) }
    let isRefused: Bool = options.contains { option in
      Self.obstacles.contains { option.utf8.contains($0.utf8) }
    }
    return isRefused ? nil : ("-javaagent:" + Self.jar, 2..<2)
  }

  /// Returns a `PYTHONPATH` that begins with the hook's folder, and the entries of the stack that it replaces.
  ///
  /// The hook removes its folder from the variable again. So this is nil with `-E` or `-I`, which keep the hook from
  /// running.
  private func pythonVariable(in stack: InitialStack) -> (text: String, replaced: Range<Int>)? {
    let flags: [Character] = arguments.dropFirst().prefix { $0.hasPrefix("-") }
      .flatMap { $0.prefix { !"cmWX".contains($0) } }
    guard !flags.contains(where: "EI".contains) else { return nil }
    let (first, end): (Int, Int) = (arguments.count + 2, stack.lists.count - 1)
    let (name, own): ([UInt8], String) = (
      Array(Self.pythonPath.utf8), Self.pythonPath + HookFolder.target
    )
    let found: Int? = (first..<end).first {
      thread.read(name.count, at: Pointer<UInt8>(stack.lists[$0])) == name
    }
    guard let found else { return (own, end..<end) }
    guard let old = variables[found - first]?.dropFirst(name.count),
      old.utf8.count < Self.longestPythonPath
    else {
      return nil
    }
    return (old.isEmpty ? own : "\(own):\(old)", found..<found + 1)
  }

  private func open(_ path: String) -> Descriptor? {
    let view: FileView = FileView(of: thread.identifier, layout: NodeLayout())
    return view.open(view.whole(path, for: thread))
  }

  private func exists(_ path: String) -> Bool { open(path) != nil }

  private func content(of path: String) -> String {
    guard let handle = open(path), handle.status.isRegular,
      let file = Descriptor.open("/proc/self/fd/\(handle.number)", flags: O_RDONLY)
    else { return "" }
    let size: Int = min(handle.status.st_size, Self.largestArgumentFile)
    return String(decoding: file.bytes(at: 0, count: size), as: UTF8.self)
  }
}

extension ServerCommand {
  /// The environment entries that turn preemption hooks off for a command that is not under test, and for its children.
  func hookVariables(in plan: HostPlan, on node: Int) -> [String] {
    let isSpared: Bool =
      replies || isSetup || isOrrerysOwn || plan.breakpoints.leanNodes.contains(node)
    return plan.breakpoints.preempts && isSpared ? [RuntimeHook.refusal] : []
  }
}
#endif
