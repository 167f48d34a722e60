import Terminal
import Foundation
import OrreryPlatform
import Reporting
import Testing

@testable import OrreryCommands

/// `orrery check` with several files: one worker judges them, and is replaced when it has to be.
///
/// The files `gate-1` and `gate-2` are FIFOs, at which a worker blocks until the test lets it go on.
@Suite struct CheckWorkerTests {
  private static let valid = "valid.edn\tcas-register\tvalid"[...]
  private static let invalid = "invalid.edn\tcas-register\tinvalid"[...]

  private let workbench: Workbench

  init() throws {
    workbench = try Workbench()
    for (name, value) in [("valid.edn", 1), ("invalid.edn", 2)] {
      let history = """
        {:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}
        {:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value \(value)}
        """
      try workbench.write(history, to: name)
    }
    try workbench.write("{:process 0", to: "broken.edn")
    for gate in ["gate-1", "gate-2"] { try #require(mkfifo(path(gate), 0o600) == 0) }
  }

  private func path(_ name: String) -> String { workbench.folder.appending(path: name).path }

  /// Waits until a worker reads a gate, and holds it there for as long as the descriptor is open.
  private func hold(
    at gate: String, in command: RunningCommand
  ) throws -> (worker: pid_t, descriptor: Int32) {
    var descriptor: Int32 = -1
    try command.wait {
      descriptor = open(path(gate), O_WRONLY | O_NONBLOCK | O_CLOEXEC)
      return descriptor >= 0
    }
    return (try command.waitForChildren(1)[0], descriptor)
  }

  /// Lets a worker read a gate as an empty history, and returns which worker did.
  private func pass(_ gate: String, in command: RunningCommand) throws -> pid_t {
    let (worker, descriptor) = try hold(at: gate, in: command)
    close(descriptor)
    return worker
  }

  @Test func `one worker judges all files, bad ones too`() throws {
    let command = try workbench.start(
      "check valid.edn gate-1 broken.edn missing.edn invalid.edn gate-2 --plain")
    #expect(try pass("gate-1", in: command) == pass("gate-2", in: command))
    let result = try command.result()
    #expect(result.code == 65)
    #expect(result.lines.filter { !$0.hasPrefix("gate") } == [Self.valid, Self.invalid])
    #expect(result.errors.contains("broken.edn:1:1: error:"))
    #expect(result.errors.contains("cannot read missing.edn"))
  }

  @Test(arguments: ["", " --json", " --explain", " --export edn", " --checker sequential"])
  func `several files print what each prints alone`(options: String) throws {
    let names = ["invalid.edn", "valid.edn"]
    let alone = try names.map { try workbench.orrery("check \($0)\(options)") }
    let together = try workbench.orrery("check \(names.joined(separator: " "))\(options)")
    #expect(!together.output.isEmpty)
    #expect(together.output == alone.map(\.output).joined())
    #expect(together.code == alone[0].code)
  }

  @Test func `a timeout ends one file, and the next has its own`() throws {
    let result = try workbench.orrery("check valid.edn gate-1 invalid.edn --for 3s --plain")
    #expect(result.lines == [Self.valid, "gate-1\thistory\tunknown", Self.invalid])
    #expect(result.code == 1)
  }

  @Test func `a worker that exceeds the memory limit is replaced`() throws {
    try workbench.write("", to: "huge.edn")
    try #require(truncate(path("huge.edn"), 1 << 30) == 0)
    let command = try workbench.start(
      "check valid.edn gate-1 huge.edn gate-2 invalid.edn --memory 128MiB")
    #expect(try pass("gate-1", in: command) != pass("gate-2", in: command))
    let result = try command.result()
    #expect(result.output.ranges(of: "128 MiB of memory were not enough").count == 1)
    #expect(result.output.contains("first impossible: process 1 read -> 2"))
    #expect(result.code == 1)
  }

  @Test func `a worker that dies costs one verdict`() throws {
    let command = try workbench.start("check valid.edn gate-1 invalid.edn --plain")
    let (worker, descriptor) = try hold(at: "gate-1", in: command)
    defer { close(descriptor) }
    kill(worker, SIGKILL)
    let result = try command.result()
    #expect(result.lines == [Self.valid, Self.invalid])
    #expect(result.errors == "orrery check: no verdict on gate-1: the worker died of signal 9\n")
    #expect(result.code == 70)
  }

  @Test(arguments: [SIGINT, SIGTERM])
  func `an interrupt keeps earlier verdicts and leaves no worker`(signal: Int32) throws {
    let command = try workbench.start("check valid.edn gate-1 invalid.edn --plain")
    let (worker, descriptor) = try hold(at: "gate-1", in: command)
    defer { close(descriptor) }
    kill(command.process.processIdentifier, signal)
    let result = try command.result()
    #expect(result.lines == [Self.valid])
    #expect(result.code == 128 + signal)
    #expect(!FileManager.default.fileExists(atPath: "/proc/\(worker)"))
  }

  @Test func `a pipe among the files is read from its first byte`() throws {
    let command = try workbench.start("check gate-1 valid.edn --plain")
    let (_, descriptor) = try hold(at: "gate-1", in: command)
    #expect(try RawOutput.write(workbench.read("invalid.edn"), to: descriptor) == .complete)
    close(descriptor)
    #expect(try command.result().lines == ["gate-1\tcas-register\tinvalid", Self.valid])
  }

  @Test func `stdin among the files does not swallow the requests`() throws {
    let result = try workbench.orrery("check - invalid.edn --plain")
    #expect(result.lines.last == Self.invalid)
  }

  @Test func `a folder is judged whatever its files are called, but for hidden ones`() throws {
    try FileManager.default.createDirectory(
      atPath: path("run/.cache"), withIntermediateDirectories: true)
    for name in ["--json", ".hidden", ".cache/a", "a\r\nb", "\u{E4} b"] {
      try workbench.write(workbench.read("valid.edn"), to: "run/\(name)")
    }
    let result = try workbench.orrery("check run --plain")
    let names = ["--json", #"a\u000d\u000ab"#, "\u{E4} b"]
    #expect(result.output == names.map { "run/\($0)\tcas-register\tvalid\n" }.joined())
  }

  @Test func `a reply is parsed as it was written, and nothing else is`() {
    for reply in [CheckReply(code: .clean, isLast: false), .init(code: .badInput, isLast: true)] {
      #expect(CheckReply(reply.line) == reply)
    }
    for line in ["", "7", "-1", "512", "valid"] { #expect(CheckReply(line) == nil) }
  }

  @Test func `the benchmark of the command is reported as the schema says`() throws {
    let command = CheckCommandBench.Result(
      name: "orrery check logs", seconds: 0.05, wall_seconds: 0.06, in_process_seconds: 0.025,
      slowdown: 2, bar: 3, meets_bar: true)
    let line = StableJSON.line(CheckBench.Report(benchmarks: [], sessions: [], command: command))
    try JSONSchema.expectValid([line[...]], from: "bench check --json")
  }
}
