import OrreryPlatform

/// An instant of the wall clock, to the second.
package struct CalendarTime: Hashable, Sendable, CustomStringConvertible {
  /// Where clocks start unless a scenario has a date: 2026-01-01T00:00:00Z.
  package static let usual: CalendarTime = CalendarTime(seconds: 1_767_225_600)
  package static let secondsPerDay: Int = CalendarDay.seconds
  /// The years that a scenario's date may have, within which a pcap file and every runtime can represent the time.
  package static let years: ClosedRange<Int> = 1_980...2_099

  /// The seconds since 1970-01-01T00:00:00Z.
  package let seconds: Int

  package init(seconds: Int) { self.seconds = seconds }

  /// Parses a date, or a date and a time as in RFC 3339, whose seconds and offset are optional.
  package init?(_ text: String) {
    let pattern = /(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?(?:Z|([+-])([01]\d):([0-5]\d))?)?/
    guard text.allSatisfy(\.isASCII), let match = text.wholeMatch(of: pattern) else { return nil }
    let local: String = "\(match.1)T\(match.2 ?? "00:00")\(match.3 ?? ":00")"
    let numbers: [Int] = local.split { !$0.isNumber }.compactMap { Int($0) }
    guard Self.years.contains(numbers[0]), numbers[3] < 24, numbers[4] < 60, numbers[5] < 60,
      let day = CalendarDay(year: numbers[0], month: numbers[1], number: numbers[2])
    else { return nil }
    let plain: Int = ((day.daysSince1970 * 24 + numbers[3]) * 60 + numbers[4]) * 60 + numbers[5]
    let hours: Int = match.5.flatMap { Int($0) } ?? 0
    let minutes: Int = match.6.flatMap { Int($0) } ?? 0
    let offset: Int = hours * 3_600 + minutes * 60
    seconds = match.4 == "-" ? plain + offset : plain - offset
  }

  package var nanoseconds: RawInstant { Int64(seconds) * 1_000_000_000 }

  /// The date in UTC, such as `2026-01-01`.
  package var day: String { String(description.prefix(10)) }

  package var description: String { CalendarDay.text(ofInstant: seconds) + "Z" }

  package func adding(days: Int) -> CalendarTime {
    CalendarTime(seconds: seconds + days * Self.secondsPerDay)
  }
}
