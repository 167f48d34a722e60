import OrreryPlatform

/// A request to detach from a supervised program and leave it stopped, so that a debugger can attach to it.
///
/// A seccomp filter cannot be removed, and fails every call that it traps once the tracer is gone. So programs that may
/// be let go start without one, and stop at every call instead; their runs are the same.
package final class HandOver {
  /// A program that is no longer supervised.
  package struct Released: Sendable {
    /// The real ID of the process to which a debugger should attach.
    package let process: Int32
    let outputs: [Descriptor]

    /// Waits briefly for output on the program's stdout or stderr, and returns it; nil once the program has ended.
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

  /// Whether the next supervised program that is about to run is instead to be detached and left stopped for a
  /// debugger, without having read its pending input.
  package var isDue: Bool = false
  /// The program that has been released, if any; it is killed when the simulation ends.
  package internal(set) var released: Released?

  package init() {}
}
