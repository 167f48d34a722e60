/// A section of docs/reference/environment.md, which is generated from `VariableGroup.all`.
///
/// `scripts/generate/reference` runs this file by itself, so it must need nothing else.
struct VariableGroup {
  let heading: String
  let introduction: String
  /// Each variable's name and meaning; a part of a name that varies stands last, in angle brackets.
  let variables: [(name: String, meaning: String)]

  static let all = [program, libraries, plugin, nodes, build, tests, internals]

  static var page: String {
    let head = """
      # Environment variables

      This page lists the variables that Orrery reads, and those that it sets for your programs. For example,
      this command prints its report in 80 columns and without colour:

      ```sh
      COLUMNS=80 NO_COLOR=1 orrery run raft/steady
      ```

      No variable changes the run of a built-in system. Real programs inherit some of your variables, and those
      can change a run and its verdict. Servers and Maelstrom nodes get [the variables that configure \
      runtimes](supervisor.md#what-a-program-sees),
      such as `JAVA_HOME`. The command of `orrery test`, like any client with a `workspace`, gets nearly all of your
      variables. A Compose file can refer to any of them.

      `scripts/generate/reference ORRERY` writes this page from `Tests/TidyTests/EnvironmentVariables.swift`.

      """
    let sections = all.map { group in
      let rows = group.variables.map { "| `\($0.name)` | \($0.meaning) |\n" }.joined()
      return "\n## \(group.heading)\n\n\(group.introduction)\n\n| variable | meaning |\n|---|---|\n"
        + rows
    }
    return head + sections.joined()
  }

  private static let program = VariableGroup(
    heading: "The program", introduction: "`orrery` reads these variables.",
    variables: [
      (
        "ORRERY_CACHE_MIB",
        "The size of [the cache](cache.md) in MiB, 2,048 by default; 0 switches the cache off."
      ),
      (
        "ORRERY_IMAGE_MIB",
        "The size in MiB to which [an image](images.md) may unpack, 16,384 by default."
      ),
      (
        "ORRERY_SNAPSHOTS",
        "`off` makes every run boot without [a snapshot](../guides/snapshots.md), and `log` prints each restore."
      ),
      ("XDG_CACHE_HOME", "The cache lies in `orrery/` below this folder, by default `~/.cache`."),
      ("HOME", "Orrery looks here for `.cache`, and for Python packages in `.local`."),
      ("TMPDIR", "The nodes' working directories lie in this folder, by default `/tmp`."),
      ("PATH", "Orrery looks up the programs that a scenario starts in these folders."),
      (
        "KAFKA_HOME",
        "The Kafka distribution from which `orrery test --with` starts [its brokers](test-services.md#kafka)."
      ),
      (
        "SOURCE_DATE_EPOCH",
        "The Unix time that counts as now when Orrery writes [a date](outside-services.md#the-date) into a scenario."
      ),
      ("CI", "If set, `fuzz` repeats every 100th run in another process to check determinism."),
      ("GITHUB_ACTIONS", "If `true`, a campaign prints annotations and writes a job summary."),
      ("GITHUB_STEP_SUMMARY", "The file to which a campaign appends that job summary."),
      ("GITHUB_WORKSPACE", "The checkout to which the paths in CI reports are relative."),
      ("NO_COLOR", "Any non-empty value turns colour off."),
      ("FORCE_COLOR", "Turns colour on, even if the output is not a terminal."),
      ("TERM", "The value `dumb` turns colour off."),
      ("COLORTERM", "Says how many colours the terminal has."),
      ("COLUMNS", "The width of the output, in columns."),
      ("LC_ALL", "The locale, which decides whether diagrams use Unicode or ASCII."),
      ("LC_CTYPE", "The locale if `LC_ALL` is unset."),
      ("LANG", "The locale if `LC_ALL` and `LC_CTYPE` are unset."),
    ])

  private static let libraries = VariableGroup(
    heading: "The Swift libraries",
    introduction:
      "[Simulations](../guides/swift-testing.md) and [async tests](../guides/async-code.md) "
      + "in `swift test` read these.",
    variables: [
      ("ORRERY_SEED", "Each test runs only this seed, which replays a finding."),
      ("ORRERY_RUNS", "Each test makes this many runs, whatever its `runs:` says."),
      (
        "ORRERY_ABLATION",
        "0 skips the reruns that shrink a finding and test which faults it needs."
      ),
      ("ORRERY_PORTABLE", "1 limits async tests on Linux to the hooks that other systems have."),
    ])

  private static let plugin = VariableGroup(
    heading: "The pytest plugin", introduction: "[The plugin](../guides/pytest.md) reads these.",
    variables: [
      ("ORRERY_PROGRAM", "The path of the `orrery` to run in place of the installed one."),
      ("PYTEST_ADDOPTS", "The pytest on a node gets those of these options that affect the test."),
    ])

