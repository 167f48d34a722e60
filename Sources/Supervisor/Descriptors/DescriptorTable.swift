#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// What the file descriptors of one process stand for.
///
/// The kernel chooses all numbers. For a simulated file the program holds a placeholder, and this table is the
/// only record of it: it follows dup, close, fork and exec, and the file ends with its last reference. The
/// entries of all other files are a cache of what the kernel says.
struct DescriptorTable {
  /// How reads and writes of a descriptor are treated.
  enum File: @unchecked Sendable {
    /// They never wait.
    case plain
    case random
    /// The program's stdout (0) or stderr (1), or the assertions of a real server (2).
    case output(Int, copy: Descriptor)
    /// They may wait; our copy of the descriptor tells whether they would.
    case stream(Descriptor, isSocket: Bool)
    case simulated(any SimulatedFile)
    /// A file or directory on the disk of a real server.
    case data(DataFile, copy: Descriptor)

    /// What our copy of a real file is, given the inodes of the outputs.
    init(_ copy: Descriptor, outputs: [Inode], disk: NodeDisk?) {
      let status: stat = copy.status
      if let stream = outputs.firstIndex(of: status.inode) {
        self = .output(stream, copy: copy)
        return
      }
      // The devices 1:8 and 1:9 are /dev/random and /dev/urandom.
      self =
        switch status.st_mode & S_IFMT {
        case S_IFREG, S_IFDIR, S_IFBLK: disk?[status].map { .data($0, copy: copy) } ?? .plain
        case S_IFCHR: [0x108, 0x109].contains(status.st_rdev) ? .random : .plain
        default: .stream(copy, isSocket: status.st_mode & S_IFMT == S_IFSOCK)
        }
    }
  }

  /// In the order of their numbers, which is the order in which they become ready within one instant.
  var simulated: SortedMap<Int32, any SimulatedFile> = SortedMap()
  /// Whether a timerfd or signalfd has ever been among them; looking for those is costly.
  var hasReadableFiles: Bool = false
  var cache: SortedMap<Int32, File> = SortedMap()
  /// The entries of open directories that a real server has yet to read.
  var listings: [Int32: [[UInt8]]] = [:]
  /// The same for all processes of the program.
  var shared: SharedFiles = SharedFiles()

  /// The table of a child of `fork`.
  var inherited: DescriptorTable {
    DescriptorTable(simulated: simulated, hasReadableFiles: hasReadableFiles, shared: shared)
  }

  subscript(number: Int32) -> File? { simulated[number].map(File.simulated) ?? cache[number] }

  /// Drops our copy before the process closes a descriptor; it would keep a pipe open.
  mutating func close(_ number: Int32) {
    (cache[number], simulated[number], listings[number]) = (nil, nil, nil)
  }

  /// The same for the simulated files that a condition names, and for the whole cache.
  mutating func close(where isClosed: (Int32) -> Bool) {
    cache = SortedMap()
    for number in simulated.keys where isClosed(number) { simulated[number] = nil }
    shared.dropLostPassengers()
  }

  mutating func duplicate(_ old: Int32, as new: Int32) {
    (cache[new], simulated[new]) = (nil, simulated[old])
  }
}
#endif
