// What only Linux offers: the runtime's interface for timers, and source lines for addresses.
#if os(Linux)
  @_spi(ExperimentalScheduling) import _Concurrency
  @_spi(Internal) import Runtime
  import OrreryHooks

  /// Whether the system's own clocks, sleeps and randomness are simulated.
  let simulatesSystem: Bool = orrery_is_system_simulated()

  extension SimulatedTask: SchedulingExecutor {
    /// The job of a `Task.sleep`, which does nothing but resume the sleeper.
    func enqueue<C: Clock>(
      _ job: consuming ExecutorJob, after delay: C.Duration, tolerance: C.Duration?, clock: C
    ) {
      let job: UnownedJob = UnownedJob(job)
      guard let scheduler else { return }
      guard simulatesSystem else { return orrery_escape_by_sleep(scheduler.world) }
      guard orrery_world() == scheduler.world, let delay = delay as? Duration else {
        return scheduler.recordEscape("a task slept on another thread, or on an unknown clock")
      }
      let pool: UnownedSerialExecutor = unsafeBitCast(
        OrreryExecutor(), to: UnownedSerialExecutor.self)
      let alarm: Alarm = scheduler.setAlarm(after: delay) { job.runSynchronously(on: pool) }
      alarm.isSleep = true
    }
  }

  extension CodePlace {
    /// The places of addresses at which tasks resume, where the program has debug information.
    static func lookUp(_ addresses: [UInt]) -> [UInt: CodePlace] {
      let backtrace: Backtrace = Backtrace(
        architecture: "", frames: addresses.map { RichFrame.asyncResumePoint($0) },
        images: .capture())
      var places: [UInt: CodePlace] = [:]
      for frame in backtrace.symbolicated(options: .showSourceLocations)?.frames ?? [] {
        guard let source = frame.symbol?.sourceLocation,
          let address = UInt(frame.captured.originalProgramCounter)
        else { continue }
        places[address] = CodePlace(
          path: source.path, line: source.line, symbol: frame.symbol?.name ?? "")
      }
      return places
    }
  }
#else
  let simulatesSystem: Bool = false

  extension CodePlace {
    static func lookUp(_ addresses: [UInt]) -> [UInt: CodePlace] { [:] }
  }
#endif
