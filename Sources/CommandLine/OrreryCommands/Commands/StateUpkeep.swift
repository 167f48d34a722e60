import OrreryLinux
import OrreryPlatform
import Synchronization

/// Keeps the state folder out of Git, and keeps it from growing without a bound.
///
/// Only what a seed or a command can make again is pruned, and only entries with names of the form that Orrery gives
/// them. Capsules, the index of findings and Maelstrom's histories stay.
enum StateUpkeep {
  /// A folder of the state whose old entries are removed.
  private struct Shelf {
    let folder: String
    let mostEntries: Int
    let isOwn: (String) -> Bool
  }

  /// How many runs of earlier commands keep their files.
  private static let mostRuns: Int = 20
  /// Replay commands name the scenarios, which are small.
  private static let mostScenarios: Int = 200
  /// How much the entries of earlier commands may take in each folder.
  private static let mostBytes: Int = 512 << 20
  /// The seconds by which the time of a file may lag, since Linux takes it from a coarse clock.
  private static let clockTick: TimeInterval = 0.01

  private static var shelves: [Shelf] {
    [
      Shelf(folder: "runs", mostEntries: mostRuns) { $0.contains(/@0x[0-9a-f]+(-interrupted)?$/) },
      Shelf(folder: "test", mostEntries: mostScenarios) { $0.contains(/-[0-9a-f]{8}\.json5$/) },
    ]
  }

  private static let isUsed: Atomic<Bool> = Atomic(false)

  /// Call it before the folders above a file are made; if the file belongs to the state, it makes that folder.
  ///
  /// A `.gitignore` that the user has edited stays, and none is put among other files of the user's.
  static func prepare(toWrite path: String) {
    let state: StateFolder = StateFolder.current
    guard MachineLinks.resolved(MachinePath.absolute(path)).hasPrefix(state.real + "/") else {
      return
    }
    isUsed.store(true, ordering: .relaxed)
    let ignore: String = state.real + "/.gitignore"
    // A full disk leaves the file empty.
    let isDue: Bool =
      FileTree.status(of: ignore).map { $0.st_size == 0 }
      ?? (state.isUsual || FileTree.names(in: state.real).isEmpty)
    guard isDue else { return }
    try? FileManager.default.createDirectory(atPath: state.real, withIntermediateDirectories: true)
    try? Data("*\n".utf8).write(to: URL(filePath: ignore))
  }

  /// Removes the oldest entries, if this process has added to the state; those written since `began` all stay.
  static func prune(sparingSince began: Date) {
    guard isUsed.load(ordering: .relaxed) else { return }
    for shelf in shelves {
      let folder: String = StateFolder.path(of: shelf.folder)
      let older: [(path: String, time: TimeInterval)] =
        FileTree.names(in: folder).filter(shelf.isOwn).map { name in
          let time: timespec = FileTree.modificationTime(of: "\(folder)/\(name)") ?? timespec()
          return ("\(folder)/\(name)", TimeInterval(time.tv_sec) + TimeInterval(time.tv_nsec) / 1e9)
        }.filter { $0.time < began.timeIntervalSince1970 - clockTick }
      var bytes: Int = 0
      for (rank, entry) in older.sorted(by: { $0.time > $1.time }).enumerated() {
        if rank < shelf.mostEntries, bytes <= mostBytes { bytes += size(of: entry.path) }
        if rank >= shelf.mostEntries || bytes > mostBytes { FileTree.remove(entry.path) }
      }
    }
  }

  /// The bytes that the files in a folder take on the disk.
  private static func size(of folder: String) -> Int {
    let blockSize: Int = 512
    return FileTree.entries(of: folder).reduce(0) { $0 + Int($1.status.st_blocks) * blockSize }
  }
}
