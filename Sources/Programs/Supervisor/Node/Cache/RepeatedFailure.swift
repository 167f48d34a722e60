/// The digest with which a seed has failed twice in a row, as the `ResultCache` remembers it.
///
/// A later run with that digest is a repetition too, so it needs no rerun to show that it replays.
package struct RepeatedFailure {
  private let key: String

  /// A wrong match costs no more than the recording of one run, so the name of the run is key enough.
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
