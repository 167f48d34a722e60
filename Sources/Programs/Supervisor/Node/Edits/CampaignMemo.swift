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
        let bytes = FileManager.default.contents(atPath: path)
      {
        known[key] = bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
      }
      return known[key]
    }
  }

  /// Stores lines, none of which is empty or has a zero byte.
  package static func store(_ lines: [String], for key: String) {
    known.withLock { $0[key] = lines }
    guard let path = path(for: key) else { return }
    // Another process must never read a part of the file. If it cannot be written, that process computes it again.
    try? Data(lines.joined(separator: "\0").utf8).write(to: URL(filePath: path), options: .atomic)
  }

  private static func path(for key: String) -> String? {
    UserEnvironment.value(of: FileSighting.logVariable).map { "\($0)-\(key)" }
  }
}