  private static let nodes = VariableGroup(
    heading: "Set for nodes",
    introduction:
      "[Real servers and their clients](programs.md) find these in their environment, beside "
      + "[`HOME`, `PATH` and other standard variables](node-machine.md#what-a-node-sees-of-your-shell). "
      + "You may set only `ORRERY_HOOKS`.",
    variables: [
      ("ORRERY_NODE", "The node's host name, such as `n2`."),
      ("ORRERY_ADDRESS", "The node's IPv4 address, such as `10.0.0.2`."),
      ("ORRERY_ROLE", "The name of the node's role."),
      ("ORRERY_INDEX", "The node's number within its role, from 1."),
      (
        "ORRERY_NODES_<ROLE>",
        "The role's nodes without its spares, separated by commas; `<ROLE>` is in capitals, with `_` for `-`."
      ),
      ("ORRERY_SPARES_<ROLE>", "The [spare nodes](operator-actions.md) of a role with `members`."),
      ("ORRERY_FOLDER", "The path of the scenario's folder, which is read-only."),
      ("ORRERY_SERVER", "For a client, the host name of the server that it is to use."),
      ("ORRERY_WORKSPACE", "For a client with a `workspace`, the path of that folder."),
      ("ORRERY_HISTORY", "For a client, the file to which it may write [a history](histories.md)."),
      ("ORRERY_CONTROL", "For a test program, the URL by which it [steers the run](control.md)."),
      (
        "ORRERY_SEED",
        "For a test program, the seed of the run, such as `0x2a`, or of the start that "
          + "[focused runs](variations.md#focused-runs) share."
      ),
      ("ORRERY_JOBS", "In the workload [`jobs`](jobs.md), the file to which workers report."),
      (
        "ORRERY_EVENTS",
        "In [elections and schedules](elections-and-schedules.md), the file to which nodes report events."
      ),
      (
        "ORRERY_MEMBER",
        "In a command that [adds or removes a member](operator-actions.md), the host name of that member."
      ),
      (
        "ORRERY_PROMOTED",
        "In the commands that move [a host name](application-faults.md#host-names), the node that takes it over."
      ),
      ("ANTITHESIS_OUTPUT_DIR", "The folder in which the Antithesis SDKs write their assertions."),
      ("ANTITHESIS_SDK_LOCAL_OUTPUT", "The file to which the Antithesis SDKs write assertions."),
      (
        "ORRERY_IN_SUITE",
        "Set while pytest or unittest runs a reordered suite, so that a nested runner keeps its order."
      ),
      (
        "ORRERY_HOOKS",
        "0 in a program's `env` omits [the preemption hooks](../guides/races.md#python-and-java) for Python and Java."
      ),
    ])

  private static let build = VariableGroup(
    heading: "Building Orrery",
    introduction: "`Package.swift` reads these; see [Building](../../CONTRIBUTING.md#building).",
    variables: [
      ("ORRERY_FAMILIES", "The families of built-in systems to build, with commas, or `none`."),
      ("ORRERY_TESTS", "The test targets to build, separated by commas."),
      ("ORRERY_DEBUGGER", "1 gives a debug build full debug information, and no optimisation."),
      ("ORRERY_STRICT", "1 turns warnings and slowly type-checked expressions into errors."),
      ("ORRERY_WHOLE_MODULES", "1 compiles each module of a debug build in one job; 0 does not."),
    ])

  static let tests = VariableGroup(
    heading: "Testing Orrery",
    introduction: "Orrery's own tests and [scripts](../../scripts/README.md) read these.",
    variables: [
      ("ORRERY_PROGRAM", "The program that the gate and the tests check in place of their build."),
      ("ORRERY_AUDITS", "If set, `swift test` also runs the audits, which are the slow tests."),
      ("ORRERY_ALLOW_SKIP", "The checks that the gate may skip, separated by commas."),
      ("ORRERY_KEPT", "0 makes the gate build in the checkout, and not in the kept build."),
      ("ORRERY_CONFORMANCE", "The folder of third-party histories on which checkers are tested."),
      ("ORRERY_SLOW_LINKS", "The prefixes of the scenarios that the audit of slow links runs."),
      ("ORRERY_RECORD_CALLS", "If set, the tests rewrite [System calls](system-calls.md)."),
      ("ORRERY_RECORD_DIGESTS", "If set, the tests rewrite the digests of the pinned runs."),

      ("ORRERY_RECORD_STORIES", "If set, the tests rewrite the golden stories."),
      ("ORRERY_RECORD_TRANSCRIPTS", "If set, the tests rewrite the protocols' transcripts."),
      ("ORRERY_SEED", "The seed of an earlier `scripts/nightly` that is to be repeated."),
      ("ORRERY_SUITES", "The folders of `examples/servers` that the nightly part `suites` runs."),
      ("ORRERY_SUITE_RUNS", "The number of runs in each campaign of that part, 100 by default."),
      (
        "ORRERY_SWEEP_RUNS", "The size of the nightly campaign of all scenarios, 50,000 by default."
      ),
      ("ORRERY_RELEASES", "The commits with which `scripts/checks/released-api` compares."),
      ("ORRERY_GUESTS", "A folder in which `scripts/checks/guests` keeps its root file systems."),
      ("ORRERY_MACOS_RIG", "A folder in which `scripts/checks/macos` keeps what it builds."),
      ("ORRERY_URL", "The Git URL from which the example Swift packages take Orrery."),
    ])

  private static let internals = VariableGroup(
    heading: "Internal",
    introduction: "Orrery sets these for its own use. Do not set them or rely on them.",
    variables: [
      ("ORRERY_PARENT", "The process ID of a worker's parent, so that the worker ends with it."),
      ("ORRERY_DEPRECATIONS_SHOWN", "Keeps a child process from repeating its parent's warnings."),
      ("ORRERY_COVERAGE_FOLDER", "The folder in which workers log the functions that runs reach."),
      (
        "ORRERY_SIGHTINGS_FILE",
        "The file in which workers log the workspace's files that runs use."
      ),
      ("ORRERY_IMAGE_<HASH>", "The digest of a resolved image, so that all workers use the same."),
      ("ORRERY_USER_<NAME>", "Your own value of a variable that Orrery overrides for its workers."),
      ("ORRERY_PADDING", "Pads a node's environment to a multiple of 4 KiB, to fix its stack."),
      ("ORRERY_PADDING_2", "Makes the number of a node's variables even, for the same reason."),
      ("ORRERY_TRIED", "Keeps a wrapper script in `/orrery/bin` from starting itself in a loop."),
    ])
}
