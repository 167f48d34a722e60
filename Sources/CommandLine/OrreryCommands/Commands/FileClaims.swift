import Terminal
import OrreryPlatform
import Synchronization

/// What each file is to the command, so that no output replaces an input or another output.
///
/// A role completes "it is also …". One file may be used again and again in the same role.
enum FileClaims {
  private struct Claim: Equatable {
    let path: String
    let role: String
  }

  static let input = "an input of this command"
  static let output = "another output of this command"

  private static let claims = Mutex<[Claim]>([])
  private static let writtenPaths = Mutex<Set<String>>([])

  /// Notes a file that is read; one that the command wrote itself stays an output.
  static func noteReading(_ path: String, as role: String) {
    guard !writtenPaths.withLock({ $0.contains(path) }) else { return }
    claims.withLock { $0.append(Claim(path: path, role: role)) }
  }

  /// Notes that the command has replaced the content of a file.
  static func noteWritten(_ path: String) { _ = writtenPaths.withLock { $0.insert(path) } }

  /// Reserves a file for an output; refuses one that has another role, under whatever name.
  ///
  /// `location` is where the output really goes, if the system would resolve `path` otherwise.
  static func claim(_ path: String, at location: String? = nil, as role: String)
    throws(CommandFailure)
  {
    let others = claims.withLock { $0.filter { $0.role != role } }
    if let identity = identity(of: location ?? path),
      let other = others.first(where: { Self.identity(of: $0.path) == identity })
    {
      let alias = other.path == path ? "" : " (\(other.path))"
      throw CommandFailure(
        "\(Program.name): will not write \(path): it is also \(other.role)\(alias)\n"
          + "  name another file\n", code: .usage)
    }
    claims.withLock { $0.append(Claim(path: location ?? path, role: role)) }
  }

  /// Whether a file, under whatever name, has been claimed for a role.
  static func isClaimed(_ path: String, as role: String) -> Bool {
    guard let identity = identity(of: path) else { return false }
    return claims.withLock { $0 }.contains {
      $0.role == role && Self.identity(of: $0.path) == identity
    }
  }

  /// Equal for all names of a file, links included, and whether or not it exists yet; nil for a device.
  private static func identity(of path: String, links: Int = 0) -> String? {
    var status = stat()
    if stat(path, &status) == 0 {
      let kind = status.st_mode & S_IFMT
      return kind == S_IFREG || kind == S_IFDIR ? "\(status.st_dev):\(status.st_ino)" : nil
    }
    var names = path.split(separator: "/").filter { $0 != "." }
    guard let name = names.popLast(), links < 40 else { return nil }
    let folder = (path.hasPrefix("/") ? "/" : "./") + names.joined(separator: "/")
    if let target = try? FileManager.default.destinationOfSymbolicLink(atPath: path) {
      return identity(of: target.hasPrefix("/") ? target : "\(folder)/\(target)", links: links + 1)
    }
    return identity(of: folder, links: links).map { "\($0)/\(name)" }
  }
}
