#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The epoll instances of a real server, which watch its simulated sockets.
extension SupervisedProgram {
  func createEpoll(for thread: TracedThread) -> Treatment {
    .rewrite { [process = thread.process] number in
      if number >= 0, let copy = try? process.copy(of: Int32(number)) {
        process.files.simulated[Int32(number)] = EpollFile(copy)
      }
      return number
    }
  }

  /// `epoll_ctl` for a file that the kernel cannot watch; nil for any other.
  func changeInterest(for thread: TracedThread) -> Treatment? {
    let (arguments, files) = (thread.registers, thread.process.files.simulated)
    let (operation, number) = (arguments.integer(1), arguments.integer(2))
    guard let epoll = files[arguments.integer(0)] as? EpollFile,
      let source = files[number].flatMap(EpollFile.Source.init)
    else { return nil }
    guard source.object !== epoll, (1...3).contains(operation) else { return .failure(EINVAL) }
    guard (source.object as? EpollFile)?.watches(epoll) != true else { return .failure(ELOOP) }
    let isKnown: Bool = epoll.interests[number]?.source.object === source.object
    guard isKnown != (operation == 1) else { return .failure(isKnown ? EEXIST : ENOENT) }
    guard operation != 2 else {
      epoll.interests[number] = nil
      return .answer(0)
    }
    guard let event = thread.read(1, of: EpollFile.Event.self, at: arguments[3])?.first else {
      return .failure(EFAULT)
    }
    epoll.interests[number] = EpollFile.Interest(source: source, event: event)
    hasChanged = true
    return .answer(0)
  }
}
#endif
