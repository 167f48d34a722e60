import Determinism
import ProtocolKit

/// What an engine may do during one call: use the files, reach marks and leave notes.
struct StorageIO {
  var files: Files
  private let isNarrated: Bool
  private var marks: [StaticString] = []
  private(set) var notes: [Sentence] = []

  /// Works on files that belong to no running node, as rules and tests do.
  init(_ files: Files, isNarrated: Bool = false) {
    (self.files, self.isNarrated) = (files, isNarrated)
  }

  /// Moves the files out of a sink for one call, so that writes do not copy them.
  @inline(__always)
  static func borrow<Value, Failure>(
    from effects: inout Effects<some WireMessage>,
    for work: (inout StorageIO) throws(Failure) -> Value
  ) throws(Failure) -> Value {
    var io: StorageIO = StorageIO(
      effects.detachFiles() ?? Files(sectorSize: effects.sectorSize), isNarrated: effects.isNarrated
    )
    let result: Result<Value, Failure> = Result { () throws(Failure) in try work(&io) }
    for mark in io.marks { effects.mark(mark) }
    for note in io.notes { effects.note(note) }
    effects.attach(io.files)
    return try result.get()
  }

  mutating func mark(_ place: StaticString) { marks.append(place) }

  @inline(__always)
  mutating func note(_ text: @autoclosure () -> Sentence) {
    if isNarrated { notes.append(text()) }
  }

  mutating func read(
    _ name: String, at offset: Int = 0, count: Int = .max
  ) throws(StorageFailure) -> [UInt8] {
    do { return try files.read(name, at: offset, count: count) } catch { throw Self.lift(error) }
  }

  mutating func write(_ bytes: [UInt8], to name: String, at offset: Int) throws(StorageFailure) {
    do { try files.write(bytes, to: name, at: offset) } catch { throw Self.lift(error) }
  }

  mutating func create(_ name: String, with bytes: [UInt8]) throws(StorageFailure) {
    files.create(name)
    try write(bytes, to: name, at: 0)
  }

  mutating func sync(_ name: String) throws(StorageFailure) -> FileSync {
    do { return try files.sync(name) } catch { throw Self.lift(error) }
  }

  mutating func rename(_ name: String, to newName: String) throws(StorageFailure) {
    do { try files.rename(name, to: newName) } catch { throw Self.lift(error) }
  }

  /// The numbers of the files of one kind, in ascending order.
  func numbers(of kind: FileKind) -> [Int] { files.names.compactMap(kind.number).sorted() }

  /// Removes the WAL segments before the one in which recovery starts from now on.
  mutating func removeLogs(before first: Int) throws(StorageFailure) {
    let old = isNarrated ? numbers(of: .log).filter { $0 < first }.map(FileKind.log.name) : []
    if !old.isEmpty {
      note("removes \(Self.list(old)); the log starts at \(Subject.file(FileKind.log.name(first)))")
    }
    try remove(.log) { $0 < first }
  }

  /// Some files as a note names them.
  static func list(_ files: [String]) -> Sentence {
    Sentence(files.isEmpty ? "nothing" : Sentence.list(files), about: files.map(Subject.file))
  }

  /// Removes the files of one kind that are obsolete.
  mutating func remove(_ kind: FileKind, where isObsolete: (Int) -> Bool) throws(StorageFailure) {
    for name in numbers(of: kind).filter(isObsolete).map(kind.name) {
      do { try files.remove(name) } catch { throw Self.lift(error) }
    }
  }

  private static func lift(_ error: FileError) -> StorageFailure {
    StorageFailure(file: error.file, reason: "the file \(error.kind.rawValue)")
  }
}

/// The numbered files; an engine draws all its numbers from one counter.
enum FileKind: String, CaseIterable {
  case log = ".log"
  case table = ".sst"
  case manifest = ".manifest"
  case doublewrite = ".dblwr"

  func name(_ number: Int) -> String { String(number) + rawValue }

  func number(in name: String) -> Int? {
    var number = 0
    for (place, byte) in name.utf8.enumerated() {
      guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) else {
        return name.utf8.dropFirst(place).elementsEqual(rawValue.utf8) ? number : nil
      }
      number = number * 10 + Int(byte - UInt8(ascii: "0"))
    }
    return nil
  }
}
