import OrreryLinux
import OrreryPlatform
import Supervisor

/// The `date` of a new scenario.
enum TemplateDate {
  /// Tomorrow in UTC, since a certificate that is made today was not yet valid at midnight.
  static var day: String {
    let fixed: UInt32? = UserEnvironment.value(of: "SOURCE_DATE_EPOCH").flatMap { UInt32($0) }
    return CalendarTime(seconds: fixed.map { Int($0) } ?? time(nil)).adding(days: 1).day
  }

  /// Only the examples that are a start for the user's own programs have the key; guides quote the others' runs.
  static func renewed(in file: SystemTemplate.File) -> SystemTemplate.File {
    let old: String = "date: \"\(CalendarTime.usual.day)\""
    return SystemTemplate.File(
      path: file.path, text: file.text.replacing(old, with: "date: \"\(day)\""))
  }
}
