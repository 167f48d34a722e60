import Determinism
import OrreryBase

/// A put or a delete; in memtables, SSTables and pages, an entry or a tombstone.
public struct StorageMutation: Hashable, Sendable {
  /// The key.
  public let key: UInt64
  /// The new value; nil deletes the key.
  public let value: [UInt8]?

  /// Gives a key a value.
  public static func put(_ key: UInt64, _ value: [UInt8]) -> Self { Self(key: key, value: value) }

  /// Deletes a key.
  public static func delete(_ key: UInt64) -> Self { Self(key: key, value: nil) }

  /// The number of bytes that it takes in a file.
  var size: Int {
    let length = value?.count ?? 0
    return Self.width(of: key) + Self.width(of: UInt64(length + 1)) + length
  }

  static func width(of number: UInt64) -> Int {
    max(1, (70 - number.leadingZeroBitCount) / 7)
  }
}

/// A key with its value, as a scan returns it.
public struct StorageRow: Hashable, Sendable {
  /// The key.
  public let key: UInt64
  /// Its value.
  public let value: [UInt8]
}

/// Why an engine has stopped.
public struct StorageFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// The file that is at fault.
  public let file: String
  /// What is wrong with it.
  public let reason: String
  /// The pages and batches in question, by which a story finds the events that led here.
  var subjects: [Subject] = []

  /// The failure in words.
  public var description: String { sentence.text }

  var sentence: Sentence { "\(Subject.file(file)): \(reason)" + Sentence("", about: subjects) }
}

extension [StorageMutation] {
  /// The place of the first entry whose key is not below a key; the entries are sorted.
  func lowerBound(of key: UInt64) -> Int {
    partitioningIndex { $0.key >= key }
  }

  func entry(of key: UInt64) -> StorageMutation? {
    let place = lowerBound(of: key)
    return place < count && self[place].key == key ? self[place] : nil
  }

  /// Inserts an entry, or replaces the one of its key.
  mutating func set(_ entry: StorageMutation) {
    let place = lowerBound(of: entry.key)
    if place < count, self[place].key == entry.key {
      self[place] = entry
    } else {
      insert(entry, at: place)
    }
  }

  /// Merges two sorted runs; where both have a key, this one wins.
  func merged(over older: [StorageMutation]) -> [StorageMutation] {
    guard !isEmpty else { return older }
    var all: [StorageMutation] = []
    all.reserveCapacity(count + older.count)
    var place = 0
    for entry in self {
      while place < older.count, older[place].key <= entry.key {
        if older[place].key < entry.key { all.append(older[place]) }
        place += 1
      }
      all.append(entry)
    }
    return all + older[place...]
  }
}

/// What notes and findings speak of.
extension Subject {
  static func file(_ name: String) -> Subject { Subject("file", name: name) }

  static func key(_ key: UInt64) -> Subject { Subject("key", name: key) }

  static func batch(_ sequence: UInt64) -> Subject { Subject("batch", name: sequence) }

  /// A restart that recovers the batches up to one.
  static func restart(at sequence: UInt64) -> Subject { Subject("restart", name: sequence) }

  static func page(_ number: Int) -> Subject { Subject("page", name: number) }
}
