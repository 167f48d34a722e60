#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Counts the occasions on which Linux would wake those who wait for a socket; each is an edge for `EPOLLET`.
package struct WakeUps {
  /// Data or a connection has arrived.
  var input: Int = 0
  /// There is room to write again.
  var output: Int = 0
  /// The state has changed, which wakes everybody.
  package var state: Int = 0

  var total: Int { input + output + state }

  /// Those that wake a waiter for some events.
  func count(for events: Int32) -> Int {
    state + (events & (PollEvents.readable | POLLPRI) == 0 ? 0 : input)
      + (events & PollEvents.writable == 0 ? 0 : output)
  }
}
#endif
