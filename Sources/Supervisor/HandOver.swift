import OrreryPlatform
import Synchronization

/// Lets a supervised program go, stopped, so that a debugger can attach to it.
///
/// A seccomp filter cannot be removed, and fails every call that it traps once the tracer is gone. So programs
/// that may be let go start without one, and stop at every call instead; their runs are the same.
package enum HandOver {
  /// A program that is no longer supervised.
  package struct Released: Sendable {
    /// The process for a debugger.
    package let process: Int32
    let outputs: [Descriptor]

    /// What it has written to stdout or stderr, after a short wait; nil once it has ended.
    package func output() -> [UInt8]? {
      var requests: [pollfd] = outputs.map {
        pollfd(fd: $0.number, events: Int16(POLLIN), revents: 0)
      }
      _ = poll(&requests, nfds_t(requests.count), 200)
      var bytes: [UInt8] = Array(repeating: 0, count: 65_536)
      let ready: [pollfd] = requests.filter { $0.revents != 0 }
      for request in ready {
        let count: Int = read(request.fd, &bytes, bytes.count)
        if count > 0 { return Array(bytes[..<count]) }
      }
      return ready.count == outputs.count ? nil : []
    }
  }

  enum Stage {
    case unwanted, prepared, due
    case done(Released)
  }

  static let stage: Mutex<Stage> = Mutex(.unwanted)

  static var isPrepared: Bool { stage.withLock { if case .unwanted = $0 { false } else { true } } }
  static var isDue: Bool { stage.withLock { if case .due = $0 { true } else { false } } }

  /// Makes the programs that start from now on fit for it.
  package static func prepare() { stage.withLock { $0 = .prepared } }

  /// Lets go the first program that some work would run, with its input unread; nil if it runs none.
  ///
  /// The program is killed when its world ends.
  package static func release(during work: () -> Void) -> Released? {
    stage.withLock { $0 = .due }
    work()
    return stage.withLock { stage in
      defer { stage = .unwanted }
      return if case .done(let released) = stage { released } else { nil }
    }
  }
}
