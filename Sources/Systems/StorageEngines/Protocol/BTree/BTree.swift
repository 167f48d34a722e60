import Determinism
import ProtocolKit

/// A B+ tree that is updated in place, with a redo log; its root is always page 0.
///
/// The log record of a batch has one part for each page that it changed: the changed entries, or an
/// image of the page. So a batch is atomic with all its splits, and nothing has to be undone.
struct BTree: Sendable {
  /// What a batch has done to one page.
  private struct Change {
    var entries: [StorageMutation] = []
    var needsImage: Bool = false
  }

  private static let cycle: StorageFailure = BufferPool.failure("the pages form a cycle")

  private let configuration: StorageConfiguration
  var log: WriteAheadLog
  private(set) var pool: BufferPool
  private(set) var checkpoint: Checkpoint?
  /// The last batch before the start of the latest checkpoint.
  private(set) var redo: UInt64

  /// Replays the log from the last checkpoint, and starts the next one.
  init(_ configuration: StorageConfiguration, _ io: inout StorageIO) throws(StorageFailure) {
    self.configuration = configuration
    let control = try ControlFile.read(&io)
    if control.redo > 0 {
      let file = Subject.file(ControlFile.name)
      io.note("starts redo after batch \(Subject.batch(control.redo)), the checkpoint in \(file)")
    } else if io.files.size(of: BufferPool.fileName) == nil {
      io.files.create(BufferPool.fileName)
    }
    let found = try WriteAheadLog.recover(
      from: control.logNumber, after: control.redo, with: configuration, &io)
    (log, redo) = (found.log, control.redo)
    pool = BufferPool(versions: control.versions, with: configuration)
    for (place, body) in found.bodies.enumerated() {
      try replay(body, as: control.redo + UInt64(place) + 1, &io)
    }
    try beginCheckpoint(&io)
    try advance(after: nil, &io)
  }

  mutating func get(_ key: UInt64, _ io: inout StorageIO) throws(StorageFailure) -> [UInt8]? {
    let page = try descend(to: key, &io).leaf
    try pool.evict(durable: log.durable, &io)
    return page.entries.entry(of: key)?.value
  }

  mutating func scan(
    _ range: ClosedRange<UInt64>, _ io: inout StorageIO
  ) throws(StorageFailure) -> [StorageMutation] {
    var (found, pending): ([StorageMutation], [Int]) = ([], [0])
    var visited = 0
    while let number = pending.popLast() {
      visited += 1
      guard visited <= pool.versions.count else { throw Self.cycle }
      let page = try pool.page(number, &io)
      if page.isLeaf {
        found += page.entries.filter { range.contains($0.key) }
      } else {
        let places = page.place(of: range.lowerBound)...page.place(of: range.upperBound)
        pending += places.reversed().map(page.child)
      }
      try pool.evict(durable: log.durable, &io)
    }
    return found
  }

  mutating func write(
    _ batch: [StorageMutation], sync: Bool, _ io: inout StorageIO
  ) throws(StorageFailure) {
    var changes = SortedMap<Int, Change>()
    for entry in batch {
      var path = try descend(to: entry.key, &io).path
      var entries = [entry]
      while let number = path.popLast(), !entries.isEmpty {
        entries = try apply(entries, to: number, &changes, &io)
      }
    }
    var body: [UInt8] = []
    body.reserveCapacity(256)
    for (number, change) in changes {
      body.append(count: number * 2 + (change.needsImage ? 1 : 0))
      if change.needsImage {
        try pool.page(number, &io).appendImage(to: &body)
      } else {
        body.append(entries: change.entries)
      }
    }
    try log.append(body, sync: sync, &io)
    try advance(after: nil, &io)
  }

  mutating func synced(_ sync: FileSync, _ io: inout StorageIO) throws(StorageFailure) {
    try log.synced(sync, &io)
    try advance(after: sync, &io)
  }

  /// The leaf whose range has a key, and the numbers of the pages from the root to it.
  private mutating func descend(
    to key: UInt64, _ io: inout StorageIO
  ) throws(StorageFailure) -> (leaf: Page, path: [Int]) {
    var (page, path): (Page, [Int]) = (try pool.page(0, &io), [])
    path.reserveCapacity(4)
    path.append(0)
    while !page.isLeaf {
      guard path.count < pool.versions.count else { throw Self.cycle }
      path.append(page.child(at: page.place(of: key)))
      page = try pool.page(path[path.count - 1], &io)
    }
    return (page, path)
  }

