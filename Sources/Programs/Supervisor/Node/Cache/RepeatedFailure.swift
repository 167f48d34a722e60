/// A cache entry that remembers the hash of all events of a run that has failed identically twice in a row.
///
/// A later run of that seed with the same hash needs no rerun to show that its failure is reproducible.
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
