import Text

/// The migration of scenarios that count `system.servers` to the spelling with `system.roles`.
///
/// Both say `orrery: 1`. The migration changes the parsed document, and every value that it writes
/// has the span of the one it stands for, so errors point at the file as it is. What is malformed
/// is left for the decoder to refuse.
struct LegacySpelling {
  /// The protocols that existed in this spelling; no other will be added.
  enum KnownProtocol: String {
    case raft, locks, coordination, redlock, plans
  }

  /// The document before the migration.
  let written: JSON5Value
  let source: SourceText

  /// Whether a file is in this spelling; one with both keys is not, and `servers` is unknown in it.
  static func isUsed(by file: JSON5Value) -> Bool {
    file[serversPath] != nil && file[rolesPath] == nil
  }

  var knownProtocol: KnownProtocol? {
    written[["system", "protocol"]]?.string.flatMap(KnownProtocol.init(rawValue:))
  }

  var workload: String? { written[["clients", "workload"]]?.string }

  /// The whole document in the current spelling.
  func migrated() throws(ScenarioError) -> JSON5Value {
    // The file has no roles, so these come from settings or variations, and override its counts.
    let overrides = written[Self.rolesPath]
    var document = try withRoles().updating(Self.rolesPath) { roles in
      guard case .object(let members) = overrides?.kind else { return overrides ?? roles }
      return members.reduce(roles) { $0.setting($1.key, to: $1.value) }
    }
    for step in [withClientCount, withVictims, withMaxDown, withDistinctNodes, withProperties] {
      document = step(document)
    }
    return document
  }

  /// The count was optional, and its default was the workload's.
  private func withClientCount(_ document: JSON5Value) -> JSON5Value {
    guard knownProtocol != nil else { return document }
    return document.updating(["clients"]) { clients in
      guard clients[["count"]] == nil else { return clients }
      let count = JSON5Value(.integer(knownProtocol == .raft ? 4 : 3), at: clients.span)
      return clients.setting("count", to: count)
    }
  }
}

extension JSON5Value {
  /// The text, if this is one.
  var string: String? {
    if case .string(let text) = kind { text } else { nil }
  }

  /// The elements, if this is a list.
  var elements: [JSON5Value]? {
    if case .array(let elements) = kind { elements } else { nil }
  }

  /// The value with what stands at a path changed, or removed for nil; the same if nothing is there.
  func updating(_ path: [String], _ change: (JSON5Value) -> JSON5Value?) -> JSON5Value {
    changing(path, change) ?? self
  }
}
