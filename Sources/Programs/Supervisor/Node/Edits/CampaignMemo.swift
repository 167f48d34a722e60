import OrreryLinux
import OrreryPlatform
import Synchronization

/// Shares the results of a costly, deterministic function of the user's files among the processes of one campaign.
///
/// They lie beside the log of `WorkspaceEdits`, so they are valid for as long as the campaign goes on. Without that
/// log, each process keeps its own.
package enum CampaignMemo {
  private static let known: Mutex<[String: [String]]> = Mutex([:])

  /// The lines that some process has stored under a key, which must be fit for a file's name.
  package static func lines(for key: String) -> [String]? {
    known.withLock { known in
      if known[key] == nil, let path = path(for: key),
        let file = Descriptor.open(path, flags: O_RDONLY)
      {
        let bytes: [UInt8] = file.bytes(at: 0, count: file.status.st_size)
        known[key] = bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
      }
      return known[key]
    }
  }

  /// Stores lines, none of which is empty or has a zero byte.
  package static func store(_ lines: [String], for key: String) {
    known.withLock { $0[key] = lines }
    guard let path = path(for: key), case let draft = "\(path).\(getpid())",
      FileTree.write(lines.joined(separator: "\0"), to: draft)
    else { return }
    rename(draft, path)
  }

  private static func path(for key: String) -> String? {
    UserEnvironment.value(of: FileSighting.logVariable).map { "\($0)-\(key)" }
  }
}
