import Terminal
import OrreryPlatform
import OrreryWorkers
import Reporting

/// `orrery check` with several histories: a worker judges them in order and prints the results.
///
/// Only the end of a process stops a search that has exceeded its limit, and a trap cannot be caught.
/// So this process judges nothing itself, and replaces a worker that retires or dies.
struct CheckSupervisor {
  let context: CommandContext

  /// Returns the worst exit code of all histories, each of which is the one file of its name.
  func run(_ inputs: [CheckInputs.Input]) throws(CommandFailure) -> ExitCode {
    Interrupt.install()
    var codes: [ExitCode] = []
    var remaining = inputs[...]
    // No worker can do better where the last one could not write.
    while !remaining.isEmpty, !Interrupt.isRequested, codes.last != .outputFailure {
      codes += try runWorker(on: &remaining)
    }
    return Interrupt.exitCode ?? .worst(codes)
  }

  /// Gives histories to a new worker for as long as it lasts, and returns their exit codes.
  ///
  /// It has one at a time, so that its death is blamed on exactly that one. Returning kills it.
  private func runWorker(
    on remaining: inout ArraySlice<CheckInputs.Input>
  ) throws(CommandFailure) -> [ExitCode] {
    let worker = try startWorker()
    var codes: [ExitCode] = []
    while !Interrupt.isRequested, let input = remaining.popFirst() {
      // A worker that no longer reads has ended, which the wait for its reply finds.
      _ = worker.send(CheckRequest(path: input.name).line)
      guard let reply = reply(about: input, from: worker) else { break }
      codes.append(reply.code)
      if reply.isLast { break }
    }
    return codes
  }

  private func startWorker() throws(CommandFailure) -> ChildProcess {
    do throws(ProcessError) {
      return try ChildProcess.spawnSelfWithSocket(
        [CommandSpecification.checkWorker.name] + context.arguments.wordsInFolder)
    } catch {
      throw CommandFailure(
        "\(Program.name): cannot start a worker: \(error)\n", code: .internalError)
    }
  }

  /// Waits until the worker has finished a history or has died; nil after an interrupt.
  private func reply(about input: CheckInputs.Input, from worker: ChildProcess) -> CheckReply? {
    while !Interrupt.isRequested {
      if let line = worker.readOutput(waitingMilliseconds: 100).first {
        return CheckReply(line) ?? failure("answered \"\(line)\"", on: input)
      }
      guard worker.openDescriptors.isEmpty else { continue }
      switch worker.wait() {
      case .signal(SIGPIPE): StandardOutput.endAfterBrokenPipe()
      case .code(ExitCode.outputFailure.rawValue):
        return CheckReply(code: .outputFailure, isLast: true)
      case .signal(let signal): return failure("died of signal \(signal)", on: input)
      case .code(let code): return failure("exited with code \(code)", on: input)
      }
    }
    return nil
  }

  private func failure(_ event: String, on input: CheckInputs.Input) -> CheckReply {
    StandardError.write(
      "\(Program.name) check: no verdict on \(InertLine(input.name)): the worker \(event)\n")
    return CheckReply(code: .internalError, isLast: true)
  }
}
