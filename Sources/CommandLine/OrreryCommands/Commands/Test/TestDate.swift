import OrreryLinux
import OrreryPlatform
import Supervisor
import Terminal

/// The date on which the clocks of `orrery test` start.
enum TestDate {
  /// The folders that change without a change of the project.
  private static var ignoredFolders: [String] { [".git"] + StateFolder.names }

  /// How long a certificate must outlast the start of the clock, so that the run is over by then.
  private static let roomForRun: Int = 3_600

  /// Returns the value of `--date`, or else the date of a campaign that is resumed; nil without either.
  static func given(in context: CommandContext) throws(CommandFailure) -> String? {
    guard let text = context.arguments[.date] else { return try resumed(in: context) }
    guard CalendarTime(text) == nil else { return text }
    let years: ClosedRange<Int> = CalendarTime.years
    throw CommandFailure(
      "\(Program.name) test: --date needs a day or a time in the years \(years.lowerBound) to "
        + "\(years.upperBound)\n  such as 2027-03-28 or 2027-03-28T01:59:30+01:00\n", code: .usage)
  }

  /// A campaign's own results are a new file, which would move the date of its second day.
  private static func resumed(in context: CommandContext) throws(CommandFailure) -> String? {
    guard context.arguments.isGiven(.resume) else { return nil }
    let options: CampaignOptions = try CampaignOptions(of: .named([]), readingFrom: context)
    let recorded: [String] =
      try CampaignRunner.campaignToResume(options)?.header.test?.options ?? []
    return zip(recorded, recorded.dropFirst()).first { $0.0 == "--date" }?.1
  }

  /// Returns the day in UTC after the newest file in the current folder, but none before the usual date.
  ///
  /// A whole day keeps the scenario the same through a day's edits, and for shards that are checked out on one day.
  /// A longer period would outlast a certificate that is valid for one day.
  /// If a certificate that is valid now does not last until that day, the result is the second after the newest file.
  static func afterFiles(within certificates: WorkspaceCertificates, in context: CommandContext)
    -> String
  {
    let lastDay: CalendarTime? = CalendarTime("\(CalendarTime.years.upperBound)-12-31")
    guard
      let file = NewestFile(in: ".", ignoring: ignoredFolders, before: lastDay?.seconds ?? .max),
      file.seconds >= CalendarTime.usual.seconds
    else { return CalendarTime.usual.day }
    let next: CalendarTime = CalendarTime(seconds: file.seconds + 1)
    let now: CalendarTime = CalendarTime(seconds: max(next.seconds, time(nil)))
    var day: String = CalendarTime(seconds: file.seconds).adding(days: 1).day
    if let expiry = certificates.firstExpiry(after: now), let midnight = CalendarTime(day),
      expiry.seconds < midnight.seconds + roomForRun
    {
      day = next.description
    }
    // The clock of a file server may be somewhat ahead.
    if file.seconds > time(nil) + CalendarTime.secondsPerDay {
      StandardError.write(
        "note: the clock starts on \(day), since \(PrintableText(file.path)) is dated in the future\n"
          + "  touch that file, or choose a day with --date\n")
    } else if context.arguments.givenOptions.contains(OptionName.part.text) {
      NativeBuild.announce(
        "the clock starts on \(day); shards with files of another day need --date \(day)",
        in: context)
    }
    return day
  }
}
