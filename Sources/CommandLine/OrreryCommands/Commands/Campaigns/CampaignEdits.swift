import OrreryLinux
import OrreryPlatform
import Supervisor
import Terminal
import Text

/// The part of a campaign that notices an edit of the workspace, after which runs would test other code.
struct CampaignEdits {
  /// Nil if no scenario has a workspace.
  private var watch: WorkspaceEdits?

  /// Creates one that watches nothing.
  init() {}

  /// Begins to watch the files that the runs of some scenarios use, if one of those has a workspace.
  init(of files: [ScenarioFile], in context: CommandContext) throws(CommandFailure) {
    guard let file = files.first(where: { $0.workspace != nil }) else { return }
    do throws(ProgramFailure) {
      watch = try WorkspaceEdits(besides: file.path)
    } catch {
      throw CommandFailure(badInput: "\(context.verb): the watch for edits \(error)\n")
    }
  }

  /// Whether `check` has found an edit.
  var hasFound: Bool { watch?.found != nil }

  /// Looks for an edit, and returns whether there has been one; then a run that has just ended must not count.
  func check() -> Bool { watch?.check() ?? false }

  func end() { watch?.end() }

  /// The sentence that names the edit and keeps the campaign from passing; empty if there was none.
  var omissions: [String] {
    guard let edit = watch?.found else { return [] }
    let name: Substring = edit.path.trimmingPrefix(FileManager.default.currentDirectoryPath + "/")
    let isOwn: Bool =
      FileClaims.isClaimed(edit.path, as: ResultsFile.role)
      || FileTree.status(of: edit.path).map(OutputFile.isStandardStream) == true
    let advice: String =
      isOwn
      ? "the tests read this output of the campaign, so write it outside their folder"
      : "run the command again"
    return [
      "\(PrintableText(String(name))) was \(edit.kind.rawValue) during the campaign, which has therefore "
        + "stopped without the runs that may have seen that; \(advice)"
    ]
  }
}
