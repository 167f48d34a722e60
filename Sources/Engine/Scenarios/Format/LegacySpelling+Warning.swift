import Text

extension LegacySpelling {
  /// One line with every edit that the migration made; nil if it made none.
  ///
  /// It lists all of them, because a file that only gets its roles may silently check less.
  func warning(migratedTo document: JSON5Value) -> String? {
    let edits = written.edits(toward: document, below: [])
    guard !edits.isEmpty else { return nil }
    let places: [SourceSpan] = [Self.serversPath, ["system"]].compactMap { written[$0]?.span }
    let place: SourceSpan = places.first { $0.origin == nil } ?? written.span
    let additions = edits.compactMap { edit in edit.value.map { "\(edit.path)=\($0)" } }
    let removals = edits.filter { $0.value == nil }.map(\.path)
    let advice = [("write", additions), ("remove", removals)].filter { !$0.1.isEmpty }
      .map { "\($0) \($1.joined(separator: ", "))" }.joined(separator: "; ")
    return source.warning(at: place, saying: "deprecated spelling: \(advice)")
  }
}

extension JSON5Value {
  /// The values that differ in another document, by their paths; nil for one that it lacks.
  fileprivate func edits(
    toward new: JSON5Value, below path: [String]
  ) -> [(path: String, value: String?)] {
    let edit = { (path: [String], value: JSON5Value?) in
      (path: path.joined(separator: "."), value: value.map { JSON5Writer.line($0) })
    }
    guard case .object = kind, case .object = new.kind else {
      return JSON5Writer.line(self) == JSON5Writer.line(new) ? [] : [edit(path, new)]
    }
    let removed = children.filter { new[[$0.step]] == nil }.map { edit(path + [$0.step], nil) }
    return removed
      + new.children.flatMap { key, value in
        self[[key]]?.edits(toward: value, below: path + [key]) ?? [edit(path + [key], value)]
      }
  }
}
