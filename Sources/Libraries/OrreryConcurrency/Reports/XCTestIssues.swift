#if canImport(XCTest)
  import OrreryBase

  import Testing
  import XCTest

  /// Makes a failed `XCTAssert` a failure of its run, and reports to XCTest.
  final class XCTestIssues: NSObject, XCTestObservation, @unchecked Sendable {
    private static let shared: XCTestIssues = XCTestIssues()

    /// XCTest runs one test of a process at a time.
    private var (isObserving, count): (Bool, Int) = (false, 0)

    static func observe() {
      guard !shared.isObserving else { return }
      shared.isObserving = true
      let add: () -> Void = { XCTestObservationCenter.shared.addTestObserver(shared) }
      #if canImport(Darwin)
        if !Thread.isMainThread { return DispatchQueue.main.sync(execute: add) }
      #endif
      add()
    }

    /// False if no test of XCTest is running.
    static func record(_ text: String, at location: Testing.SourceLocation) -> Bool {
      let before: Int = shared.count
      XCTFail(
        "\(location.fileName):\(location.line): \(text)", file: "explore", line: UInt(location.line)
      )
      return shared.count > before
    }

    #if canImport(Darwin)
      func testCase(_ testCase: XCTestCase, didRecord issue: XCTIssue) {
        note(issue.compactDescription)
      }
    #else
      func testCase(
        _ testCase: XCTestCase, didFailWithDescription description: String,
        inFile filePath: String?,
        atLine lineNumber: Int
      ) { note(description) }
    #endif

    private func note(_ text: String) {
      count += 1
      var failure: Failure = Failure(.expectation, text)
      failure.isLoud = true
      Scheduler.current?.fail(failure)
    }
  }
#else
  import Testing

  enum XCTestIssues {
    static func observe() {}
    static func record(_ text: String, at location: SourceLocation) -> Bool { false }
  }
#endif
