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
  enum File {
    /// They never wait.
    case plain
    case random
    /// The program's stdout (0) or stderr (1).
    case output(Int, copy: Descriptor)
    /// They may wait; our copy of the descriptor tells whether they would.
    case stream(Descriptor)
    case simulated(any SimulatedFile)

    /// What our copy of a real file is, given the inodes of stdout and stderr.
    init(_ copy: Descriptor, outputs: [ino_t]) {
      let status: stat = copy.status
      // The devices 1:8 and 1:9 are /dev/random and /dev/urandom.
      self =
        switch status.st_mode & S_IFMT {
        case S_IFREG, S_IFDIR, S_IFBLK: .plain
        case S_IFCHR: [0x108, 0x109].contains(status.st_rdev) ? .random : .plain
        case S_IFIFO:
          outputs.firstIndex(of: status.st_ino).map { .output($0, copy: copy) } ?? .stream(copy)
        default: .stream(copy)
        }
    }
  }

  /// In the order of their numbers, which is the order in which they become ready within one instant.
  var simulated: SortedMap<Int32, any SimulatedFile> = SortedMap()
  var cache: [Int32: File] = [:]

  /// The table of a child of `fork`.
  var inherited: DescriptorTable { DescriptorTable(simulated: simulated) }

  subscript(number: Int32) -> File? { cache[number] ?? simulated[number].map(File.simulated) }

  /// Drops our copy before the process closes a descriptor; it would keep a pipe open.
  mutating func close(_ number: Int32) { (cache[number], simulated[number]) = (nil, nil) }

  /// The same for the simulated files that a condition names, and for the whole cache.
  mutating func close(where isClosed: (Int32) -> Bool) {
    cache = [:]
    for number in simulated.keys where isClosed(number) { simulated[number] = nil }
  }

  mutating func duplicate(_ old: Int32, as new: Int32) {
    (cache[new], simulated[new]) = (nil, simulated[old])
  }
}
#endif
