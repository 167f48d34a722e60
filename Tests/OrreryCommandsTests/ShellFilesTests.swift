import Foundation
import Testing

@testable import OrreryCommands

/// What is installed beside the program: manual pages, and completions for fish.
@Suite struct ShellFilesTests {
  /// Runs a program of this machine on a text; nil if it is not installed.
  private func output(of program: String, arguments: String..., input: String) throws -> String? {
    guard FileManager.default.isExecutableFile(atPath: program) else { return nil }
    let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
    try Data(input.utf8).write(to: file)
    defer { try? FileManager.default.removeItem(at: file) }
    let (process, pipe) = (Process(), Foundation.Pipe())
    process.executableURL = URL(fileURLWithPath: program)
    process.arguments = arguments + [file.path]
    (process.standardOutput, process.standardError) = (pipe, pipe)
    try process.run()
    let data = pipe.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    return String(decoding: data, as: UTF8.self)
  }

  @Test func `man understands every page and shows every option`() throws {
    for command in CommandTable.orrery.commands {
      let page = ManualPage.text(about: command)
      #expect(page.hasPrefix(".TH ORRERY-\(command.name.uppercased()) 1 "))
      for option in command.visibleOptions {
        #expect(page.contains("\\-\\-" + option.name.replacing("-", with: "\\-")))
      }
      let shown = try output(of: "/usr/bin/groff", arguments: "-man", "-Tascii", "-ww", input: page)
      #expect(!(shown?.contains("warning") ?? false), "\(shown ?? "")")
    }
    let overview = ManualPage.text()
    #expect(overview.contains(".SH SEE ALSO") && overview.contains(".BR orrery\\-fuzz (1)"))
  }

  @Test func `fish understands its script`() throws {
    let script = FishCompletions.text()
    #expect(script.contains("complete -c orrery -n '__fish_seen_subcommand_from fuzz' -l runs -r "))
    #expect(script.contains("-a '(orrery completions names)'"))
    if let complaints = try output(of: "/usr/bin/fish", arguments: "--no-execute", input: script) {
      #expect(complaints.isEmpty)
    }
  }
}
