#if os(Linux) && arch(x86_64)
/// A change of the disk that has begun: what it would destroy is saved, and nothing is recorded yet.
///
/// The real file system may refuse or shorten any change, so only the result says what happened. Nothing else may
/// change the disk before `finish`.
struct DiskChange {
  /// For a write, the part for which there is room.
  var range: Range<Int> = 0..<0
  /// Records the change by the result of its system call: a count of bytes, zero, or a negated errno.
  let finish: (_ result: Int) -> Void

  /// A change that needs no record.
  static var nothing: DiskChange { DiskChange { _ in } }
}
#endif
