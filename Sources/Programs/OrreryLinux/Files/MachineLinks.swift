import OrreryPlatform

/// Where the symbolic links of the machine lead.
package enum MachineLinks {
  /// The most symbolic links that are followed in one path, as in Linux.
  private static let mostLinks: Int = 40

  /// An absolute path without links; what does not exist stays as it is written.
  package static func resolved(_ path: String) -> String { walk(path).end }

  /// Resolves an absolute path, and returns the symbolic links on the way and the final path.
  ///
  /// Links below `/proc` are not followed, since they mean something else to a node.
  package static func walk(_ path: String) -> (links: [String], end: String) {
    var (links, done): ([String], [Substring]) = ([], [])
    var rest: [Substring] = path.split(separator: "/").reversed()
    while let part = rest.popLast() {
      if part == ".." { _ = done.popLast() }
      guard part != ".", part != ".." else { continue }
      done.append(part)
      let here: String = "/" + done.joined(separator: "/")
      // Foundation's error for a file that is no link costs more than the call.
      var first: CChar = 0
      guard done[0] != "proc", links.count < mostLinks, readlink(here, &first, 1) > 0,
        let text = try? FileManager.default.destinationOfSymbolicLink(atPath: here)
      else { continue }
      links.append(here)
      done.removeLast(text.hasPrefix("/") ? done.count : 1)
      rest += text.split(separator: "/").reversed()
    }
    return (links, "/" + done.joined(separator: "/"))
  }
}
