import Text

/// Merges a Compose file with a later one, such as its override file, as Compose does.
extension ComposeReader {
  /// The keys whose later value replaces the earlier one, although it is a list.
  private static let replaced: [String] = ["command", "entrypoint", "test"]
  /// The keys that may be a list of `NAME=VALUE` or a mapping, and are merged by their names.
  private static let named: [String] = ["environment", "args", "labels"]

  static func merging(_ later: JSON5Value, into base: JSON5Value, under key: String = "")
    -> JSON5Value
  {
    let (old, new): (JSON5Value, JSON5Value) = (
      longForm(of: base, under: key), longForm(of: later, under: key)
    )
    switch (old.kind, new.kind) {
    case (.object, .object):
      return new.children.reduce(old) { all, child in
        all.setting(
          child.step,
          to: all[[child.step]].map { merging(child.value, into: $0, under: child.step) }
            ?? child.value)
      }
    case (.array, .array) where !replaced.contains(key):
      let added: [String] = new.children.map { identity(of: $0.value, under: key) }
      return .list(
        (old.children.filter { !added.contains(identity(of: $0.value, under: key)) } + new.children)
          .map(\.value))
    case (.object, .null): return old
    default: return later
    }
  }

  private static func longForm(of value: JSON5Value, under key: String) -> JSON5Value {
    if key == "build", let context = value.scalar {
      return .object(of: [("context", .text(context))])
    }
    if key == "env_file", value.scalar != nil { return .list([value]) }
    guard case .array = value.kind else { return value }
    if ["depends_on", "networks"].contains(key) {
      return .object(of: value.scalars.map { ($0, .object(of: [])) })
    }
    guard named.contains(key) else { return value }
    return value.scalars.reduce(.object(of: [])) { all, entry in
      all.setting(
        entry.before("=") ?? entry,
        to: .text(entry.before("=").map { String(entry.dropFirst($0.count + 1)) } ?? "${\(entry)-}")
      )
    }
  }

  /// What makes two entries of a list the same; for mounts, that is their target.
  private static func identity(of entry: JSON5Value, under key: String) -> String {
    let target: String? =
      key == "volumes" ? (entry.scalar.map(volume) ?? entry)[["target"]]?.scalar : nil
    return target ?? JSON5Writer.line(entry)
  }
}
