/// A cache entry with the digest (the hash of all events) with which a seed has failed twice in a row.
///
/// A later run with that digest is a repetition too, so it needs no rerun to show that it replays.
package struct RepeatedFailure {
  private let key: String

  /// Finds the entry for a run's name, such as `scenario@seed`.
  ///
  /// The name is key enough, since a wrong match costs no more than the recording of one run.
  package init(ofRun name: String) {
    key = name
  }

  package var digest: String? {
    #if os(Linux)
    CacheEntry("failure", key: key)?.open()?.nextTexts()?.first
    #else
    nil
    #endif
  }

  package func remember(digest: String) {
    #if os(Linux)
    CacheEntry("failure", key: key)?.write { $0.append(texts: [digest]) }
    #endif
  }
}
