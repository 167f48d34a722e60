import OrreryPlatform

/// An instant of the wall clock, to the second.
package struct CalendarTime: Hashable, Sendable, CustomStringConvertible {
  /// Where clocks start unless a scenario has a date: 2026-01-01T00:00:00Z.
  package static let usual: CalendarTime = CalendarTime(seconds: 1_767_225_600)
  package static let secondsPerDay: Int = 86_400
  /// The years that a scenario's date may have, within which a pcap file and every runtime can represent the time.
  package static let years: ClosedRange<Int> = 1_980...2_099

  /// The seconds since 1970-01-01T00:00:00Z.
  package let seconds: Int

  package init(seconds: Int) { self.seconds = seconds }

  /// Parses a date, or a date and a time as in RFC 3339, whose seconds and offset are optional.
  package init?(_ text: String) {
    let pattern = /(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?(?:Z|([+-])([01]\d):([0-5]\d))?)?/
    guard text.allSatisfy(\.isASCII), let match = text.wholeMatch(of: pattern) else { return nil }
    let local: String = "\(match.1)T\(match.2 ?? "00:00")\(match.3 ?? ":00")Z"
    let numbers: [Int32] = local.split { !$0.isNumber }.compactMap { Int32($0) }
    var parts: tm = tm()
    (parts.tm_year, parts.tm_mon, parts.tm_mday) = (numbers[0] - 1_900, numbers[1] - 1, numbers[2])
    (parts.tm_hour, parts.tm_min, parts.tm_sec) = (numbers[3], numbers[4], numbers[5])
    let plain: CalendarTime = CalendarTime(seconds: timegm(&parts))
    // `timegm` takes February 30 for a day of March.
    guard Self.years.contains(Int(numbers[0])), plain.description == local else { return nil }
    let hours: Int = match.5.flatMap { Int($0) } ?? 0
    let minutes: Int = match.6.flatMap { Int($0) } ?? 0
    let offset: Int = hours * 3_600 + minutes * 60
    seconds = match.4 == "-" ? plain.seconds + offset : plain.seconds - offset
  }

  package var nanoseconds: RawInstant { Int64(seconds) * 1_000_000_000 }

  /// The date in UTC, such as `2026-01-01`.
  package var day: String { String(description.prefix(10)) }

  package var description: String {
    var (time, parts): (time_t, tm) = (seconds, tm())
    gmtime_r(&time, &parts)
    let rest: [Int32] = [
      parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
    ]
    let texts: [String] = rest.map { $0 < 10 ? "0\($0)" : "\($0)" }
    return "\(parts.tm_year + 1_900)-\(texts[0])-\(texts[1])T\(texts[2...].joined(separator: ":"))Z"
  }

  package func adding(days: Int) -> CalendarTime {
    CalendarTime(seconds: seconds + days * Self.secondsPerDay)
  }
}
