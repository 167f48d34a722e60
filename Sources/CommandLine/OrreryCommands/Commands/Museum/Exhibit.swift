import OrreryPlatform

/// A page of the museum: something that one may believe of distributed systems, a campaign that shows it
/// broken, and one that shows what helps.
///
/// The pages lie in `museum/` among the scenarios. They are made to be read as they are, so their form
/// is that of their text: four headings behind the claim, and in each section paragraphs in a fixed order.
struct Exhibit {
  /// Something to ask a reader at the end.
  struct Reminder {
    let question: String
    let answer: String
  }

  /// The name of its file without the number, such as `failover-lost-write`.
  let name: String
  /// The belief in a few words, behind its number.
  let title: String
  /// Where *Designing Data-Intensive Applications* is about it, and on which paths it lies.
  let place: String
  let claim: String
  let situation: String
  /// What one may expect to happen.
  let choices: [String]
  /// What happens, beginning with the number of the right choice.
  let outcome: String
  /// The command that shows it, and what to look for in its story.
  let failure: (command: String, hint: String)
  /// The command that shows what helps, and why it does.
  let remedy: (command: String, reason: String)
  let reminders: [Reminder]

  /// The number by which one may call it.
  var number: Int { Int(title.prefix { $0.isNumber }) ?? 0 }

  /// The paths on which it lies, such as `weekend`.
  var paths: [String] {
    let list = place.split(separator: "Paths: ").last ?? ""
    return list.split { ",. ".contains($0) }.map(String.init)
  }

  /// The number of the right choice.
  var rightChoice: Int { outcome.firstMatch(of: /\d+/).flatMap { Int($0.output) } ?? 0 }

  /// Reads a page by the name of its file; nil if it is not one of an exhibit.
  init?(_ text: String, name: String) {
    let sections = text.split(separator: "\n## ").map(Self.paragraphs)
    guard sections.map(\.count) == [3, 3, 4, 3, 2] else { return nil }
    self.name = String(name.drop { !$0.isLetter })
    let (opening, question, event, help) = (sections[0], sections[1], sections[2], sections[3])
    (title, place, claim) = (opening[0], opening[1], opening[2])
    situation = question[1]
    choices = question[2].split(separator: #/\s*\d+\. /#).map(String.init)
    outcome = event[1]
    failure = (event[2], event[3])
    remedy = (help[1], help[2])
    reminders = sections[4][1].matches(of: #/- (.+?) \*(.+?)\*(?=$| - )/#).map {
      Reminder(question: String($0.output.1), answer: String($0.output.2))
    }
  }

  /// The paragraphs of a section, each as one line and without marks of headings and code.
  private static func paragraphs(of section: Substring) -> [String] {
    section.split(separator: "\n\n").map { paragraph in
      let lines = paragraph.split(separator: "\n").filter { !$0.hasPrefix("```") }
      var text = lines.joined(separator: " ").drop(while: "# ".contains)
      while text.last.map("# ".contains) == true { text.removeLast() }
      return String(text)
    }
  }
}
