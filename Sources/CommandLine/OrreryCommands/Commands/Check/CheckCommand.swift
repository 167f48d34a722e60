import Checking
import Determinism
import Dispatch
import OrreryPlatform
import OrreryWorkers
import Reporting
import Terminal

/// `orrery check`: histories that were recorded elsewhere, judged.
struct CheckCommand {
  let context: CommandContext
  /// Where `orrery explain` wants a picture.
  var picture: String?

  func run() throws(CommandFailure) -> ExitCode {
    let inputs = try CheckInputs.named(context.arguments.words)
    let page = context.arguments[.output]
    try context.refuseOverwriting(inputs.flatMap(\.paths), by: [page, picture])
    guard inputs.count == 1 else {
      guard page ?? "-" == "-" else {
        throw CommandFailure(
          "\(Program.name) check: --output holds one history, but there are \(inputs.count)\n"
            + "  name one of them\n", code: .usage)
      }
      return try CheckSupervisor(context: context).run(inputs)
    }
    Interrupt.install()
    let thread = WorkThread()
    return try show(judge(inputs[0], on: thread), on: thread)
  }

  /// What is to be said about a history, from what became known within the limits.
  struct Judgement {
    let output: CheckOutput
    /// Whether the work was given up; its thread then runs on until the process ends.
    let isAbandoned: Bool
  }

  /// Reads and judges one history, and lays out the result; the timeout starts now.
  func judge(_ input: CheckInputs.Input, on thread: WorkThread) throws(CommandFailure) -> Judgement
  {
    let layout = CheckLayout(context, name: input.name, draws: picture != nil)
    let job = CheckJob(input, arguments: context.arguments, layout: layout)
    let work = WatchedWork(
      thread: thread, seconds: context.arguments[.budget].map { $0.timeInterval },
      bytes: job.memory)
    var progress = CheckProgress(context)
    let ending = work.run {
      Result { () throws(CommandFailure) in try job.run() }
    } look: { elapsed in
      progress.show(job.known, after: elapsed)
    }
    progress.clear()
    let stop: CheckLayout.Stop
    switch ending {
    case .done(.success(let output)): return Judgement(output: output, isAbandoned: false)
    case .done(.failure(let failure)): throw failure.inert(quoting: [input.name] + input.paths)
    case .timedOut: stop = .init(reason: "the time was up", lacking: .time)
    case .outOfMemory:
      stop = .init(reason: "\(job.memory >> 20) MiB of memory were not enough", lacking: .memory)
    case .interrupted: stop = .init(reason: "it was interrupted", lacking: .time)
    }
    return Judgement(output: layout.output(of: job.known, after: stop), isAbandoned: true)
  }

  /// Writes the files of a judgement and prints it, and returns its exit code.
  func show(_ judgement: Judgement, on thread: WorkThread) throws(CommandFailure) -> ExitCode {
    var text = judgement.output.text
    if !judgement.output.warning.isEmpty { StandardError.write(judgement.output.warning) }
    let files = [
      (judgement.output.page, context.arguments[.output]), (judgement.output.picture, picture),
    ]
    for case (let content?, let path?) in files {
      guard path != "-" else {
        text += content
        continue
      }
      do throws(CommandFailure) {
        try OutputFile.write(content, to: path)
      } catch {
        throw error.inert(quoting: [path])
      }
      if !context.options.wantsJSON || judgement.output.text.isEmpty {
        text += "wrote \(InertLine(path))\n"
      }
    }
    Self.print(text, on: judgement.isAbandoned ? WorkThread() : thread)
    return Interrupt.exitCode ?? judgement.output.code
  }

  /// Prints on another thread, so that a reader who stalls delays an interrupt by a second at most.
  private static func print(_ text: String, on thread: WorkThread) {
    let isDone = DispatchSemaphore(value: 0)
    thread.start {
      StandardOutput.write(text)
      isDone.signal()
    }
    var wasRequested = false
    while isDone.wait(timeout: .now() + .milliseconds(500)) == .timedOut, !wasRequested {
      wasRequested = Interrupt.isRequested
    }
  }
}

extension CommandFailure {
  /// The same failure with text that steers nothing; a line break in one of the `names` begins no line.
  func inert(quoting names: [String]) -> CommandFailure {
    let quoted = names.filter { !$0.isEmpty }.reduce(text) {
      // By bytes: a line break in a name may form one character with its neighbour.
      String(
        decoding: Array($0.utf8).replacing($1.utf8, with: PrintableText($1).description.utf8),
        as: UTF8.self)
    }
    let lines = quoted.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
    return CommandFailure(
      lines.map { InertLine(String($0)).description }.joined(separator: "\n"), code: code)
  }
}
