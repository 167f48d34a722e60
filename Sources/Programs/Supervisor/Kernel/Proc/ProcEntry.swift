#if os(Linux)
import OrreryPlatform

/// A folder, file or link in a node's simulated `/proc` or `/sys`; its contents are computed only when a call asks.
enum ProcEntry {
  typealias Listing = [(name: String, entry: ProcEntry)]

  /// A folder, whose optional `find` looks one name up without the whole listing and also knows unlisted names.
  case folder(list: () -> Listing, find: ((String) -> ProcEntry?)?)
  /// A file, whose `write` returns an errno or zero, and is nil if the file is read-only.
  case file(read: () -> [UInt8], write: (([UInt8]) -> Int32)?)
  /// A relative symbolic link that stays within `/proc` or `/sys`.
  case link(String)
  /// A magic link, such as `/proc/PID/fd/3`, for which `readlink` gives `text`.
  ///
  /// It leads wherever the link at the path `real` in the real `/proc` does. `socket` is the inode number of the
  /// simulated socket behind it, if any.
  case magicLink(real: String, text: () -> String, socket: Int?)

  static func listing(_ list: @escaping () -> Listing) -> ProcEntry {
    .folder(list: list, find: nil)
  }

  static func text(_ text: @escaping @autoclosure () -> String) -> ProcEntry {
    .file(read: { Array(text().utf8) }, write: nil)
  }

  static func line(_ text: @escaping @autoclosure () -> String) -> ProcEntry {
    .text(text() + "\n")
  }

  /// Parses a table of one-line files into a folder's entries; each row has a path, a space, and the file's text.
  static func tree(_ table: String) -> Listing {
    tree(of: table.utf8.split(separator: 10).map(Array.init))
  }

  /// Builds a folder's entries from rows of a path and a text; the rows of one subfolder must be adjacent.
  private static func tree(of rows: [[UInt8]]) -> Listing {
    let (slash, space): (UInt8, UInt8) = (UInt8(ascii: "/"), UInt8(ascii: " "))
    var (found, rest): (Listing, ArraySlice<[UInt8]>) = ([], rows[...])
    while let row = rest.first {
      let end: Int = row.firstIndex { $0 == slash || $0 == space } ?? row.count - 1
      let inner: ArraySlice<[UInt8]> = rest.prefix { $0.starts(with: row[...end]) }
      let entry: ProcEntry =
        row[end] == slash
        ? .listing { tree(of: inner.map { Array($0[(end + 1)...]) }) }
        : .line(String(decoding: row[(end + 1)...], as: UTF8.self))
      found.append((String(decoding: row[..<end], as: UTF8.self), entry))
      rest = rest.dropFirst(inner.count)
    }
    return found
  }

  subscript(name: String) -> ProcEntry? {
    guard case .folder(let list, let find) = self else { return nil }
    if let find { return find(name) }
    return list().first { $0.name == name }?.entry
  }

  var isFolder: Bool { if case .folder = self { true } else { false } }

  var mode: mode_t {
    switch self {
    case .folder: S_IFDIR | 0o555
    case .file(_, let write): S_IFREG | (write == nil ? 0o444 : 0o644)
    case .link, .magicLink: S_IFLNK | 0o777
    }
  }
}

extension String {
  /// This text, padded on the left to a width.
  func padded(to width: Int, with filler: Character = " ") -> String {
    String(repeating: filler, count: Swift.max(0, width - utf8.count)) + self
  }

  /// Formats a line of `meminfo` or `smaps`: a name, and an amount in kB.
  init(amount name: String, bytes: Int) {
    self = name + ":" + " \(bytes >> 10) kB\n".padded(to: 27 - name.utf8.count)
  }
}
#endif
