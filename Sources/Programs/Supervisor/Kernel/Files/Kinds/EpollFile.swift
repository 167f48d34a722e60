#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform
import OrreryTCP

/// An epoll instance in which the supervisor watches the simulated sockets, and the real kernel all other files.
final class EpollFile: SimulatedFile, @unchecked Sendable {
  /// A simulated file that an epoll instance watches.
  ///
  /// This reference does not keep the file open, so the watch ends when the file's last descriptor is closed.
  enum Source: @unchecked Sendable {
    case socket(Socket)
    case epoll(Nested)

    /// Wraps a simulated socket or epoll instance; nil for a file that the real kernel can watch.
    init?(_ file: any OpenFile) {
      if let file = file as? SocketFile {
        self = .socket(file.socket)
      } else if let file = file as? EpollFile {
        self = .epoll(Nested(file))
      } else {
        return nil
      }
    }

    var object: AnyObject? {
      switch self {
      case .socket(let socket): socket
      case .epoll(let nested): nested.file
      }
    }
  }

  final class Nested {
    weak var file: EpollFile?

    init(_ file: EpollFile) {
      self.file = file
    }
  }

  struct Interest: Sendable {
    let source: Source
    var event: EpollEvent
    /// How often the watched socket's readiness had changed when epoll last reported it, by which `EPOLLET` reports
    /// each change once.
    var seen: Int?
    var isArmed: Bool = true
    /// Its place in the ready list, if `epoll_ctl` has found it ready and `epoll_wait` has yet to report it.
    var arrival: Int?

    func edges(of socket: Socket) -> Int {
      socket.edges(for: Int32(truncatingIfNeeded: event.mask))
    }
  }

  private static let oneShot: UInt32 = 1 << 30
  private static let edgeTriggered: UInt32 = 1 << 31

  let copy: Descriptor
  var interests: SortedMap<Int32, Interest> = SortedMap()
  /// The descriptor that `epoll_wait` reported last; the next report begins after it, so that a small buffer starves
  /// none.
  private var lastReported: Int32 = -1
  private var arrivals: Int = 0

  init(_ copy: Descriptor) {
    self.copy = copy
  }

  var events: Int32 {
    let isReady: Bool = interests.values.contains { pending($0) != 0 }
    return isReady ? PollEvents.readable : copy.ready(for: PollEvents.readable)
  }

  /// Whether this epoll instance watches another one, directly or through nested instances.
  func watches(_ other: EpollFile) -> Bool {
    interests.values.compactMap { $0.source.object as? EpollFile }.contains {
      $0 === other || $0.watches(other)
    }
  }

  /// Adds or changes an interest; one that this makes ready joins the end of the ready list, as on Linux.
  ///
  /// A rate limiter relies on that when it adds its connections in a random order, to be fair to all.
  func watch(_ source: Source, as number: Int32, for event: EpollEvent) {
    var interest: Interest = Interest(source: source, event: event)
    if let old = interests[number], old.source.object === source.object, pending(old) != 0 {
      interest.arrival = old.arrival
    } else if pending(interest) != 0 {
      arrivals += 1
      interest.arrival = arrivals
    }
    interests[number] = interest
  }

  private func pending(_ interest: Interest) -> UInt32 {
    guard interest.isArmed else { return 0 }
    let wanted: UInt32 = interest.event.mask | UInt32(POLLERR | POLLHUP)
    switch interest.source {
    case .epoll(let nested): return UInt32(nested.file?.events ?? 0) & wanted
    case .socket(let socket):
      let isSeen: Bool =
        wanted & Self.edgeTriggered != 0 && interest.seen == interest.edges(of: socket)
      return socket.isClosed || isSeen ? 0 : UInt32(socket.events) & wanted
    }
  }

  /// Returns the events that `epoll_wait` reports now, and marks them as reported.
  func take(atMost limit: Int) -> [EpollEvent] {
    var ordered: [Int32] = []
    for (number, interest) in interests where pending(interest) != 0 { ordered.append(number) }
    if let start = ordered.firstIndex(where: { $0 > lastReported }), start > 0 {
      ordered = Array(ordered[start...] + ordered[..<start])
    }
    ordered.sort { interests[existing: $0].arrival ?? 0 < interests[existing: $1].arrival ?? 0 }
    // The kernel's come first: they are few, such as the pipe that wakes an event loop.
    var found = [EpollEvent](unsafeUninitializedCapacity: min(limit, 64)) { buffer, count in
      let address = Int(bitPattern: buffer.baseAddress)
      count = max(0, RealCall.epollWait(Int(copy.number), address, min(limit, 64), 0))
    }
    for number in ordered.prefix(limit - found.count) {
      var interest: Interest = interests[existing: number]
      found.append(EpollEvent(mask: pending(interest), data: interest.event.data))
      if case .socket(let socket) = interest.source { interest.seen = interest.edges(of: socket) }
      interest.isArmed = interest.event.mask & Self.oneShot == 0
      interest.arrival = nil
      interests[number] = interest
      lastReported = number
    }
    return found
  }
}
#endif
