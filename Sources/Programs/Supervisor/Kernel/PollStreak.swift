#if os(Linux)
import Determinism
import OrreryTCP

/// Detects a test that polls over one connection without sleeping, and charges it virtual time for each poll.
///
/// Such a client waits for every reply, so `ThreadLoad` sees no busy thread, and each second takes thousands of round
/// trips. While the same request keeps getting the same reply, the client can only be waiting for time to pass, or be
/// running a finite benchmark. For the sake of the latter the costs start late. They are owed by the thread that sends,
/// so the server keeps its speed.
struct PollStreak {
  /// The start of a request or a reply, and its length.
  private struct Message: Equatable {
    private static let keptBytes: Int = 1_024

    private var start: [UInt8] = []
    private(set) var length: Int = 0

    mutating func append(_ bytes: [UInt8]) {
      start += bytes.prefix(Self.keptBytes - start.count)
      length += bytes.count
    }
  }

  /// How many repetitions cost no virtual time.
  private static let freeRepetitions: Int64 = 10_000
  /// By how much each further repetition costs more than the one before, and the most that one costs.
  private static let (growth, highestCost): (Nanoseconds, Nanoseconds) = (
    .microseconds(1), .milliseconds(2)
  )
  /// The shortest time between a reply and the next request which shows that the client pauses by itself.
  private static let leastPause: Nanoseconds = .microseconds(500)
  /// How many repetitions are taken off the count for a changed reply; one that tells the time changes each second.
  private static let repetitionsPerChange: Int64 = 100

  private var current: (request: Message, reply: Message) = (Message(), Message())
  private var previous: (request: Message, reply: Message) = (Message(), Message())
  private var lastRead: ProgramInstant = .start
  private var repetitions: Int64 = 0

  mutating func note(reading bytes: [UInt8], at now: ProgramInstant) {
    current.reply.append(bytes)
    lastRead = now
  }

  /// Notes a part of a request, and returns the virtual time that it costs.
  mutating func note(writing bytes: [UInt8], at now: ProgramInstant) -> Nanoseconds {
    defer { current.request.append(bytes) }
    // The first write after a reply ends the exchange before it.
    guard current.reply.length > 0 else { return .zero }
    defer { (previous, current) = (current, (Message(), Message())) }
    if current.request != previous.request {
      repetitions = 0
    } else if current.reply != previous.reply {
      repetitions = max(0, repetitions - Self.repetitionsPerChange)
    } else if now - lastRead < Self.leastPause {
      repetitions += 1
      return min(Self.growth * max(0, repetitions - Self.freeRepetitions), Self.highestCost)
    }
    return .zero
  }
}

extension SimulatedKernel {
  func note(reading bytes: [UInt8], from file: SocketFile) {
    if mayPoll(through: file) { file.polls.note(reading: bytes, at: clock.now) }
  }

  func note(writing bytes: [UInt8], to file: SocketFile, by thread: TracedThread) {
    if mayPoll(through: file) { thread.load.owe(file.polls.note(writing: bytes, at: clock.now)) }
  }

  /// Only tests are paced: a workload's clients repeat their reads on purpose, at the rate that the scenario sets.
  private func mayPoll(through file: SocketFile) -> Bool {
    isUnderTest && !clock.isStopped && file.socket.connection?.isAccepted == false
  }
}
#endif
