import OrreryPlatform
import Terminal

extension ProcessWorkers {
  /// The conditions under which a worker's process runs.
  ///
  /// No result may depend on these conditions, so the determinism check of `orrery doctor` varies them.
  package struct Surroundings: Sendable {
    /// Ordinary conditions: a new process of this executable, with nothing else changed.
    package static let plain: Surroundings = Surroundings(name: "another process")

    /// The words by which a report refers to these conditions.
    package let name: String
    /// The path of the executable to start; nil for the executable of this process.
    package let program: String?
    /// Whether Swift's hash seed is fixed in the process, where it is normally random.
    private let fixesHashSeed: Bool
    /// How many small blocks the process allocates before its first run, so that later addresses differ.
    private let ballast: Int

    package init(
      name: String, program: String? = nil, fixesHashSeed: Bool = false, ballast: Int = 0
    ) {
      self.name = name
      self.program = program
      self.fixesHashSeed = fixesHashSeed
      self.ballast = ballast
    }

    /// Starts a worker's process under these conditions, with its stderr captured.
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
