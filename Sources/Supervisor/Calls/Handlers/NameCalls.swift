#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls that make, remove and rename files in a node's directory, which its journal of names must see.
struct NameCalls: ServerCallHandler {
  let call: CallContext

  /// Opens a file that is no named pipe, with some arguments replaced.
  func open(_ argument: PathArgument, flags: Int32, replacing arguments: [Int: Int] = [:])
    -> Treatment
  {
    guard flags & Linux.temporaryFile == 0 else { return .failure(EOPNOTSUPP) }
    if flags & O_CREAT != 0, let refusal = refusal(toName: argument) { return refusal }
    let unseen: Treatment = arguments.isEmpty ? .execute : .rewrite(arguments: arguments)
    guard flags & (O_CREAT | O_TRUNC) != 0, let path = kernel.view.whole(argument, for: thread)
    else { return unseen }
    if let existing = kernel.view.open(path) {
      if flags & (O_TRUNC | O_EXCL) == O_TRUNC, let file = host.disk[existing.status], file.size > 0
      {
        _ = host.disk.prepare(file, toWrite: 0..<0, size: 0, through: existing)
      }
      return unseen
    }
    guard flags & O_CREAT != 0, kernel.view.name(of: path) != nil else { return .execute }
    guard host.disk.hasRoom(for: 0) else { return .failure(ENOSPC) }
    return .rewrite(arguments: arguments) { number in
      if let name = kernel.view.name(ofDescriptor: number, in: thread.identifier) {
        host.disk.noteMade(name)
      }
      return number
    }
  }

  /// A directory, a hard link or a symbolic link.
  func make(_ path: PathArgument) -> Treatment {
    if let refusal = refusal(toName: path) { return refusal }
    guard let name = name(of: path) else { return .execute }
    guard host.disk.has(name) || host.disk.hasRoom(for: 0) else { return .failure(ENOSPC) }
    return .rewrite { result in
      if result == 0 { host.disk.noteMade(name) }
      return result
    }
  }

  func remove(_ path: PathArgument) -> Treatment {
    guard let name = name(of: path) else { return .execute }
    let finish: (Bool) -> Void = host.disk.prepareRemoval(of: name)
    return .rewrite { result in
      finish(result == 0)
      return result
    }
  }

  func rename(_ source: PathArgument, to target: PathArgument, flags: Int32 = 0) -> Treatment {
    guard flags & ~Linux.noReplace == 0 else { return .failure(EINVAL) }
    if let refusal = refusal(toName: target) { return refusal }
    guard let old = name(of: source), let new = name(of: target), old != new else {
      return .execute
    }
    let isReplacing: Bool = host.disk.has(new)
    let finish: (Bool) -> Void = host.disk.prepareRemoval(of: new)
    return .rewrite { result in
      // Between two names of one file, it does nothing.
      let hasHappened: Bool = result == 0 && !host.disk.has(old)
      finish(hasHappened)
      if hasHappened { host.disk.noteRenamed(old, to: new, isReplacing: isReplacing) }
      return result
    }
  }

  /// The journal of names could not follow a new name that is not text.
  private func refusal(toName path: PathArgument) -> Treatment? {
    guard thread.string(at: path.text) == nil else { return nil }
    return kernel.refuse("a file name that is not UTF-8", with: EILSEQ)
  }

  /// The path below the node's directory; nil for one outside of it.
  private func name(of path: PathArgument) -> String? {
    kernel.view.whole(path, for: thread).flatMap(kernel.view.name)
  }
}
#endif
