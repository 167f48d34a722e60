#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// The calls that make, remove and rename files on a node's disk, which its journal of names must see.
struct NameCalls: ServerCallHandler {
  let call: CallContext

  /// Opens a file that is no named pipe; `place` is that of the flags among the arguments, and `creat` has none.
  func open(_ argument: PathArgument, flags: Int32, at place: Int?) -> Treatment {
    let buffered: Int32 = flags & ~Architecture.directFlag
    let arguments: [Int: Int] = place.map { buffered == flags ? [:] : [$0: Int(buffered)] } ?? [:]
    guard flags & Linux.temporaryFile == 0 else {
      return kernel.refuse("O_TMPFILE", with: EOPNOTSUPP)
    }
    let layer: LayerCalls = LayerCalls(call)
    guard flags & (O_CREAT | O_TRUNC) != 0,
      let path = kernel.view.direct(argument, follows: true, in: call)
    else { return layer.open(argument, flags: flags, arguments: arguments) }
    if let existing = kernel.view.open(path) {
      guard let file = host.disk[existing.status] else {
        return layer.open(argument, flags: flags, arguments: arguments)
      }
      guard flags & (O_TRUNC | FileView.pathOnly) == O_TRUNC, file.size > 0 else {
        return arguments.isEmpty ? .execute : .rewrite(arguments: arguments)
      }
      return .recording(
        host.disk.beginResize(of: file, to: 0, through: existing) ?? .nothing, arguments: arguments)
    }
    guard flags & O_CREAT != 0 else { return .execute }
    guard kernel.view.name(of: path) == nil || host.disk.hasRoomForName() else {
      return .failure(ENOSPC)
    }
    // A link may lead from outside of the disk to a new name on it.
    return .rewrite(arguments: arguments) { number in
      guard let name = kernel.view.name(ofDescriptor: number, in: thread.identifier) else {
        return layer.noting(number, ofOpening: argument, flags: flags)
      }
      host.disk.noteMade(name)
      return number
    }
  }

  /// A directory, a hard link, a symbolic link or a named pipe.
  func make(_ path: PathArgument) -> Treatment {
    guard let name = name(of: path) else { return LayerCalls(call).change(path) }
    guard host.disk.has(name) || host.disk.hasRoomForName() else { return .failure(ENOSPC) }
    return .rewrite { result in
      if result == 0 { host.disk.noteMade(name) }
      return result
    }
  }

  func remove(_ path: PathArgument) -> Treatment {
    guard let name = name(of: path) else { return LayerCalls(call).change(path) }
    return .recording(host.disk.beginRemoval(of: name))
  }

  func rename(_ source: PathArgument, to target: PathArgument, flags: Int32 = 0) -> Treatment {
    guard [0, Linux.noReplace, Linux.exchange].contains(flags) else { return .failure(EINVAL) }
    guard let old = name(of: source), let new = name(of: target), old != new else {
      return LayerCalls(call).rename(source, to: target)
    }
    guard flags != Linux.exchange else {
      return .rewrite { result in
        if result == 0 { host.disk.noteExchanged(old, with: new) }
        return result
      }
    }
    return .recording(host.disk.beginRename(of: old, to: new))
  }

  /// What the disk calls a path; nil for one outside of it.
  private func name(of path: PathArgument) -> String? {
    kernel.view.direct(path, follows: false, in: call).flatMap(kernel.view.name)
  }
}
#endif
