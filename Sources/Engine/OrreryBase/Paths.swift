// Paths as text. Nothing here asks the file system, and `URL` does not serve, since it expands `~`.
// A slash is found as a byte, as the kernel finds it: as a character it would join an accent that follows.

private let slash: UInt8 = UInt8(ascii: "/")

extension StringProtocol {
  private var bytes: Substring.UTF8View { Substring(self).utf8 }

  /// The last component of this path, without slashes after it; empty for the root.
  package var fileName: String {
    let path: Substring.UTF8View = bytes.trimmingSuffix { $0 == slash }
    let start: String.Index = path.lastIndex(of: slash).map(path.index(after:)) ?? path.startIndex
    return String(decoding: path[start...], as: UTF8.self)
  }

  /// This path before its last slash; empty for an entry of the root, and nil if it has no slash.
  package var parentFolder: String? {
    let path: Substring.UTF8View = bytes
    return path.lastIndex(of: slash).map { String(decoding: path[..<$0], as: UTF8.self) }
  }

  /// This path up to and including its last slash; empty if it has no slash.
  package var folderPrefix: String { parentFolder.map { $0 + "/" } ?? "" }

  /// The components of this path, in which `..` has removed the one before it; it follows no links.
  package var normalizedComponents: [String] {
    bytes.split(separator: slash).reduce(into: []) { parts, name in
      let part: String = String(decoding: name, as: UTF8.self)
      if part == ".." { _ = parts.popLast() } else if part != "." { parts.append(part) }
    }
  }

  /// This path with a leading slash, and without `.`, `..` or doubled slashes.
  package var normalizedPath: String { "/" + normalizedComponents.joined(separator: "/") }
}

extension String {
  /// Whether this path is `folder` itself or lies below it.
  package func isPath(within folder: String) -> Bool {
    utf8.starts(with: folder.utf8) && (utf8.dropFirst(folder.utf8.count).first ?? slash) == slash
  }
}
