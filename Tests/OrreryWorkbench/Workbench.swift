package import Foundation
import OrreryPlatform
import Testing

/// A folder with copies of the scenarios and of a golden run, in which the built program runs as users
/// run it: with its output going to files, and no terminal anywhere.
package final class Workbench {
  /// What a command left behind.
  package struct Result {
    package let code: Int32
    package let output: String
    package let errors: String

    package var lines: [Substring] { output.split(separator: "\n") }

    /// The only JSON document, or one record, of the output.
    package func record(_ line: Substring? = nil) throws -> [String: Any] {
      let text = try #require(line ?? lines.first)
      return try #require(
        try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
    }
  }

  package static let trace = "traces/raft-steady-0x1.trace"
  package static let repository = URL(fileURLWithPath: #filePath)
    .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
  /// The program under test: the debug build beside the test bundle, unless `ORRERY_PROGRAM` names another.
  package static let program =
    ProcessInfo.processInfo.environment["ORRERY_PROGRAM"].map { URL(fileURLWithPath: $0) }
    ?? debugProgram
  package static let debugProgram = URL(fileURLWithPath: OwnProcess.executable)
    .resolvingSymlinksInPath()
    .deletingLastPathComponent().appending(path: "orrery")

  package let folder: URL
  private var commands = 0

  /// Makes the folder; a test that names no bundled scenario saves the copies.
  package init(withScenarios: Bool = true) throws {
    let manager = FileManager.default
    folder = manager.temporaryDirectory.appending(path: "orrery-\(UUID().uuidString)")
    try manager.createDirectory(at: folder, withIntermediateDirectories: true)
    guard withScenarios else { return }
    try manager.createDirectory(
      at: folder.appending(path: "traces"), withIntermediateDirectories: true)
    for name in ["Scenarios", Self.trace] {
      try manager.copyItem(
        at: Self.repository.appending(path: name), to: folder.appending(path: name))
    }
  }

  deinit { try? FileManager.default.removeItem(at: folder) }

  package func read(_ path: String) throws -> String {
    try String(contentsOf: folder.appending(path: path), encoding: .utf8)
  }

  package func write(_ text: String, to path: String) throws {
    try Data(text.utf8).write(to: folder.appending(path: path))
  }

  /// Replaces a text in a file, which must contain it.
  package func edit(_ path: String, _ old: String, _ new: String) throws {
    let text = try read(path)
    try #require(text.contains(old))
    try write(text.replacing(old, with: new, maxReplacements: 1), to: path)
  }

  /// Runs a command line to its end; what is said to be JSON has to be as the schema says.
  package func orrery(_ line: String, input: String = "", by program: URL = program) throws
    -> Result
  {
    let result = try start(line, input: input, by: program).result()
    if line.hasSuffix(" --json") || line.contains(" --json ") {
      try JSONSchema.expectValid(result.lines, from: line)
    }
    return result
  }

  /// Runs a shell command for at most two minutes, without the signal mask of the test's thread.
  package func shell(_ command: String) throws -> Result {
    try start(
      "--default-signal timeout -s KILL 120 sh -c", by: URL(fileURLWithPath: "/usr/bin/env"),
      followedBy: [command]
    ).result()
  }

  /// Starts a command line.
  package func start(
    _ line: String, input: String = "", by program: URL = program,
    environment: [String: String] = [:], followedBy words: [String] = []
  ) throws -> RunningCommand {
    commands += 1
    let names = ["in", "out", "err"].map { "command-\(commands).\($0)" }
    try write(input, to: names[0])
    for name in names.dropFirst() { try write("", to: name) }
    let process = Process()
    process.executableURL = program
    process.arguments = line.split(separator: " ").map(String.init) + words
    // A scratch `XDG_CACHE_HOME` would also take Go's cache away.
    process.environment = ProcessInfo.processInfo.environment
      .merging(["ORRERY_CACHE_MIB": "0"]) { $1 }.merging(environment) { $1 }
    process.currentDirectoryURL = folder
    process.standardInput = try FileHandle(forReadingFrom: folder.appending(path: names[0]))
    process.standardOutput = try FileHandle(forWritingTo: folder.appending(path: names[1]))
    process.standardError = try FileHandle(forWritingTo: folder.appending(path: names[2]))
    try process.run()
    return RunningCommand(process: process, workbench: self, output: names[1], errors: names[2])
  }
}

/// A command line that may not have ended yet.
package struct RunningCommand {
  package let process: Process
  package let workbench: Workbench
  package let output: String
  package let errors: String

  /// Waits for the end.
  package func result() throws -> Workbench.Result {
    process.waitUntilExit()
    let isSignal = process.terminationReason == .uncaughtSignal
    return Workbench.Result(
      code: process.terminationStatus + (isSignal ? 128 : 0),
      output: try workbench.read(output), errors: try workbench.read(errors))
  }

  /// Waits until stderr has a text.
  package func waitForErrors(containing text: String) throws {
    try wait { try workbench.read(errors).contains(text) }
  }

  /// Waits for the child processes of the command and returns their numbers.
  package func waitForChildren(_ count: Int) throws -> [pid_t] {
    try wait { children.count >= count }
    return children
  }

  private var children: [pid_t] {
    let number = process.processIdentifier
    let text = try? String(
      contentsOfFile: "/proc/\(number)/task/\(number)/children", encoding: .utf8)
    return (text ?? "").split(separator: " ").compactMap { pid_t($0) }
  }

  /// Polls until a condition holds; fails the test if it never does.
  package func wait(until condition: () throws -> Bool) throws {
    let deadline = Date(timeIntervalSinceNow: 120)
    while try !condition() {
      try #require(Date() < deadline)
      usleep(2_000)
    }
  }
}
