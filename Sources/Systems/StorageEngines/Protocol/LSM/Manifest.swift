import Determinism
import ProtocolKit

/// The log of edits to the set of tables; the file `CURRENT` says which manifest counts.
///
/// Every process starts a manifest of its own, and so does one that finds its manifest too long.
struct Manifest: Sendable {
  private static let pointerName: String = "CURRENT"

  private var file: LogFile?
  private var isNew: Bool = false
  private var pointer: FileReplacement?

  var number: Int { file?.number ?? 0 }

  static func recover(
    _ configuration: StorageConfiguration, _ io: inout StorageIO
  ) throws(StorageFailure) -> TableSet {
    guard var current = try FileReplacement.read(pointerName, &io) else {
      return TableSet(levelCount: configuration.levelCount)
    }
    let number = try current.count()
    io.note(
      "reads \(Subject.file(FileKind.manifest.name(number))), named in \(Subject.file(pointerName))"
    )
    let edits = try LogFile.recover(.manifest, number: number, after: 0, with: configuration, &io)
      .bodies
    return try TableSet(levelCount: configuration.levelCount, edits: edits, &io)
  }

  /// Whether the next edit has to start another file.
  func isFull(at limit: Int) -> Bool { file.map { $0.size >= limit } ?? true }

  /// Begins to record a new set of tables, in a successor if one is named; `synced` tells the end.
  mutating func commit(
    _ next: TableSet, after old: TableSet, successor: Int?, _ io: inout StorageIO
  ) throws(StorageFailure) {
    isNew = successor != nil
    if let successor {
      file = LogFile(creating: .manifest, number: successor, after: 0, verifiesTail: true, &io)
    }
    try file?.append(next.edit(since: isNew ? TableSet(levelCount: 0) : old), &io)
    file?.requestSync()
    try file?.advance(&io)
  }

  mutating func synced(
    _ sync: FileSync, defects: StorageDefects, _ io: inout StorageIO
  ) throws(StorageFailure) -> Bool {
    if let isDone = try pointer?.synced(sync, defects: defects, &io) {
      if isDone { pointer = nil }
      return isDone
    }
    file?.synced(sync)
    try file?.advance(&io)
    guard file?.isSettled == true else { return false }
    guard isNew else { return true }
    var content: [UInt8] = []
    content.append(count: number)
    pointer = try FileReplacement(Self.pointerName, with: content, &io)
    return false
  }
}
