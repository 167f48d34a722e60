package import OrreryPlatform

/// A set of child processes that are polled together, and whose output is returned line by line.
package struct ChildPool {
  /// A line of output from a child, or its exit.
  ///
  /// `child` is the number that `add` returned for that process.
  package enum Event: Equatable {
    case line(child: Int, String)
    case errorLine(child: Int, String)
    /// The child has exited and left the pool. All of its lines were reported before this event.
    case ended(child: Int, ChildExit)
  }

  /// The longest sleep of `wait` while a child is exiting that has closed its pipes, and so cannot wake the poll.
  private static let exitPollMilliseconds: Int32 = 1

  private var members: [(number: Int, process: ChildProcess)] = []
  private var nextNumber = 0

  package init() {}

  /// The number of children that have not exited yet.
  package var count: Int { members.count }

  /// Adds a child and returns the number by which events identify it.
  ///
  /// Numbers count up from zero.
  package mutating func add(_ process: ChildProcess) -> Int {
    defer { nextNumber += 1 }
    members.append((nextNumber, process))
    return nextNumber
  }

  /// Returns the child that has a number, or nil if that child has exited.
  package func process(_ number: Int) -> ChildProcess? {
    members.first { $0.number == number }?.process
  }

  /// Waits until a child writes or exits, a signal arrives or the timeout expires, and returns what has happened.
  ///
  /// The events are ordered by the children's numbers. An empty result means a timeout or a signal, so the caller
  /// should check its deadline and `Interrupt`.
  package mutating func wait(milliseconds: Int32) -> [Event] {
    ChildProcess.reapOrphans()
    var requests = members.flatMap { member in
      member.process.openDescriptors.map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    }
    let hasSilentMember = members.contains { $0.process.openDescriptors.isEmpty }
    let timeout: Int32 =
      hasSilentMember ? min(milliseconds, Self.exitPollMilliseconds) : milliseconds
    guard poll(&requests, nfds_t(requests.count), timeout) >= 0 else { return [] }
    var events: [Event] = []
    var ended: [Int] = []
    for (number, process) in members {
      events += process.readOutput().map { .line(child: number, $0) }
      events += process.readErrors().map { .errorLine(child: number, $0) }
      if process.openDescriptors.isEmpty, let exit = process.exitIfEnded() {
        events.append(.ended(child: number, exit))
        ended.append(number)
      }
    }
    // Asking the processes again could find one that has ended since, and lose its exit event.
    members.removeAll { ended.contains($0.number) }
    return events
  }

  /// Sends a signal to every child.
  package func signal(_ number: Int32) {
    for member in members { member.process.signal(number) }
  }
}
