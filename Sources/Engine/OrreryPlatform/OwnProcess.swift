/// What this process can learn about itself, where systems tell it in different ways.
package enum OwnProcess {
  #if canImport(Darwin)
    /// A path by which its executable can be read and started again.
    package static let executable: String = withUnsafeTemporaryAllocation(
      of: UInt8.self, capacity: 4 * Int(PATH_MAX)
    ) { buffer in
      let count = Int(proc_pidpath(getpid(), buffer.baseAddress, UInt32(buffer.count)))
      precondition(count > 0, "proc_pidpath: \(SystemMessage.text(of: errno))")
      return String(decoding: buffer[..<count], as: UTF8.self)
    }
    /// The folder whose entries are its open descriptors.
    package static let descriptorFolder: String = "/dev/fd"
    /// The program that prints the frames of a trap, below the root of a Swift toolchain.
    package static let backtracer: String = "libexec/swift/macosx/swift-backtrace"
    /// The name of the operating system.
    package static let systemName: String = "macOS"

    private static let usageSubjects: (own: Int32, children: Int32) = (RUSAGE_SELF, RUSAGE_CHILDREN)
  #else
    /// A path by which its executable can be read and started again, even if the file was replaced.
    package static let executable: String = "/proc/self/exe"
    /// The folder whose entries are its open descriptors.
    package static let descriptorFolder: String = "/proc/self/fd"
    /// The program that prints the frames of a trap, below the root of a Swift toolchain.
    package static let backtracer: String = "libexec/swift/linux/swift-backtrace-static"
    /// The name of the operating system.
    package static let systemName: String = "Linux"

    private static let usageSubjects: (own: Int32, children: Int32) = (
      RUSAGE_SELF.rawValue, RUSAGE_CHILDREN.rawValue
    )
  #endif

  /// What it has used so far.
  package static var usage: rusage { usage(of: usageSubjects.own) }

  /// What the children have used for which it has waited, with those for which they have waited.
  package static var usageOfChildren: rusage { usage(of: usageSubjects.children) }

  private static func usage(of subject: Int32) -> rusage {
    var usage = rusage()
    getrusage(subject, &usage)
    return usage
  }

  /// Lets a handler have a signal, even if the parent process has blocked it.
  ///
  /// Interrupted system calls are not restarted, so that a waiting `read` or `poll` returns at once.
  package static func handle(
    signal number: Int32, by handler: @escaping @convention(c) (Int32) -> Void
  ) {
    var action = sigaction()
    #if canImport(Darwin)
      action.__sigaction_u.__sa_handler = handler
    #else
      action.__sigaction_handler.sa_handler = handler
    #endif
    sigaction(number, &action, nil)
    var signals = sigset_t()
    sigemptyset(&signals)
    sigaddset(&signals, number)
    pthread_sigmask(SIG_UNBLOCK, &signals, nil)
  }
}

extension rusage {
  /// User and system time.
  package var processorSeconds: Double {
    let seconds: Double = Double(ru_utime.tv_sec + ru_stime.tv_sec)
    return seconds + Double(ru_utime.tv_usec + ru_stime.tv_usec) / 1e6
  }

  /// The largest resident set, which Linux counts in KiB.
  package var peakBytes: Int {
    #if canImport(Darwin)
      ru_maxrss
    #else
      ru_maxrss << 10
    #endif
  }
}
