import OrreryLinux
import OrreryPlatform

/// Finds out whether the user has changed a file on which a batch of runs depends, while the batch is under way.
///
/// Each node logs what it finds at the paths that it uses. There is an edit if a file that a run has read is another
/// version by now or is newer than the batch's start, or if two runs found different things under one name. So a file
/// that runs only list or `stat` can change freely, as a redirected log or an editor's swap file does.
package final class WorkspaceEdits {
  /// A change to one file.
  package struct Edit {
    package enum Kind: String { case changed, removed, created }

    package let path: String
    package let kind: Kind
  }

  private let folders: WorkingDirectories
  private let log: Descriptor
  private let began: Date = Date()
  /// The seconds by which the clock of the workspace's file system is ahead, as that of a file server may be.
  private let clockLead: TimeInterval
  /// The bytes of an incomplete last record in the log of the files that runs use, kept until the rest has been read.
  private var unparsed: [UInt8] = []
  /// The file type (`S_IFMT` bits) that the first run to use each path found there; zero if nothing was there.
  private var kinds: [String: Int] = [:]
  /// The user's files that runs have read, each with the version that was read, in the order in which they were logged.
  private var readFiles: [FileSighting] = []
  private var knownReads: Set<FileSighting> = []
  /// The first detected change to a file on which the runs depend; nil if none has been detected.
  package private(set) var found: Edit?
  private var hasEnded: Bool = false

  /// Starts to watch for edits: from now on, all runs in this process and in those that it starts log which of the
  /// user's files they use.
  ///
  /// `recentFile` is the path of a file beside the watched ones, whose ctime shows whether their file system's clock is
  /// ahead.
  package init(besides recentFile: String) throws(ProgramFailure) {
    folders = try WorkingDirectories()
    let path: String = folders.directory(of: "edits") + "/sightings"
    let number: Int32 = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0o600)
    guard number >= 0 else { throw .notStarted(call: "open", code: errno) }
    log = Descriptor(owning: number)
    clockLead = max(0, (FileVersion(at: recentFile)?.time ?? 0) - began.timeIntervalSince1970)
    setenv(FileSighting.logVariable, path, 1)
  }

  /// Returns whether the user has changed a file on which the runs depend; if not, no run that has ended so far has
  /// seen a change.
  package func check() -> Bool {
    if found == nil, !hasEnded {
      found = newSightings().lazy.compactMap(add).first ?? readFiles.lazy.compactMap(change).first
    }
    return found != nil
  }

  /// Stops watching for edits, so that later runs do not log which of the user's files they use.
  package func end() {
    hasEnded = true
    unsetenv(FileSighting.logVariable)
  }

  private func newSightings() -> [FileSighting] {
    let bytes: [UInt8] = unparsed + ((try? Descriptor.read(log.number)) ?? [])
    var records: [ArraySlice<UInt8>] = bytes.split(separator: 0, omittingEmptySubsequences: false)
    unparsed = Array(records.removeLast())
    return records.compactMap(FileSighting.init(record:))
  }

  /// Records what a run has found at a path, and returns an edit if an earlier run found another type of file there, or
  /// if only one of them found anything.
  private func add(_ sighting: FileSighting) -> Edit? {
    if !sighting.version.isEmpty, knownReads.insert(sighting).inserted {
      readFiles.append(sighting)
    }
    guard let old = kinds[sighting.path] else {
      kinds[sighting.path] = sighting.kind
      return nil
    }
    guard old != sighting.kind else { return nil }
    return Edit(
      path: sighting.path, kind: old == 0 ? .created : sighting.kind == 0 ? .removed : .changed)
  }

  /// Returns how a file has been changed or removed since a run read it or since the watch began; nil if it has not.
  private func change(of file: FileSighting) -> Edit? {
    guard let now = FileVersion(at: file.path) else { return Edit(path: file.path, kind: .removed) }
    let age: TimeInterval = now.time - clockLead - began.timeIntervalSince1970
    // A time in the future is that of a wrong clock, and not of an edit.
    let isNew: Bool = age > 0 && age <= Date().timeIntervalSince(began)
    return isNew || now.text != file.version ? Edit(path: file.path, kind: .changed) : nil
  }
}
