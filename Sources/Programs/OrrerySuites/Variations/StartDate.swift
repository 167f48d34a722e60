package import Supervisor
package import Text

/// The key `date` of `system.options`.
package struct StartDate: Sendable {
  package private(set) var time: CalendarTime = .usual
  /// If so it names time zero, and otherwise the start of the boot.
  package private(set) var hasTimeOfDay: Bool = false

  package init() {}

  fileprivate init(time: CalendarTime, hasTimeOfDay: Bool) {
    (self.time, self.hasTimeOfDay) = (time, hasTimeOfDay)
  }
}

extension StrictValue {
  package func startDate() throws(ScenarioError) -> StartDate {
    let text: String = try string()
    guard let time = CalendarTime(text) else {
      let years: ClosedRange<Int> = CalendarTime.years
      throw failure(
        "date must be a day or a time in the years \(years.lowerBound) to \(years.upperBound)",
        hint: #"such as "2027-03-28" or "2027-03-28T01:59:30+01:00""#)
    }
    return StartDate(time: time, hasTimeOfDay: text != time.day)
  }
}
