#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The open files of a process by their descriptors, like Linux's `files_struct`.
///
/// The real kernel chooses all descriptor numbers. The table mirrors dup, close, fork and exec, and a file is closed
/// when its last entry goes. A file with simulated state is entered when it is opened, and any other when a system call
/// first uses it.
final class DescriptorTable {
  /// The open files by ascending descriptor, which is the order in which they become ready within one instant.
  private(set) var all: SortedMap<Int32, any OpenFile> = SortedMap()
  /// Whether the table has ever held a timerfd or signalfd; if not, the costly search for those is skipped.
  private(set) var hasReadableFiles: Bool = false
  /// How many more descriptors can surely be made within the node's limit; `LimitWatch` keeps it, and makes it nil
  /// once the table has been nearly full.
  var headroom: Int? = 0
  let inFlight: FilesInFlight

  init(inFlight: FilesInFlight) {
    self.inFlight = inFlight
  }

  /// Returns a separate table with the same open files, as `fork` and `exec` make it.
  func unshared() -> DescriptorTable {
    let copy: DescriptorTable = DescriptorTable(inFlight: inFlight)
    copy.all = all
    copy.headroom = headroom
    copy.hasReadableFiles = hasReadableFiles
    return copy
  }

  /// The open file behind a descriptor.
  ///
  /// Set it to nil before the process closes the descriptor, or the supervisor's duplicate would keep a pipe open.
  subscript(number: Int32) -> (any OpenFile)? {
    get { all[number] }
    set {
      assert(newValue == nil || number >= 0, "only a descriptor that exists has a file")
      all[number] = newValue
      if newValue is TimerFile || newValue is SignalFile { hasReadableFiles = true }
    }
  }

  /// Removes the descriptors that `isClosed` selects, in ascending order.
  func close(where isClosed: (Int32) -> Bool) {
    for number in all.keys where isClosed(number) { all[number] = nil }
    inFlight.dropLostPassengers()
  }
}

extension SimulatedKernel {
  /// The open file behind a descriptor of a process; nil if there is none.
  func file(_ number: Int32, of process: TracedProcess) -> (any OpenFile)? {
    if let known = process.files[number] { return known }
    do throws(ProgramFailure) {
      process.files[number] = recognize(try process.copy(of: number))
    } catch {
      if case .notStarted(let call, let code) = error, code != EBADF, code != ESRCH {
        failure = .lostControl(call: call, code: code)
      }
    }
    return process.files[number]
  }

  /// Wraps a duplicate of a program's descriptor in the `OpenFile` for its kind of file.
  ///
  /// This is the only place that classifies real files.
  private func recognize(_ copy: Descriptor) -> any OpenFile {
    let status: stat = copy.status
    if let stream = files[status.inode]?.output { return OutputFile(copy, stream: stream) }
    switch status.st_mode & S_IFMT {
    case S_IFREG, S_IFBLK:
      if let (disk, data) = host?.journaled(status) {
        return DiskFile(copy, of: data, on: disk, isShared: host?.mount(of: disk) != nil)
      }
      guard host != nil, let path = procMount.path(behind: copy.path) else { return PlainFile() }
      return ProcFile(copy, at: path)
    case S_IFDIR: return copy.flags & Linux.pathOnly == 0 ? DirectoryFile() : PlainFile()
    case S_IFCHR: return RandomFile.devices.contains(status.st_rdev) ? RandomFile() : PlainFile()
    default: return StreamFile(copy, isSocket: status.st_mode & S_IFMT == S_IFSOCK)
    }
  }
}
#endif
