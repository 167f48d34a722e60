/// A moment in the course of a suite, which its runner tells while it runs; tests have the names of their results.
package enum TestBoundary: Equatable, Sendable {
  /// A test begins, and the previous one of this runner is over.
  case next(String)
  /// A test begins, while others may go on.
  case begins(String)
  /// A test waits until its turn among the parallel ones has come.
  case pauses(String)
  /// A test goes on, which means something only after a pause.
  case continues(String)
  /// A test has ended; some runners report nothing else.
  case ends(String)
  /// The fixtures of the announced test begin.
  case setsUp
  /// They are ready, and its body begins.
  case isCalled
  /// The announced test has its outcome, and its teardown follows.
  case tearsDown
  /// A test or a group of tests without a name has ended.
  case advances
  /// A test may have ended; a loop that waits for ever can write the same.
  case mayAdvance
}

/// Follows what a test program writes, and tells where its tests begin and end.
package protocol TestBoundaryReader: Sendable {
  /// Takes the bytes of the next write.
  mutating func read(_ bytes: [UInt8]) -> [TestBoundary]
}

/// All that the supervisor is told about test runners.
package final class RunnerSupport: Sendable {
  /// An argument that makes an interpreter load one of `files` before its script.
  package struct Hook: Sendable {
    /// The names of the interpreter's executable, without a version.
    package let programs: [String]
    /// The names of the scripts for which it is meant; empty for all.
    package let scripts: [String]
    /// An option of the interpreter with which alone it is meant.
    package let mode: String?
    /// The path of the file on the node.
    package let path: String
    package let argument: String

    package init(
      _ path: String, after option: String, for programs: [String], running scripts: [String] = [],
      under mode: String? = nil
    ) {
      self.mode = mode
      (self.programs, self.scripts, self.path, argument) = (programs, scripts, path, option + path)
    }
  }

  /// The first byte of a write to the file of assertions that is a hook's record about a test.
  package static let recordMark: UInt8 = 0x1e
  /// The most bytes of one write or one line that a reader needs.
  package static let longestText: Int = 1_024

  /// A reader that has read nothing.
  package let reader: any TestBoundaryReader
  /// The files that a test node gets in its suite's folder.
  package let files: [(name: String, text: String)]
  package let hooks: [Hook]

  package init(reader: any TestBoundaryReader, files: [(name: String, text: String)], hooks: [Hook])
  {
    (self.reader, self.files, self.hooks) = (reader, files, hooks)
  }
}
