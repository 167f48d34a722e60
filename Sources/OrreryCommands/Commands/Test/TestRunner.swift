/// What `orrery test` runs in place of the command of a runner that it knows.
enum TestRunner {
  /// The command, with the options that make its runner name every test.
  static func prepare(_ words: [String], in context: CommandContext) throws(CommandFailure)
    -> [String]
  {
    let names: [String] = words.map { String($0.split(separator: "/").last ?? "") }
    var words: [String] = words
    // An option of the user's comes later, and so counts.
    if let place = names.firstIndex(where: ["pytest", "pytest-3", "py.test"].contains),
      place == 0 || ["-m", "run"].contains(words[place - 1])
    {
      words.insert("-rfEsp", at: place + 1)
    } else if let place = names.firstIndex(of: "unittest"), place > 0, words[place - 1] == "-m" {
      words.append("-v")
    }
    return words
  }
}
