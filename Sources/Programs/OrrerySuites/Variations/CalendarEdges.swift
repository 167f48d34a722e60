import Determinism
import Supervisor

import struct OrreryPlatform.CalendarDay

/// The days and the times of day on which code that handles dates tends to go wrong.
enum CalendarEdges {
  /// A day of the Gregorian calendar.
  struct Day {
    private static let weekdays: [String] = [
      "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday",
    ]

    let start: CalendarTime
    let (month, number, weekday): (Int, Int, Int)

    init(_ start: CalendarTime) {
      let day: CalendarDay = CalendarDay(daysSince1970: start.seconds / CalendarDay.seconds)
      (self.start, month, number, weekday) = (start, day.month, day.number, day.weekday)
    }

    var words: String { "\(Self.weekdays[weekday]) \(start.day)" }

    fileprivate func isSunday(in month: Int, among numbers: ClosedRange<Int>) -> Bool {
      self.month == month && weekday == 0 && numbers.contains(number)
    }
  }

  typealias Edge = (name: String, matches: @Sendable (Day) -> Bool)

  /// The number of days within which every edge comes, since that holds a leap day.
  private static let horizon: Int = 4 * 365 + 1
  /// The commonest mistakes come first; the number of edges is prime, so that each meets every time and zone.
  private static let edges: [Edge] = [
    ("a 31st", { $0.number == 31 && $0.month != 12 && $0.month != 7 }),
    ("a weekend", { $0.weekday == 0 }),
    ("a leap day", { $0.month == 2 && $0.number == 29 }),
    ("summer time", { $0.month == 7 && $0.weekday == 3 }),
    ("the year's last day", { $0.month == 12 && $0.number == 31 }),
    ("summer time begins in the USA", { $0.isSunday(in: 3, among: 8...14) }),
    ("the year's first day", { $0.month == 1 && $0.number == 1 }),
    ("a weekend", { $0.weekday == 6 }),
    ("summer time ends in Europe", { $0.isSunday(in: 10, among: 25...31) }),
    ("summer time begins in Europe", { $0.isSunday(in: 3, among: 25...31) }),
    ("summer time ends in the USA", { $0.isSunday(in: 11, among: 1...7) }),
  ]

  /// The first day after another that is the edge whose turn it is, or else the next edge that comes in time.
  static func day(after usual: CalendarTime, until latest: CalendarTime?, turn: UInt64) -> (
    day: Day, edge: String
  )? {
    let count: Int = min(
      horizon, latest.map { ($0.seconds - usual.seconds) / CalendarTime.secondsPerDay } ?? horizon)
    guard count > 0 else { return nil }
    for step in edges.indices {
      let edge: Edge = edges[(Int(turn % UInt64(edges.count)) + step) % edges.count]
      guard
        let day = (1...count).lazy.map({ Day(usual.adding(days: $0)) }).first(where: edge.matches)
      else { continue }
      return (day, edge.name)
    }
    return nil
  }

  /// Whether a latest date keeps some edges out of reach.
  static func areLimited(after usual: CalendarTime, by latest: CalendarTime) -> Bool {
    latest.seconds < usual.adding(days: horizon).seconds
  }

  /// The time since midnight whose turn it is, and what is special about it.
  static func timeOfDay(turn: UInt64, by draw: Draw) -> (time: Nanoseconds, edge: String?) {
    let (day, hour): (Nanoseconds, Nanoseconds) = (.seconds(86_400), .seconds(3_600))
    // Starting a runner takes almost no virtual time, so the first test that waits crosses the edge.
    let margin: Nanoseconds = draw.purpose(1).between(.microseconds(100), .milliseconds(20))
    switch turn % 5 {
    case 0: return (day - margin, "just before midnight")
    case 1: return (.seconds(Int64(1 + draw.below(86_399))) - margin, "just before a full second")
    case 2: return (draw.between(day - hour, day - hour / 60), "the day's last hour")
    default: return (draw.between(.zero, day - hour), nil)
    }
  }
}
