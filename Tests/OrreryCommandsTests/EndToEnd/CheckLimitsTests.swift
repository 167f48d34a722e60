import Foundation
import Testing

@testable import OrreryCommands

/// `orrery check` ends when it should, with what it knows by then.
@Suite struct CheckLimitsTests {
  private let workbench: Workbench

  init() throws {
    workbench = try Workbench()
    // Writes that overlap and a read that none of their orders explains soon.
    var events: [String] = []
    for process in 0..<40 {
      events.append("{:process \(process) :type :invoke :f :add :value \(1 << (process % 20))}")
    }
    for process in 0..<40 { events.append("{:process \(process) :type :ok :f :add}") }
    events.insert("{:process 99 :type :invoke :f :read}", at: 40)
    events.insert("{:process 99 :type :ok :f :read :value 3}", at: 41)
    events.insert("{:process 98 :type :invoke :f :read}", at: 42)
    events.insert("{:process 98 :type :ok :f :read :value 1048579}", at: 43)
    events.insert("{:process 98 :type :invoke :f :read}", at: 44)
    events.insert("{:process 98 :type :ok :f :read :value 2}", at: 45)
    try workbench.write(events.joined(separator: "\n"), to: "hard.edn")
  }

  @Test(arguments: ["linearizable", "sequential"])
  func `time is kept by every property`(checker: String) throws {
    let began = Date()
    let result = try workbench.orrery(
      "check hard.edn --model counter --checker \(checker) --for 300ms --memory 4GiB")
    #expect(result.code == 2, "\(result.output)")
    #expect(result.output.contains("the time was up while judging the history"))
    #expect(Date().timeIntervalSince(began) < 10)
  }

  @Test func `memory is kept, whatever takes it`() throws {
    let result = try workbench.orrery(
      "check hard.edn --model counter --checker sequential --memory 16MiB --for 60s",
      by: Workbench.debugProgram)
    #expect(result.code == 2, "\(result.output)")
    let words = result.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(words.contains("16 MiB of memory were not enough"), "\(result.output)")
    #expect(words.contains("or allow more memory"), "\(result.output)")
  }

  @Test func `an interrupt is answered with what is known`() throws {
    let command = try workbench.start(
      "check hard.edn --model counter --checker sequential --memory 8GiB")
    usleep(700_000)
    kill(command.process.processIdentifier, SIGINT)
    let result = try command.result()
    #expect(result.code == 130)
    #expect(result.output.contains("43 operations") || result.output.contains("unknown"))
    #expect(result.output.contains("it was interrupted"))
  }
}
