import Scenarios
import Terminal

/// How the revisions, the programs and the environment differ from those that a capsule or results record.
struct RunChanges {
  let revisions: [RevisionChange]
  /// A clause for each program or file that has changed.
  private(set) var programs: [String] = []
  /// A clause for each recorded variable or limit that is different or missing here.
  private(set) var lost: [String] = []
  /// The same for those that only this machine has.
  private(set) var added: [String] = []
  /// A clause for each recorded trait of the real machine that is different here.
  private(set) var machine: [String] = []

  /// Compares two records of external programs, if there are both.
  init(
    revisions: [RevisionChange] = [], from recorded: ProgramRecord? = nil,
    to present: ProgramRecord? = nil
  ) {
    self.revisions = revisions
    guard let recorded, let present else { return }
    for (name, old) in recorded.fingerprints.sorted(by: <) where present.fingerprints[name] != old {
      let isGone: Bool = present.fingerprints[name] == nil
      programs.append("\(PrintableText(name)) \(isGone ? "is missing or unused" : "has changed")")
    }
    for (name, old) in recorded.environment.sorted(by: <) where present.environment[name] != old {
      lost.append(Self.clause(for: name, from: old, to: present.environment[name]))
    }
    for (name, old) in (recorded.machine ?? [:]).sorted(by: <) {
      guard let new = present.machine?[name], new != old else { continue }
      machine.append(Self.clause(for: "the machine's \(name)", from: old, to: new))
    }
    for (name, new) in present.environment.sorted(by: <) where recorded.environment[name] == nil {
      added.append(Self.clause(for: name, from: nil, to: new))
    }
  }

  private static func clause(for name: String, from old: String?, to new: String?) -> String {
    let texts: [String] = [old, new].map { $0?.isEmpty == true ? "empty" : $0 ?? "not set" }
    return PrintableText("\(name) was \(texts[0]), and is \(texts[1]) here").description
  }

  var all: [String] { revisions.map(\.clause) + programs + lost + added + machine }

  /// Writes them to stderr below a heading, if there are any.
  func warn(_ heading: String) {
    guard !all.isEmpty else { return }
    let lines: [String] = all.flatMap { TextLayout.wrap($0, width: 76) }
    StandardError.write("\(Program.name): \(heading)\n" + lines.map { "  \($0)\n" }.joined())
  }
}
