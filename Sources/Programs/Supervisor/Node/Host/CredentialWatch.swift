#if os(Linux)
import OrreryBase
import OrreryCapture
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// Learns secrets from the env and credentials files that a node's programs use, before the programs can print them.
///
/// The nodes of a run share what they learn. The rest of the run gets it with each `HostStep`, so that a run which
/// replays recorded steps learns the same at the same time.
final class CredentialWatch {
  private let secrets: Secrets
  /// The paths of the user's files that have been read; a run cannot give them other secrets.
  private var searched: Set<String> = []
  /// How many of the learned secrets `takeNew` has returned.
  private var reported: Int = 0

  init(teaching secrets: Secrets) { self.secrets = secrets }

  /// Searches a file that a program is about to open, or to give another name.
  func note(_ location: Location, in call: CallContext) {
    let host: Host = call.host
    guard let path = location.resolved, !searched.contains(path) else { return }
    // A link may have the telling name, or its target.
    let names: [String] = path == location.whole ? [path] : [location.whole, path]
    let kinds: [(kind: CredentialFile, path: String)] = names.compactMap { name in
      CredentialFile(at: name, workspace: host.layout.workspace).map { ($0, name) }
    }
    guard !kinds.isEmpty, let file = location.file, file.status.isRegular else { return }
    let isGiven: Bool =
      !file.isMadeByRun || host.originals.isUnchanged(path, at: call.thread.real(path))
    if isGiven { searched.insert(path) }
    // A file such as `token` that a server has written itself is its data, which checkers must see as it is.
    for (kind, name) in kinds
    where isGiven || kind == .variables || Self.isDotFile(name) {
      let bytes: [UInt8] =
        call.kernel.view.reading(path)?.bytes(
          at: 0, count: min(file.status.st_size, CredentialFile.mostBytes)) ?? []
      secrets.learn(kind.secrets(in: bytes, named: name.fileName))
    }
  }

  /// Returns the secrets that have been learned since the last call.
  func takeNew() -> [String] {
    let new: [String] = Array(secrets.learned.dropFirst(reported))
    reported += new.count
    return new
  }

  private static func isDotFile(_ path: String) -> Bool {
    path.fileName.hasPrefix(".")
  }
}
#endif
