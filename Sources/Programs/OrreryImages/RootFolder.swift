#if os(Linux)
import OrreryLinux
package import OrreryPlatform

/// A folder in which paths and symbolic links resolve as if it were the root, so that none leads out of it.
package struct RootFolder {
  /// Without links.
  package let path: String
  private let root: Descriptor?

  package init(_ folder: String) {
    path = MachineLinks.resolved(MachinePath.absolute(folder))
    root = Descriptor.open(path, flags: Linux.pathOnly)
  }

  /// A path inside with its links resolved, which is empty for the root; nil if nothing is there.
  package func existing(_ inner: String) -> String? {
    open(inner)?.path.map {
      String(decoding: $0.utf8.dropFirst(path.utf8.count), as: UTF8.self)
    }
  }

  /// Resolves the links in the part of an absolute path that exists, and keeps the rest.
  package func resolved(_ inner: String) -> String {
    if let found = existing(inner) { return found }
    let folder: String = FileTree.folder(of: inner)
    let name: String = String(decoding: inner.utf8.dropFirst(folder.utf8.count), as: UTF8.self)
    return (folder.isEmpty ? "" : resolved(folder)) + name
  }

  package func status(of inner: String) -> stat? { open(inner)?.status }

  /// A regular file, for reading.
  func file(_ inner: String) -> Descriptor? {
    guard status(of: inner)?.isRegular == true, let found = existing(inner) else { return nil }
    return Descriptor.open(path + found, flags: O_RDONLY)
  }

  package func names(in inner: String) -> [String] {
    existing(inner).map { FileTree.names(in: path + $0) } ?? []
  }

  package func lines(of inner: String) -> [Substring] {
    existing(inner).map { FileTree.lines(of: path + $0) } ?? []
  }

  private func open(_ inner: String) -> Descriptor? {
    guard let number = root?.openAsRoot("/" + inner, resolving: 0), number >= 0 else { return nil }
    return Descriptor(owning: Int32(number))
  }
}
#endif
