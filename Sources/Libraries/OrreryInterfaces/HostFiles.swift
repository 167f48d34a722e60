/// One directory of a host, with the crash semantics of POSIX.
///
/// A write survives a crash of the process. It is certain to survive a power loss only after `sync`, and a new,
/// renamed or removed name only after `syncDirectory`.
public protocol HostFiles: Sendable {
  /// The names of all files, sorted.
  func names() async throws -> [String]

  /// The content of a file; nil if there is none of this name.
  func read(_ name: String) async throws -> [UInt8]?

  /// Writes at an offset, and creates the file if there is none.
  func write(_ bytes: [UInt8], to name: String, at offset: Int) async throws

  /// Writes at the end, and creates the file if there is none.
  func append(_ bytes: [UInt8], to name: String) async throws

  /// Cuts a file to a length, or extends it with zeros.
  func truncate(_ name: String, to size: Int) async throws

  /// Renames a file atomically, and replaces any other of the new name.
  func rename(_ name: String, to newName: String) async throws

  /// Removes a file.
  func remove(_ name: String) async throws

  /// An fsync of a file's content and length.
  func sync(_ name: String) async throws

  /// An fsync of the directory.
  func syncDirectory() async throws
}
