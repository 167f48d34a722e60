import Determinism
import ProtocolKit

/// What the file `control` says: where redo starts, and the LSN that every page has at least.
struct ControlFile: Sendable {
  static let name: String = "control"

  /// The last batch that the data file is certain to have.
  var redo: UInt64 = 0
  /// The WAL segment that begins behind it.
  var logNumber: Int = 0
  var versions: [UInt64] = [0]

  var bytes: [UInt8] {
    var bytes: [UInt8] = []
    for number in [redo, UInt64(logNumber)] + versions { bytes.append(number: number) }
    return bytes
  }

  static func read(_ io: inout StorageIO) throws(StorageFailure) -> ControlFile {
    guard var cursor = try FileReplacement.read(name, &io) else { return ControlFile() }
    var control = ControlFile(
      redo: try cursor.number(), logNumber: try cursor.count(), versions: [])
    while !cursor.isAtEnd { control.versions.append(try cursor.number()) }
    return control
  }
}

/// One checkpoint: it brings the pages that were dirty at its start to the disk, while writes go on.
struct Checkpoint: Sendable {
  enum Stage: String, Sendable {
    case awaitingLog = "waits for the log"
    case doublewrite = "syncs the doublewrite file"
    case data = "syncs the data file"
    case control = "replaces the control file"
  }

  let control: ControlFile
  private let pages: [(number: Int, page: Page)]
  private(set) var stage: Stage = .awaitingLog
  private var awaited: [FileSync] = []
  private var replacement: FileReplacement?

  init(of pool: BufferPool, redo: UInt64, logNumber: Int) {
    control = ControlFile(redo: redo, logNumber: logNumber, versions: pool.versions)
    pages = pool.dirtyPages
  }

  /// Takes the next step if its time has come; true when the checkpoint is durable.
  mutating func advance(
    after sync: FileSync?, durable: UInt64, pool: inout BufferPool,
    with configuration: StorageConfiguration, _ io: inout StorageIO
  ) throws(StorageFailure) -> Bool {
    awaited.removeAll { $0 == sync }
    guard awaited.isEmpty, control.redo <= durable else { return false }
    switch stage {
    case .awaitingLog where configuration.hasDoublewrite && !pages.isEmpty:
      try writeCopies(pageSize: configuration.pageSize, &io)
    case .awaitingLog, .doublewrite:
      try writeInPlace(&pool, defects: configuration.defects, &io)
    case .data:
      replacement = try FileReplacement(ControlFile.name, with: control.bytes, &io)
      stage = .control
    case .control:
      guard let sync else { return false }
      return try replacement?.synced(sync, defects: configuration.defects, &io) ?? false
    }
    return false
  }

  /// The copies of a page in all doublewrite files that are whole.
  static func copies(of number: Int, pageSize: Int, _ io: inout StorageIO) -> [Page] {
    io.numbers(of: .doublewrite).flatMap { file -> [Page] in
      guard let bytes = try? io.read(FileKind.doublewrite.name(file)) else { return [] }
      // The checksum covers the number of a page, so only its own copies are valid.
      return (0..<bytes.count / pageSize).compactMap {
        Page(Array(bytes[$0 * pageSize..<($0 + 1) * pageSize]), as: number, pageSize: pageSize)
      }
    }
  }

  /// Each checkpoint has a file of its own: an earlier one may still hold the only whole copy.
  private mutating func writeCopies(pageSize: Int, _ io: inout StorageIO) throws(StorageFailure) {
    let name = FileKind.doublewrite.name(control.logNumber)
    try io.create(name, with: pages.flatMap { $0.page.bytes(as: $0.number, pageSize: pageSize) })
    (stage, awaited) = (.doublewrite, [try io.sync(name), io.files.syncDirectory()])
  }

  private mutating func writeInPlace(
    _ pool: inout BufferPool, defects: StorageDefects, _ io: inout StorageIO
  ) throws(StorageFailure) {
    for (number, page) in pages { try pool.write(page, as: number, &io) }
    io.mark("checkpoint-pages-written")
    (stage, awaited) = (.data, [io.files.syncDirectory()])
    let (redo, file) = (Subject.batch(control.redo), Subject.file(BufferPool.fileName))
    if !defects.contains(.checkpointNotSynced) { awaited.append(try io.sync(BufferPool.fileName)) }
    io.note(
      """
      writes \(pages.count, of: "dirty page") to \(file) for a checkpoint at batch \(redo), and waits \
      for \(awaited.count, of: "fsync")
      """)
  }
}
