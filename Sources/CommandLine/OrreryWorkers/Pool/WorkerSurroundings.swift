import OrreryPlatform
import Terminal

extension ProcessWorkers {
  /// The host conditions under which a worker process runs: its executable, Swift's hash seed and the layout of its
  /// heap.
  ///
  /// No simulated run's result may depend on these conditions, so the determinism check of `orrery doctor` varies them.
  package struct Surroundings: Sendable {
    /// The default way to start a worker process: from this executable, with the usual random hash seed and no extra
    /// heap allocations.
    package static let plain: Surroundings = Surroundings(name: "another process")

    /// The words by which the report of a determinism check describes this way of starting a worker process, such as
    /// "another process".
    package let name: String
    /// The path of the executable to start; nil for the executable of this process.
    package let program: String?
    /// Whether the worker process starts with `SWIFT_DETERMINISTIC_HASHING=1`, which fixes Swift's normally random hash
    /// seed.
    private let fixesHashSeed: Bool
    /// How many small heap blocks the worker process allocates before its first simulated run, to shift later addresses
    /// and so expose results that depend on them.
    private let ballast: Int

    package init(
      name: String, program: String? = nil, fixesHashSeed: Bool = false, ballast: Int = 0
    ) {
      self.name = name
      self.program = program
      self.fixesHashSeed = fixesHashSeed
      self.ballast = ballast
    }

    /// Starts a worker process with the configured executable, hash seed and extra heap allocations, and with its
    /// stderr captured.
    func spawnWorker(arguments: [String]) throws(CommandFailure) -> ChildProcess {
      let words: [String] = arguments + (ballast > 0 ? ["--ballast", "\(ballast)"] : [])
      if fixesHashSeed { setenv("SWIFT_DETERMINISTIC_HASHING", "1", 1) }
      defer { if fixesHashSeed { unsetenv("SWIFT_DETERMINISTIC_HASHING") } }
      do throws(ProcessError) {
        guard let program else {
          return try ChildProcess.spawnSelf(words, standardError: .captured)
        }
        return try ChildProcess.spawn(program, arguments: words, standardError: .captured)
      } catch {
        throw CommandFailure(
          "\(Program.name): cannot start a worker: \(error)\n", code: .internalError)
      }
    }
  }
}
