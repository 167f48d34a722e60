/// Access to the options that only some verbs declare, for code that reads them on behalf of several verbs.
extension ParsedArguments {
  /// Returns whether a flag was given; false if the verb has no such flag.
  func isGiven(_ flag: FlagName) -> Bool { givenOptions.contains(flag.rawValue) }

  /// The value of an option; nil if it was not given, or if the verb has no such option.
  subscript<Value>(ifDeclared option: OptionName<Value>) -> Value? {
    command.takes(option) ? self[option] : nil
  }
}
