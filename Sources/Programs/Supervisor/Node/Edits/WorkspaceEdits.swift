import OrreryLinux
import OrreryPlatform

/// Finds out whether the user has changed a file on which the runs of a campaign depend.
///
/// Each node logs what it finds at the paths that it uses. There is an edit if a file that a run has read is another
/// version by now or is newer than the campaign, or if two runs found different things under one name. So a file that
/// runs only list or `stat` can change freely, as a redirected log or an editor's swap file does.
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
  /// The beginning of a record whose end has not been read yet.
  private var unparsed: [UInt8] = []
  /// What the first run to use each path found there, as `FileSighting.kind`.
  private var kinds: [String: Int] = [:]
  /// The files that runs have read, in the order of the log.
  private var readFiles: [FileSighting] = []
  private var knownReads: Set<FileSighting> = []
  /// The edit that `check` has found; nil if it has found none.
  package private(set) var found: Edit?
  private var hasEnded: Bool = false

  /// Makes all runs log their files from now on, in this process and in those that it starts.
  ///
  /// `recentFile` is the path of a file beside the watched ones, whose time shows whether their clock is ahead.
  package init(besides recentFile: String) throws(ProgramFailure) {
    folders = try WorkingDirectories()
    let path: String = folders.directory(of: "edits") + "/sightings"
    let number: Int32 = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0o600)
    guard number >= 0 else { throw .notStarted(call: "open", code: errno) }
    log = Descriptor(owning: number)
    clockLead = max(0, (FileVersion(at: recentFile)?.time ?? 0) - began.timeIntervalSince1970)
    setenv(FileSighting.logVariable, path, 1)
  }

  /// Looks for an edit, and returns whether there has been one; if not, no run that has ended so far has seen any.
  package func check() -> Bool {
    if found == nil, !hasEnded {
      found = newSightings().lazy.compactMap(add).first ?? readFiles.lazy.compactMap(change).first
    }
    return found != nil
  }

  /// Stops the logging and the search for edits.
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

  /// Takes in a sighting, and returns the edit that it shows, if any.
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

  /// Returns the edit of a file that a run has read, if there is one.
  private func change(of file: FileSighting) -> Edit? {
    guard let now = FileVersion(at: file.path) else { return Edit(path: file.path, kind: .removed) }
    let age: TimeInterval = now.time - clockLead - began.timeIntervalSince1970
    // A time in the future is that of a wrong clock, and not of an edit.
    let isNew: Bool = age > 0 && age <= Date().timeIntervalSince(began)
    return isNew || now.text != file.version ? Edit(path: file.path, kind: .changed) : nil
  }
}
