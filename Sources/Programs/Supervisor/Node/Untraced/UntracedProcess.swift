#if os(Linux)
import CSupervisor
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// An untraced program in a namespace of process IDs, in which nothing that it starts can outlive it.
final class UntracedProcess: UntracedProgram {
  /// The memory is measured so often, which reads a file for each process.
  private static let memoryInterval: Duration = .milliseconds(100)
  private static let chunkBytes: Int = 1 << 16
  /// The state of a listening socket in `/proc/net/tcp`.
  private static let listening: [UInt8] = Array("0A".utf8)

  private(set) var output: [UInt8] = []
  private(set) var end: ProgramFailure?
  private(set) var firstLack: (kind: SandboxLack, outputBefore: Int)?
  /// Its files must outlast the program.
  private let host: Host
  private let pipe: Descriptor
  private let report: Descriptor
  /// The real ID of the namespace's process 1; zero once that is gone.
  private var first: pid_t = 0
  private var watch: SandboxWatch?
  /// How much of the output was read before `watch` last found nothing.
  private var soundOutput: Int = 0
  private var nextMeasurement: ContinuousClock.Instant = .now

  init(_ launch: Launch, on host: Host, network: Descriptor) throws(ProgramFailure) {
    let devices: SandboxRoot = try SandboxRoot.with(mountPoints: [SandboxRoot.terminals])
    let (lines, ending) = (try Self.makeLog(on: host), try Descriptor.programPipe())
    guard let input = Descriptor.open("/dev/null", flags: O_RDONLY) else {
      throw .notStarted(call: "open", code: errno)
    }
    (self.host, pipe, report) = (host, lines.reading, ending.reading)
    let (words, environment) = (
      launch.words.map { strdup($0) }, launch.environment.map { strdup($0) }
    )
    defer {
      for text in words + environment { free(text) }
      withExtendedLifetime((input, lines, ending, network)) {}
    }
    var step: UnsafePointer<CChar>?
    let result: pid_t = host.sandbox.confining(
      host, texts: launch.words + launch.environment, untracedWith: devices
    ) {
      orrery_spawn_untraced(
        launch.program, words + [nil], environment + [nil], launch.directory,
        [input.number, lines.writing.number, lines.writing.number], $0,
        [host.sandbox.base.space.handles], network.number, ending.writing.number, &step)
    }
    if let step { throw .notStarted(call: String(cString: step), code: -result) }
    first = result
    watch = SandboxWatch(of: first, on: host.files.layer)
  }

  /// Makes the pipe for a program's output, which has a name so that a hook can open it whatever its process's stdout.
  ///
  /// Orrery's end is open for writing too, so the pipe never comes to an end while a hook may still open it.
  private static func makeLog(on host: Host) throws(ProgramFailure)
    -> (reading: Descriptor, writing: Descriptor)
  {
    let path: String = "\(host.annex)/out/\(UntracedCluster.log.fileName)"
    unlink(path)
    guard mkfifo(path, 0o600) == 0,
      let reading = Descriptor.open(path, flags: O_RDWR | O_NONBLOCK | O_NOFOLLOW),
      let writing = Descriptor.open(path, flags: O_WRONLY | O_NOFOLLOW)
    else { throw .notStarted(call: "mkfifo", code: errno) }
    return (reading, writing)
  }

  deinit { stop() }

  func poll(waiting milliseconds: Int32) {
    guard first != 0 else { return }
    var requests: [pollfd] = [report.number, pipe.number].map {
      pollfd(fd: $0, events: Int16(POLLIN), revents: 0)
    }
    _ = OrreryPlatform.poll(&requests, nfds_t(requests.count), milliseconds)
    if requests[1].revents != 0 { readChunk() }
    lookForLack()
    if requests[0].revents != 0 {
      var ending: orrery_ending = orrery_ending(step: nil, code: SIGKILL)
      _ = read(report.number, &ending, MemoryLayout<orrery_ending>.size)
      end =
        ending.step.map { .notStarted(call: String(cString: $0), code: ending.code) }
        ?? ProgramFailure(waitStatus: ending.code)
    } else if output.count > host.limits[.output] << 20 {
      end = .floodsOutput
    } else if nextMeasurement <= .now {
      if anonymousBytes > host.limits[.memory] << 20 { end = .exceedsMemory }
      nextMeasurement = .now + Self.memoryInterval
    }
    if end != nil { stop() }
  }

  func stop() {
    guard first != 0 else { return }
    lookForLack()
    kill(first, SIGKILL)
    // Linux reports the death of process 1 only after those of all others.
    while waitpid(first, nil, 0) < 0, errno == EINTR {}
    first = 0
    while readChunk() {}
  }

  private func lookForLack() {
    guard firstLack == nil else { return }
    firstLack = watch?.lack.map { ($0, soundOutput) }
    soundOutput = output.count
  }

  func seesListener(on port: UInt16) -> Bool {
    guard first != 0 else { return false }
    return ["net/tcp", "net/tcp6"].flatMap { ProcessFile($0, of: first).lines }.contains { line in
      let fields: [ArraySlice<UInt8>] = line.split(separator: UInt8(ascii: " "))
      return fields.count > 3 && Array(fields[3]) == Self.listening
        && UInt16(String(decoding: fields[1].suffix(4), as: UTF8.self), radix: 16) == port
    }
  }

  /// Returns whether there was any output.
  @discardableResult
  private func readChunk() -> Bool {
    var chunk: [UInt8] = [UInt8](repeating: 0, count: Self.chunkBytes)
    let count: Int = read(pipe.number, &chunk, chunk.count)
    output += chunk.prefix(max(0, count))
    return count > 0
  }

  /// The memory of all the program's processes that no file stands behind.
  private var anonymousBytes: Int {
    var (total, pending): (Int, [pid_t]) = (0, children(of: first))
    while let process = pending.popLast() {
      total += MemoryGauge(of: process).resident.anonymous
      pending += children(of: process)
    }
    return total
  }

  private func children(of process: pid_t) -> [pid_t] {
    FileTree.names(in: "/proc/\(process)/task")
      .flatMap {
        ProcessFile("task/\($0)/children", of: process, isOfProcess: true).bytes
          .split(separator: UInt8(ascii: " "))
      }
      .compactMap { pid_t(String(decoding: $0, as: UTF8.self)) }
  }
}
#endif
