import Terminal
import Testing

@testable import OrreryCommands

struct HelpTextTests {
  private var pages: [String] {
    [HelpText().overview()] + CommandTable.orrery.commands.map { HelpText().page(about: $0) }
  }

  @Test func `no help page is wider than 80 columns`() {
    for page in pages {
      for line in page.split(separator: "\n") { #expect(line.count <= 80, "\(line)") }
      #expect(!page.split(separator: "\n").contains { $0.last == " " })
    }
  }

  @Test func `the overview lists every visible verb and every exit code`() {
    let overview = HelpText().overview()
    for command in CommandTable.orrery.commands {
      #expect(overview.contains("\n  \(command.name) ") == !command.isHidden, "\(command.name)")
    }
    for code in ExitCode.allCases {
      #expect(overview.contains("\(code.rawValue)  \(code.meaning)"))
    }
  }

  @Test func `the overview has each verb once, under its task`() {
    let names = CommandTable.orrery.commands.map(\.name)
    #expect(Set(names).count == names.count)
    #expect(HelpText().overview().contains("\nLOOK AT ONE RUN\n  run          Try"))
    #expect(CommandTable.orrery.commands.prefix(3).map(\.name) == ["fuzz", "replay", "study"])
  }

  private static let replayPage = """
    orrery replay: Repeat a run from its seed, to see its failure or to try a fix

    USAGE
      orrery replay RUN... [--replay SEED] [--log] [--properties] [--record]
             [--expect-digest HEX] [--debug EVENT] [--gdb NODE] [--calls NODE]
             [--keep] [--follow] [--pcap FILE] [--bundle FILE] [--without FAULTS]
             [--no-story] [--no-diagram] [--width N]

    ARGUMENTS
      RUN  SCENARIO@SEED, a finding (F-...), or capsule files and directories.

    OPTIONS
      --replay SEED        Use the run with this seed, as SCENARIO@SEED does.
      --log                Print every event of the run.
      --properties         List every property, and the faults of each role.
      --record             Record this run in ./traces/ as a golden trace, which
                           later replays of it must match.
      --expect-digest HEX  Exit with code 3 unless the run's digest, the hash of all
                           its events, is HEX.
      --debug EVENT        Stop an external program for gdb or delve before the
                           event with this number; --log shows the numbers.
      --gdb NODE           Let gdb attach to this node during the replay;
                           NODE:PROGRAM chooses one of its programs.
      --calls NODE         Print the system calls of an external program.
      --keep               Keep the logs and files of real servers, even if the run
                           passes.
      --follow             Print the logs of real servers while they run.
      --pcap FILE          Write the traffic of real servers, for Wireshark.
      --bundle FILE        Write the story of real servers and all their steps as
                           JSON lines, for scripts.
      --without FAULTS     Leave these faults out of a run of real servers; its
                           story gives such commands.
      --no-story           Omit the story of a violation.
      --no-diagram         Omit the space-time diagram.
      --width N            Format the story for N columns.

    GLOBAL OPTIONS
      -q, --quiet                    Print results only, without progress or hints.
          --json                     Print results as JSON, one document or one
                                     record per line.
          --plain                    Print tab-separated records, one per line.
          --color auto|always|never  Colour the output (default: auto, only on a
                                     terminal).
          --ascii                    Draw with ASCII characters only.
      -C, --directory DIR            Change to this directory first.
          --scenarios DIR            Look up scenario names in this directory.
          --allow COMMAND            Let a scenario start exactly this command; may
                                     be repeated.
          --allow-scenario           Let the scenarios that you name start all their
                                     commands.
          --limit NAME=VALUE         Change one of Orrery's limits, such as
                                     tmp=4GiB; may be repeated.
      -h, --help                     Show help for a verb, or an overview.
          --version                  Print the version.

    EXAMPLE
      orrery replay raft/swarm@0x2a

    """

  @Test func `a verb's page shows usage, arguments, options and an example`() {
    #expect(HelpText().page(about: .replay) == Self.replayPage)
  }

  @Test func `every example in the table is a command line that parses`() throws {
    for command in CommandTable.orrery.commands {
      let words = command.example.split(separator: " ").map(String.init)
      #expect(words.first == "orrery" && words.dropFirst().first == command.name)
      _ = try ArgumentParser.parse(Array(words.dropFirst()))
    }
  }

  @Test func `no option of a verb hides a global one or another of its own`() {
    for command in CommandTable.orrery.commands {
      let options = command.options + GlobalOptions.specifications
      let names = options.map(\.name)
      for (index, name) in names.enumerated() { #expect(!names[..<index].contains(name)) }
      #expect(command.positionals.dropLast().allSatisfy { !$0.isRepeated })
      #expect(command.positionals.drop(while: \.isRequired).allSatisfy { !$0.isRequired })
    }
  }

  @Test func `of several exit codes the most serious one is reported`() {
    #expect(ExitCode.worst([.clean, .inconclusive, .violation]) == .violation)
    #expect(ExitCode.worst([.violation, .nondeterminism]) == .nondeterminism)
    #expect(ExitCode.worst([.nondeterminism, .internalError]) == .internalError)
    #expect(ExitCode.worst([]) == .clean)
  }
}
