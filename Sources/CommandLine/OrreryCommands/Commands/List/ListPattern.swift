import OrreryPlatform

/// Selects entries of a list by name, by family or by a shell pattern, ignoring case.
struct ListPattern {
  let text: String

  /// The entries whose name or one of whose groups is the text; failing that, those whose name matches it.
  func selected<Entry>(
    from entries: [Entry], names: (Entry) -> (name: String, groups: [String])
  ) -> [Entry] {
    let wanted = text.lowercased()
    let exact = entries.filter { entry in
      let (name, groups) = names(entry)
      return ([name] + groups).contains { $0.lowercased() == wanted }
    }
    guard exact.isEmpty else { return exact }
    let glob = wanted.contains { "*?[".contains($0) } ? wanted : "*\(wanted)*"
    return entries.filter { fnmatch(glob, names($0).name.lowercased(), 0) == 0 }
  }
}
