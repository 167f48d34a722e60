import OrreryPlatform
import Testing

struct CalendarDayTests {
  @Test(arguments: [
    (0, "1970-01-01", 4), (-1, "1969-12-31", 3), (11_016, "2000-02-29", 2),
    (-719_162, "0001-01-01", 1), (2_932_896, "9999-12-31", 5),
  ])
  func `days and dates convert both ways`(days: Int, text: String, weekday: Int) {
    let day = CalendarDay(daysSince1970: days)
    #expect(day.description == text)
    #expect(day.weekday == weekday)
    #expect(CalendarDay(year: day.year, month: day.month, number: day.number) == day)
  }

  @Test(arguments: [(2024, 2, 30), (2100, 2, 29), (2026, 4, 31), (2026, 13, 1), (2026, 1, 0)])
  func `a day that the calendar lacks is refused`(year: Int, month: Int, number: Int) {
    #expect(CalendarDay(year: year, month: month, number: number) == nil)
  }

  @Test func `an instant before 1970 lies in the day before`() {
    #expect(CalendarDay.text(ofInstant: -1) == "1969-12-31T23:59:59")
  }
}
