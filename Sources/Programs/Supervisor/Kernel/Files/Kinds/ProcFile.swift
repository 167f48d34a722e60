#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// An open file below a node's simulated `/proc` or `/sys`.
///
/// Its text is written into a real file whenever the program reads from the start.
final class ProcFile: OpenFile {
  private let copy: Descriptor
  private let path: String

  init(_ copy: Descriptor, at path: String) {
    self.copy = copy
    self.path = path
  }

  func read(_ access: FileAccess, in call: CallContext) -> Treatment {
    let isAtStart: Bool = access.offset ?? lseek(copy.number, 0, SEEK_CUR) == 0
    return !isAtStart || refresh(in: call) ? .execute : .failure(ESRCH)
  }

  func write(_ access: FileAccess, in call: CallContext) -> Treatment {
    guard copy.flags & O_ACCMODE != O_RDONLY else { return .execute }
    return access.transfer.bytes(in: call.thread).map { store($0.bytes, in: call) }
      ?? .failure(EFAULT)
  }

  func peek(at end: CopyEnd, atMost limit: Int, in call: CallContext) -> [UInt8]? {
    end.start > 0 || refresh(in: call) ? end.peek(atMost: limit) : []
  }

  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment {
    store(bytes, in: call)
  }

  /// The entry of `/proc` or `/sys` that this file shows; nil once the process that it describes has gone.
  private func entry(in call: CallContext) -> ProcEntry? { ProcCalls(call).entry(at: path) }

  private func refresh(in call: CallContext) -> Bool {
    guard case .file(let read, _) = entry(in: call), let writable = copy.reopened() else {
      return false
    }
    ftruncate(writable.number, 0)
    writable.put(read(), at: 0)
    return true
  }

  private func store(_ bytes: [UInt8], in call: CallContext) -> Treatment {
    guard case .file(_, let write?) = entry(in: call) else { return .failure(ESRCH) }
    let error: Int32 = write(bytes)
    return error == 0 ? .answer(bytes.count) : .failure(error)
  }
}
#endif
