/// The choices about how runs and findings are shown, which several verbs share.
///
/// Code that prints reads them here and not from the command line, so that it serves a verb without such options too.
struct Presentation {
  /// Whether the story of a violation is told; `--no-story` turns it off.
  var tellsStories: Bool
  /// Whether a story has a space-time diagram; `--no-diagram` turns it off.
  var drawsDiagrams: Bool
  /// The number of columns of a story, from `--width`; nil to fit the terminal.
  var storyWidth: Int?
  /// Whether a summary lists every property by name, as `--properties` asks.
  var listsEveryProperty: Bool
  /// Whether the output includes what the verdict does not depend on, as `--verbose` asks.
  var isVerbose: Bool
  /// Whether every event of a run is printed, as `--log` asks.
  var printsEvents: Bool
  /// Whether the logs of real servers are printed while they run, as `--follow` asks.
  var followsLogs: Bool
  /// Whether that includes what servers log while they start, which can be thousands of lines.
  var followsServerBoot: Bool = true

  /// Reads the choices from a command line.
  ///
  /// An option that the verb does not declare has its default.
  init(_ arguments: ParsedArguments) {
    tellsStories = !arguments.isGiven(.noStory)
    drawsDiagrams = !arguments.isGiven(.noDiagram)
    storyWidth = arguments[ifDeclared: .width]
    listsEveryProperty = arguments.isGiven(.properties)
    isVerbose = arguments.isGiven(.verbose)
    printsEvents = arguments.isGiven(.log)
    followsLogs = arguments.isGiven(.follow)
  }
}
