import Determinism
import ProtocolKit

/// The pages in memory, over the data file.
///
/// It knows the LSN of every page, so a stale page with a valid checksum, which a lost write leaves,
/// is detected. Checkpoints persist those LSNs.
struct BufferPool: Sendable {
  static let fileName: String = "data"

  private struct Frame: Sendable {
    var page: Page = Page()
    /// The LSN of the version in the data file, as far as this process has seen to it.
    var written: UInt64 = 0
    var lastUse: Int = 0
  }

  private let configuration: StorageConfiguration
  private var frames: SortedMap<Int, Frame> = SortedMap()
  private var clock: Int = 0
  /// The LSN of each page; zero for the root of an empty tree, which is in no file.
  private(set) var versions: [UInt64]

  init(versions: [UInt64], with configuration: StorageConfiguration) {
    (self.versions, self.configuration) = (versions, configuration)
  }

  var count: Int { frames.count }

  var dirtyPages: [(number: Int, page: Page)] {
    frames.filter { $0.value.written < $0.value.page.lsn }.map { ($0.key, $0.value.page) }
  }

  /// Takes a cached page out until `update`, so that a change does not copy its entries.
  mutating func take(_ number: Int) -> Page? {
    guard frames.contains(key: number) else { return nil }
    var page: Page = Page()
    swap(&page, &frames[existing: number].page)
    return page
  }

  mutating func page(_ number: Int, _ io: inout StorageIO) throws(StorageFailure) -> Page {
    clock += 1
    if let page = frames[number]?.page {
      frames[number, default: Frame()].lastUse = clock
      return page
    }
    let (page, expected) = (try read(number, &io), versions[number])
    if page.lsn != expected {
      io.note(
        "reads page \(Subject.page(number)) of \(Subject.file(Self.fileName)) with LSN \(page.lsn), "
          + Sentence(
            "and expects LSN \(expected)",
            about: [.batch(expected)] + (page.isLeaf ? page.entries.map { .key($0.key) } : [])))
      guard page.lsn < expected, configuration.defects.contains(.acceptsStalePage) else {
        throw Self.failure(
          "page \(number) has LSN \(page.lsn) instead of \(expected)",
          about: [.page(number), .batch(page.lsn)])
      }
    }
    frames[number] = Frame(page: page, written: page.lsn, lastUse: clock)
    return page
  }

  /// Reads a page from the data file and verifies its checksum.
  func read(_ number: Int, _ io: inout StorageIO) throws(StorageFailure) -> Page {
    guard number < versions.count else { throw Self.failure("page \(number) does not exist") }
    guard versions[number] > 0 else { return Page() }
    let size = configuration.pageSize
    let bytes = try io.read(Self.fileName, at: number * size, count: size)
    guard let page = Page(bytes, as: number, pageSize: size) else {
      throw Self.failure("checksum mismatch in page \(number)", about: [.page(number)])
    }
    return page
  }

  /// Puts the next version of a page into the pool; a number behind the last adds a page.
  mutating func update(_ number: Int, to page: Page) {
    clock += 1
    while versions.count <= number { versions.append(0) }
    versions[number] = page.lsn
    frames[number] = Frame(page: page, written: frames[number]?.written ?? 0, lastUse: clock)
  }

  /// Writes a version of a page in place, unless eviction has written a later one.
  mutating func write(_ page: Page, as number: Int, _ io: inout StorageIO) throws(StorageFailure) {
    guard let written = frames[number]?.written, written < page.lsn else { return }
    let size = configuration.pageSize
    try io.write(page.bytes(as: number, pageSize: size), to: Self.fileName, at: number * size)
    frames[number, default: Frame()].written = page.lsn
  }

  /// Evicts the least recently used pages; the pool stays too large while none may be written.
  ///
  /// A dirty page waits for its log records, and with a doublewrite file for a checkpoint.
  mutating func evict(durable: UInt64, _ io: inout StorageIO) throws(StorageFailure) {
    while frames.count > configuration.bufferCount {
      let limit = configuration.defects.contains(.pageBeforeLog) ? .max : durable
      var victim: (place: Int, lastUse: Int)?
      for (place, frame) in frames.values.enumerated() where frame.lastUse < victim?.lastUse ?? .max
      {
        let mayWrite = frame.page.lsn <= limit && !configuration.hasDoublewrite
        if mayWrite || frame.written == frame.page.lsn { victim = (place, frame.lastUse) }
      }
      guard let place = victim?.place else { return }
      let (number, frame) = (frames.keys[place], frames.values[place])
      if frame.written < frame.page.lsn {
        io.mark("dirty-page-evicted")
        io.note(
          """
          evicts the dirty page \(Subject.page(number)) with LSN \(Subject.batch(frame.page.lsn)); the log \
          is durable up to \(durable)\(about: Subject.file(Self.fileName))
          """)
        try write(frame.page, as: number, &io)
      }
      frames[number] = nil
    }
  }

  static func failure(_ reason: String, about subjects: [Subject] = []) -> StorageFailure {
    StorageFailure(file: fileName, reason: reason, subjects: subjects)
  }
}
