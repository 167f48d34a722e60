import OrreryPlatform

/// Lets a supervised program go, stopped, so that a debugger can attach to it.
///
/// A seccomp filter cannot be removed, and fails every call that it traps once the tracer is gone. So programs
/// that may be let go start without one, and stop at every call instead; their runs are the same.
package final class HandOver {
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

  /// Once this is set, the next program that would run is let go, with its input unread.
  package var isDue: Bool = false
  /// That program, which is killed when its world ends.
  package internal(set) var released: Released?

  package init() {}
}