  /// Changes a page, splits it if it overflows, and returns the links that its parent has to add.
  private mutating func apply(
    _ entries: [StorageMutation], to number: Int, _ changes: inout SortedMap<Int, Change>,
    _ io: inout StorageIO
  ) throws(StorageFailure) -> [StorageMutation] {
    // The descent has just read it, and nothing is evicted within a batch.
    guard var page = pool.take(number) else { preconditionFailure("a page on the path is cached") }
    if configuration.writesFullPages, page.lsn <= redo {
      changes[number, default: Change()].needsImage = true
    }
    page.lsn = log.sequence + 1
    for entry in entries { page.apply(entry) }
    changes[number, default: Change()].entries += entries
    guard !page.fits(in: configuration.pageSize) else {
      pool.update(number, to: page)
      return []
    }
    io.mark("page-split")
    var links: [StorageMutation] = []
    for (place, part) in page.split(toFit: configuration.pageSize).enumerated() {
      let target = place == 0 && number != 0 ? number : pool.versions.count
      pool.update(target, to: part)
      changes[target, default: Change()].needsImage = true
      links.append(Page.link(from: place == 0 ? 0 : part.entries[0].key, to: target))
    }
    guard number == 0 else { return Array(links.dropFirst()) }
    pool.update(0, to: Page(lsn: page.lsn, isLeaf: false, entries: links))
    changes[0, default: Change()].needsImage = true
    return []
  }

  private mutating func advance(after sync: FileSync?, _ io: inout StorageIO) throws(StorageFailure)
  {
    let isDone = try checkpoint?.advance(
      after: sync, durable: log.durable, pool: &pool, with: configuration, &io)
    if isDone == true, let first = checkpoint.take()?.control.logNumber {
      io.mark("checkpoint-finished")
      try io.removeLogs(before: first)
      try io.remove(.doublewrite) { _ in true }
    }
    try pool.evict(durable: log.durable, &io)
    let isCrowded = configuration.hasDoublewrite && pool.count > configuration.bufferCount
    guard checkpoint == nil, isCrowded || log.segmentSize >= configuration.checkpointDistance
    else { return }
    try beginCheckpoint(&io)
    try advance(after: nil, &io)
  }

  private mutating func beginCheckpoint(_ io: inout StorageIO) throws(StorageFailure) {
    redo = log.sequence
    checkpoint = Checkpoint(of: pool, redo: redo, logNumber: try log.rotate(&io))
  }
}

/// Redo. Every page that it touches is dirty afterwards, even one that had the change already:
/// after a failed fsync the page cache may show a version that the disk lacks.
extension BTree {
  private mutating func replay(
    _ record: ByteCursor, as lsn: UInt64, _ io: inout StorageIO
  ) throws(StorageFailure) {
    var record = record
    while !record.isAtEnd {
      let header = try record.count()
      let number = header / 2
      var page: Page
      if header % 2 == 1 {
        page = try Page(image: &record, lsn: lsn)
      } else {
        let entries = try record.entries()
        page = if let page = pool.take(number) { page } else { try recoverPage(number, &io) }
        if page.lsn < lsn {
          page.lsn = lsn
          for entry in entries { page.apply(entry) }
        }
      }
      guard number <= pool.versions.count, page.fits(in: configuration.pageSize) else {
        throw BufferPool.failure("batch \(lsn) does not fit page \(number)")
      }
      pool.update(number, to: page)
    }
  }

  /// A version of a page from the checkpoint on: the data file's, or a copy if that one is torn.
  private func recoverPage(_ number: Int, _ io: inout StorageIO) throws(StorageFailure) -> Page {
    let least = number < pool.versions.count ? pool.versions[number] : 0
    let page: Page
    do {
      page = try pool.read(number, &io)
    } catch {
      let copies = Checkpoint.copies(of: number, pageSize: configuration.pageSize, &io)
      guard let copy = copies.last(where: { $0.lsn >= least }) else { throw error }
      io.mark("page-restored")
      io.note("restores page \(Subject.page(number)) from the doublewrite file")
      page = copy
    }
    guard (least...log.sequence).contains(page.lsn) else {
      throw BufferPool.failure(
        "page \(number) has LSN \(page.lsn), outside \(least) to \(log.sequence)",
        about: [.page(number), .batch(page.lsn)])
    }
    return page
  }
}
