import Exploration
import OrreryBase
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import OrreryServers
import OrrerySuites
import OrreryWorkers
import ProtocolKit
import Supervisor
import Terminal
import Text

/// `orrery test --changed`: the tests that a change can affect, as one run of the whole suite shows.
///
/// Whenever the run does not show which tests a file matters to, it matters to all.
struct ChangedTests {
  /// The endings of files that can only matter to a test that opens them.
  private static let documents: [String] = [".md", ".rst", ".adoc", ".png", ".jpg", ".svg"]
  /// The endings of files that are read whenever they are used, unlike a module, which is read once for all tests.
  private static let data: [String] = [
    ".csv", ".golden", ".html", ".json", ".jsonl", ".log", ".snap", ".sql", ".tsv", ".txt", ".xml",
    ".yaml", ".yml",
  ]
  private static let goTestEnding: String = "_test.go"

  /// The commit that the option names, by its hash, which stays true in a replay command.
  let commit: String
  /// The files that differ from it, including untracked ones, relative to `top`.
  private let files: [String]
  private let untracked: Set<String>
  private let top: String
  private let context: CommandContext

  /// Returns nil if the option is not given, or if `--select` has chosen the tests.
  init?(_ context: CommandContext) throws(CommandFailure) {
    guard let reference = context.arguments[.changed], context.arguments.selectedTests.isEmpty
    else {
      return nil
    }
    guard TestRunner.canSelect(in: context.arguments.words, under: .usual) else {
      throw Self.failure(
        "cannot choose the tests of this command\n  give your test runner a filter instead")
    }
    guard let top = try Self.git("rev-parse", "--show-toplevel")?.first else {
      throw Self.failure("needs git, and a folder that is in a git repository")
    }
    guard
      let commit = try Self.git(
        "rev-parse", "--verify", "-q", "--end-of-options", reference + "^{commit}")?.last,
      let edited = try Self.git(
        "-C", top, "diff", "--name-only", "--no-renames", "-z", commit, "--"),
      let added = try Self.git("-C", top, "ls-files", "--others", "--exclude-standard", "-z")
    else {
      throw Self.failure(
        "knows no commit \"\(PrintableText(reference))\"\n  in a shallow clone, fetch it first")
    }
    (self.commit, self.top, self.context) = (commit, MachineLinks.resolved(top), context)
    let paths = { (lines: [String]) -> [String] in
      lines.flatMap { $0.split(separator: "\0") }.map(String.init)
        .filter { !$0.split(separator: "/").contains(".orrery") }
    }
    (files, untracked) = (paths(edited + added), Set(paths(added)))
  }

  /// Runs the scenario whole and then with the tests to select, and returns those; none for the whole suite.
  ///
  /// If the tests were compiled beforehand (`isBuilt`), no run shows which files went into them.
  func selection(inScenarioAt path: String, seed: UInt64, isBuilt: Bool) throws(CommandFailure)
    -> [TestName]
  {
    let (file, log): (ScenarioFile, TestUseLog) = (try context.product.scenario(path), TestUseLog())
    let whole: Outcome = try run(
      file.running { $0.testUses = log }, seed: seed,
      as: "finding the tests that use the changed files")
    guard whole.passes([]) else { return everything(because: "the first run has not passed") }
    let all: [TestName] = whole.testResults.map { ($0.logName ?? $0.id).selectable }
    guard !all.isEmpty, !all.contains(where: \.name.isEmpty) else {
      return everything(because: "the first run has not named all tests")
    }
    var chosen: Set<TestName> = []
    for name in files {
      guard let affected = tests(affectedBy: name, among: all, doing: log.uses, isBuilt: isBuilt)
      else { return everything(because: "\(PrintableText(name)) may matter to any of them") }
      chosen.formUnion(affected)
    }
    guard !chosen.isEmpty else { return everything(because: "none of them uses a changed file") }
    var choice: VariationChoice = VariationChoice()
    choice.tests = chosen.sorted().map(\.selector)
    let alone: Outcome = try run(
      file.running { $0.choice = choice }, seed: seed, as: "trying the selected tests alone")
    let passed: [TestName] = zip(all, whole.testResults).filter { $0.1.status == .passed }.map(\.0)
    guard alone.passes(passed.filter(chosen.contains)) else {
      return everything(because: "the affected ones do not pass without the others")
    }
    NativeBuild.announce(
      "--changed selects \(TextLayout.grouped(chosen.count)) of \(TextLayout.counted(Set(all).count, noun: "test"))",
      in: context)
    return chosen.sorted()
  }

