#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Notices the calls that the real kernel fails because of a size that Orrery has chosen for a node.
///
/// The supervisor answers the calls that an injected fault fails, so the real kernel's results are never those.
struct LimitWatch {
  /// The calls that take room in the file of their first argument.
  private static let writers: Set<Int> = numbers(
    of: ["write", "writev", "pwrite64", "pwritev", "pwritev2", "fallocate", "sendfile"])
  /// The calls that take room in the file of their third argument.
  private static let copiers: Set<Int> = numbers(of: ["copy_file_range", "splice"])
  private static let makers: Set<Int> = numbers(of: DescriptorLimit.makers)
  /// The number of free descriptors below which counting them again and again costs more than seeing each result.
  private static let fewDescriptors: Int = 128

  let call: CallContext

  private static func numbers(of names: [Substring]) -> Set<Int> {
    Set(names.compactMap { CallNumbers.byName[$0] })
  }

  /// Extends the decision on a call so that its result is seen, if that can tell of a limit.
  func watching(_ treatment: Treatment) -> Treatment {
    guard let host = call.kernel.host, let number = call.thread.call?.row.number else {
      return treatment
    }
    let target: Int32? =
      Self.writers.contains(number)
      ? call[0] as Int32 : Self.copiers.contains(number) ? call[2] as Int32 : nil
    guard target != nil || Self.makers.contains(number) else { return treatment }
    let mayLackDescriptors: Bool = target == nil && !takeHeadroom(on: host)
    switch treatment {
    case .execute:
      // Seeing a result costs another stop, which a write to a pipe is spared.
      let mayFail: Bool =
        target.map { !(call.kernel.file($0, of: call.thread.process) is StreamFile) }
        ?? mayLackDescriptors
      return mayFail ? watching(.rewrite()) : treatment
    case .rewrite(let real, let arguments, let finish):
      return .rewrite(call: real, arguments: arguments) {
        [unowned kernel = call.kernel, thread = call.thread.identifier] result in
        Self.note(result, of: thread, writingTo: target, in: kernel)
        return finish(result)
      }
    case .answer(-Int(ENOSPC)):
      // For a file of a simulated disk that is an injected fault, or the disk keeps its own account.
      guard let target, call.kernel.file(target, of: call.thread.process) is PlainFile else {
        return treatment
      }
      Self.note(-Int(ENOSPC), of: call.thread.identifier, writingTo: target, in: call.kernel)
      return treatment
    case .answer, .interrupt, .hold, .postpone: return treatment
    }
  }

  /// Takes the descriptors that the call makes from its process's headroom; false if it may exceed the node's limit.
  private func takeHeadroom(on host: Host) -> Bool {
    let (need, files): (Int, DescriptorTable) = (DescriptorLimit.need(of: call), call.process.files)
    guard need > 0 else { return true }
    if let left = files.headroom, left < need {
      let free: Int = min(host.limits[.descriptors], Self.ceiling) - call.thread.descriptorCount
      // The other half is for those that no call of `makers` makes, such as the ones that a Unix socket brings.
      files.headroom = free < Self.fewDescriptors ? nil : free / 2
    }
    files.headroom? -= need
    return files.headroom != nil
  }

  /// The most descriptors that the machine lets a process have.
  private static var ceiling: Int {
    var own: rlimit = rlimit()
    getrlimit(Int32(RLIMIT_NOFILE.rawValue), &own)
    return Int(clamping: own.rlim_max)
  }

  private static func note(
    _ result: Int, of thread: pid_t, writingTo target: Int32?, in kernel: SimulatedKernel
  ) {
    guard result == -Int(EMFILE) || result == -Int(ENOSPC), let host = kernel.host,
      kernel.streams.step.limitHit == nil,
      var hit = result == -Int(EMFILE)
        ? lackOfDescriptors(of: thread, on: host) : lackOfRoom(in: target, of: thread, on: host)
    else { return }
    hit.earlierLines = kernel.streams.step.errors.count
    kernel.streams.step.limitHit = hit
  }

  /// Nil if the scenario has set the limit, or the program has lowered its own.
  private static func lackOfDescriptors(of thread: pid_t, on host: Host) -> LimitHit? {
    let theirs: Int = DescriptorLimit.realLimit(of: thread)
    let (wanted, ceiling): (Int, Int) = (host.limits[.descriptors], Self.ceiling)
    guard !host.limits.isIntended(.descriptors), theirs >= min(wanted, ceiling) else {
      return nil
    }
    return LimitHit(limit: .descriptors, ceiling: ceiling <= wanted ? ceiling : nil)
  }

  /// Nil for a device such as `/dev/full`, and for a file of the disk, which keeps its own account.
  private static func lackOfRoom(in target: Int32?, of thread: pid_t, on host: Host) -> LimitHit? {
    guard let target else {
      return host.files.layer?.isFull == true ? LimitHit(limit: .files) : nil
    }
    guard let path = FileTree.link(at: "/proc/\(thread)/fd/\(target)") else { return nil }
    let layout: NodeLayout = host.layout
    let isOfWorkspace: Bool = layout.workspace.map(path.isPath) == true
    let temporary: [String] = host.container == nil ? NodeLayout.temporaryFolders : ["/dev/shm"]
    let disk: [String] = layout.disk + [NodePaths.directory] + host.mounts.map(\.path)
    if layout.temporary.contains(where: path.isPath) { return LimitHit(limit: .tmp) }
    guard !disk.contains(where: path.isPath) else { return nil }
    if !isOfWorkspace, temporary.contains(where: path.isPath) { return LimitHit(limit: .tmp) }
    return path.isPath(within: "/dev") ? nil : LimitHit(limit: .files)
  }
}
#endif
