import OrreryBase

/// A day of the Gregorian calendar, which depends on no clock, locale or time zone.
package struct CalendarDay: Hashable, Sendable, CustomStringConvertible {
  package static let seconds: Int = 86_400

  package let year: Int
  /// From 1 for January.
  package let month: Int
  /// The day of the month, from 1.
  package let number: Int
  /// From 0 for Sunday.
  package let weekday: Int
  package let daysSince1970: Int

  /// The day that lies some days after 1970-01-01, or before it.
  package init(daysSince1970 days: Int) {
    // Under `TZ=right/UTC` the C library counts leap seconds, which cannot move noon to another day.
    var (noon, parts): (time_t, tm) = (days * Self.seconds + Self.seconds / 2, tm())
    gmtime_r(&noon, &parts)
    self.init(parts, daysSince1970: days)
  }

  /// Nil if the calendar has no such day, as for February 30.
  package init?(year: Int, month: Int, number: Int) {
    var parts: tm = tm()
    (parts.tm_year, parts.tm_mon) = (Int32(clamping: year - 1_900), Int32(clamping: month - 1))
    (parts.tm_mday, parts.tm_hour) = (Int32(clamping: number), 12)
    let noon: time_t = timegm(&parts)
    self.init(parts, daysSince1970: noon / Self.seconds - (noon < 0 ? 1 : 0))
    // `timegm` carries what is too much into the next month.
    guard (self.year, self.month, self.number) == (year, month, number) else { return nil }
  }

  private init(_ parts: tm, daysSince1970: Int) {
    (year, month) = (Int(parts.tm_year) + 1_900, Int(parts.tm_mon) + 1)
    (number, weekday) = (Int(parts.tm_mday), Int(parts.tm_wday))
    self.daysSince1970 = daysSince1970
  }

  /// The day as in RFC 3339, such as `2026-01-01`.
  package var description: String {
    "\(String(year, width: 4))-\(String(month, width: 2))-\(String(number, width: 2))"
  }

  /// The day and the time in UTC, such as `2026-01-01T10:00:00`, of an instant in seconds since 1970.
  package static func text(ofInstant instant: Int) -> String {
    let within: Int = (instant % seconds + seconds) % seconds
    let time: [String] = [within / 3_600, within / 60 % 60, within % 60].map {
      String($0, width: 2)
    }
    let day: CalendarDay = CalendarDay(daysSince1970: (instant - within) / seconds)
    return "\(day)T\(time.joined(separator: ":"))"
  }
}
