#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's record of the files that a real epoll instance watches, and of which of them have an event pending.
struct FrozenEpoll {
  private typealias Interest = (number: Int, event: EpollEvent)

  private var quiet: [Interest] = []
  /// The interests that have an event to report, in the order of the kernel's ready list.
  private var ready: [Interest] = []

  /// Reads the interests of an epoll instance from its `fdinfo`.
  ///
  /// The kernel knows an interest by its file and its number, so the process must still have both.
  init(_ details: DescriptorDetails, of process: TracedProcess) throws(SnapshotObstacle) {
    for words in details.lines("tfd:") {
      guard words.count > 6, let number = Int32(words[0]), let mask = UInt32(words[2], radix: 16),
        let data = UInt64(words[4], radix: 16), let file = try? process.copy(of: number),
        words[6] == "ino:" + String(file.status.st_ino, radix: 16)
      else { throw SnapshotObstacle("epoll watches a descriptor that was closed") }

      quiet.append(
        (
          Int(number),
          EpollEvent(mask: mask, data: (UInt32(data & 0xffff_ffff), UInt32(data >> 32)))
        ))
    }
  }

  mutating func freeze(_ instance: Descriptor) throws(SnapshotObstacle) {
    for event in takeEvents(of: instance) {
      let indices: [Int] = quiet.indices.filter { quiet[$0].event.data == event.data }
      try SnapshotObstacle.unless(
        indices.count == 1, "epoll has the same data for several descriptors")
      ready.append(quiet.remove(at: indices[0]))
    }
  }

  /// Adds the saved interests to a new epoll instance, so that only those which were ready report an event.
  ///
  /// Adding an interest triggers an edge, which the program has already seen for the interests that were not ready.
  func restore(into instance: Descriptor, numbered own: Int32, by inject: Injector)
    throws(SnapshotObstacle)
  {
    func add(_ interests: [Interest]) throws(SnapshotObstacle) {
      for (number, event) in interests {
        try inject(.controlEpoll, Int(own), Int(Linux.addInterest), number, inject.lend([event]))
      }
    }
    // A one-shot interest that has fired must fire again, or it would be armed for errors and hang-ups.
    for (number, var event) in quiet where event.mask & 0xffff == 0 {
      event.mask |= UInt32(POLLIN | POLLOUT)
      try add([(number, event)])
      try fire(
        SnapshotObstacle.need(try? inject.thread.process.copy(of: Int32(number)), "pidfd_getfd"),
        in: instance)
    }
    try add(quiet.filter { $0.event.mask & 0xffff != 0 })
    _ = takeEvents(of: instance)
    try add(ready)
  }

  /// Disarms an `EPOLLONESHOT` registration of a file by making it report an event.
  ///
  /// Most files do so at once, since they are writable; an empty pipe gets a byte for a moment.
  private func fire(_ file: Descriptor, in instance: Descriptor) throws(SnapshotObstacle) {
    guard takeEvents(of: instance).isEmpty else { return }
    var byte: UInt8 = 0
    guard let pipe = Descriptor.open("/proc/self/fd/\(file.number)", flags: O_RDWR | O_NONBLOCK),
      write(pipe.number, &byte, 1) == 1, takeEvents(of: instance).count == 1,
      read(pipe.number, &byte, 1) == 1
    else { throw SnapshotObstacle("a one-shot interest of epoll cannot be disarmed") }
  }

  private func takeEvents(of instance: Descriptor) -> [EpollEvent] {
    [EpollEvent](unsafeUninitializedCapacity: quiet.count) { buffer, count in
      count = max(
        0,
        RealCall.epollWait(
          Int(instance.number), Int(bitPattern: buffer.baseAddress), quiet.count, 0))
    }
  }
}
#endif
