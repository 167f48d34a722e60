#if os(Linux)
/// A change of the disk that has begun: what it would destroy is saved, and nothing is recorded yet.
///
/// The real file system may refuse or shorten any change, so only the result says what happened. Nothing else may
/// change the disk before `finish`.
package struct DiskChange {
  /// For a write, the part for which there is room.
  package let range: Range<Int>
  /// Records the change by the result of its system call: a count of bytes, zero, or a negated errno.
  package let finish: (_ result: Int) -> Void

  package init(range: Range<Int> = 0..<0, finish: @escaping (_ result: Int) -> Void) {
    self.range = range
    self.finish = finish
  }

  /// A change that needs no record.
  package static var nothing: DiskChange { DiskChange { _ in } }
}
#endif