  /// The tests to which a file matters; nil if that may be any.
  private func tests(
    affectedBy file: String, among all: [TestName], doing uses: [TestUse], isBuilt: Bool
  ) -> [TestName]? {
    let readers: [String?] = Self.readers(of: "\(top)/\(file)", in: uses)
    let names: Set<String> = Set(readers.compactMap { $0.map { TestName($0).selectable.name } })
    let own: [TestName] = all.filter { Self.isDefined($0, in: file) }
    let reading: [TestName] = all.filter { names.contains($0.name) }
    if !own.isEmpty { return own + reading }
    let isDocument: Bool = Self.documents.contains(where: file.hasSuffix)
    guard isDocument || Self.data.contains(where: file.hasSuffix) else { return nil }
    // An untracked file that nothing reads is most often a report of earlier tests.
    if readers.isEmpty { return untracked.contains(file) || isDocument && !isBuilt ? [] : nil }
    let mayBeEmbedded: Bool = isBuilt && !file.split(separator: "/").contains("testdata")
    return mayBeEmbedded || readers.contains(nil) || reading.isEmpty ? nil : reading
  }

  /// The tests for which a file may have been read; nil stands for the time before the first.
  private static func readers(of path: String, in uses: [TestUse]) -> [String?] {
    uses.indices.filter { uses[$0].files.contains(path) }.flatMap { index -> [String?] in
      // Runners other than pytest set up a class or a group before they announce its first test.
      let next: String? = uses.dropFirst(index + 1).first?.name
      return [uses[index].name] + (next?.contains("::") == false ? [next] : [])
    }
  }

  /// Whether a test lies in a file, or for Go in its package, as far as its name tells.
  private static func isDefined(_ test: TestName, in file: String) -> Bool {
    let endsPath = { (ending: String) in !ending.isEmpty && "/\(file)".hasSuffix("/" + ending) }
    if file.hasSuffix(goTestEnding) {
      let folder: String = file.parentFolder ?? ""
      return !folder.isEmpty && test.group.hasSuffix("/" + folder)
    }
    return endsPath(test.name.before("::") ?? "")
      || endsPath(String(test.group.trimmingPrefix("./")))
  }

  private func run(_ file: ScenarioFile, seed: UInt64, as label: String) throws(CommandFailure)
    -> Outcome
  {
    Interrupt.install()
    // Runs note which files they use only while edits are watched for.
    let edits: CampaignEdits = try CampaignEdits(of: [file], in: context)
    defer { edits.end() }
    return try RunProgress.during(label, of: file, in: context) { () throws(CommandFailure) in
      try file.limits.watch(label) { .success(file.experiment.run(seed: seed).outcome) }
    }
  }

  private func everything(because reason: String) -> [TestName] {
    NativeBuild.announce("--changed selects all tests, since \(reason)", in: context)
    return []
  }

  /// The output of a git command; nil if it fails.
  private static func git(_ words: String...) throws(CommandFailure) -> [String]? {
    // The output includes stderr, and an unfinished last line would be lost.
    let script: String = #"git "$@" 2>/dev/null && echo"#
    let (lines, isSuccess): ([String], Bool) = try NativeBuild.output(
      of: ["sh", "-c", script, "sh"] + words, with: EnvironmentChange(setting: []), as: "git")
    return isSuccess ? lines.filter { !$0.isEmpty } : nil
  }

  private static func failure(_ text: String) -> CommandFailure {
    CommandFailure("\(Program.name) test: --changed \(text)\n", code: .usage)
  }
}
