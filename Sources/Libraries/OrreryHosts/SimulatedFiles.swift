import Determinism
import OrreryConcurrency
public import OrreryInterfaces
import ProtocolKit

/// The files of a simulated host; only an fsync takes time.
public struct SimulatedFiles: HostFiles {
  private let process: HostProcess

  init(_ process: HostProcess) {
    self.process = process
  }

  /// The names of all files, sorted.
  public func names() async throws -> [String] { process.effects.files.names }

  /// The content of a file; nil if there is none of this name.
  public func read(_ name: String) async throws -> [UInt8]? {
    let exists: Bool = process.effects.files.size(of: name) != nil
    let bytes: [UInt8]? = exists ? try process.effects.files.read(name) : nil
    note(
      bytes.map { "reads \(Packet.words(for: $0)) from \(name)" } ?? "finds no file \(name)",
      about: name)
    return bytes
  }

  /// Writes at an offset, and creates the file if there is none.
  public func write(_ bytes: [UInt8], to name: String, at offset: Int) async throws {
    if process.effects.files.size(of: name) == nil { process.effects.files.create(name) }
    try process.effects.files.write(bytes, to: name, at: offset)
    note("writes \(Packet.words(for: bytes)) to \(name)", about: name)
  }

  /// Writes at the end, and creates the file if there is none.
  public func append(_ bytes: [UInt8], to name: String) async throws {
    try await write(bytes, to: name, at: process.effects.files.size(of: name) ?? 0)
  }

  /// Cuts a file to a length, or extends it with zeros.
  public func truncate(_ name: String, to size: Int) async throws {
    try process.effects.files.truncate(name, to: size)
  }

  /// Renames a file atomically, and replaces any other of the new name.
  public func rename(_ name: String, to newName: String) async throws {
    try process.effects.files.rename(name, to: newName)
    note("renames \(name) to \(newName)", about: newName)
  }

  /// Removes a file.
  public func remove(_ name: String) async throws { try process.effects.files.remove(name) }

  /// An fsync of a file's content and length; it throws a `JournalFailure` if the disk fails.
  public func sync(_ name: String) async throws {
    try await wait(for: try process.effects.files.sync(name))
    note("has fsynced \(name)", about: name)
  }

  /// An fsync of the directory.
  public func syncDirectory() async throws {
    try await wait(for: process.effects.files.syncDirectory())
  }

  private func note(_ text: @autoclosure () -> String, about name: String) {
    process.note(text(), about: Subject("file", name: "\(name) of \(process.node)"))
  }

  private func wait(for sync: FileSync) async throws {
    let wait: Wait<Void> = Wait()
    process.syncs[sync, default: []].append(wait)
    try await wait.value
  }
}
