import ProtocolKit

/// Which earlier versions of its subject a new schema is checked against, and in which direction.
enum Compatibility: String, Hashable, Sendable, CaseIterable {
  case none
  /// Consumers of the new schema read records of the latest version.
  case backward
  case backwardTransitive = "backward-transitive"
  /// Consumers of the latest version read records of the new schema.
  case forward
  case forwardTransitive = "forward-transitive"
  case full
  case fullTransitive = "full-transitive"
}

/// The registry's compatibility check.
struct CompatibilityCheck: Sendable {
  let mode: Compatibility
  let defects: SchemaEvolutionDefects

  private var isBackward: Bool {
    [.backward, .backwardTransitive, .full, .fullTransitive].contains(mode)
  }

  private var isForward: Bool {
    [.forward, .forwardTransitive, .full, .fullTransitive].contains(mode)
  }

  private var isTransitive: Bool {
    [.backwardTransitive, .forwardTransitive, .fullTransitive].contains(mode)
      && !defects.contains(.latestOnly)
  }

  /// The versions of a subject that a new schema is compared with.
  func compared(among versions: [SchemaVersion]) -> ArraySlice<SchemaVersion> {
    versions.suffix(mode == .none ? 0 : isTransitive ? versions.count : 1)
  }

  /// Why a schema cannot follow the versions of a subject; nil if it can.
  func objection(to schema: Schema, after versions: [SchemaVersion]) -> String? {
    if let flaw = flaw(in: schema) { return flaw }
    guard mode != .none, let latest = versions.last else { return nil }
    if !defects.contains(.tagReuse), let tag = releasedTag(by: schema, after: latest.schema) {
      return "tag \(tag) of \(latest) must be reserved"
    }
    for version in compared(among: versions).reversed() {
      if isBackward, let conflict = conflict(reader: schema, writer: version.schema) {
        return "it cannot read \(version): \(conflict)"
      }
      if isForward, let conflict = conflict(reader: version.schema, writer: schema) {
        return "\(version) cannot read it: \(conflict)"
      }
    }
    return nil
  }

  /// What makes a schema invalid in every mode.
  private func flaw(in schema: Schema) -> String? {
    for (index, field) in schema.fields.enumerated() {
      if schema.reserved.contains(field.tag) { return "\(field.name) has a reserved tag" }
      let earlier = schema.fields[..<index]
      if earlier.contains(where: { $0.tag == field.tag }) { return "two fields share a tag" }
      if earlier.contains(where: { $0.name == field.name }) { return "two fields share a name" }
    }
    return nil
  }

  /// A tag that a later field could take; every version passes this, so the latest stands for all.
  private func releasedTag(by schema: Schema, after latest: Schema) -> UInt64? {
    let removed = latest.fields.map(\.tag).filter { schema.field(tagged: $0) == nil }
    return (latest.reserved + removed).first { !schema.reserved.contains($0) }
  }

  private func conflict(reader: Schema, writer: Schema) -> String? {
    for field in reader.fields {
      guard let written = writer.field(tagged: field.tag) else {
        if writer.field(named: field.name) != nil { return "\(field.name) has another tag" }
        if field.defaultValue != nil || defects.contains(.requiredWithoutDefault) { continue }
        return "\(field.name) is missing and has no default"
      }
      if written.name != field.name { return "tag \(field.tag) has another name" }
      let isPromotion = written.type == .uint32 && field.type == .sint64
      if written.type != field.type, !isPromotion { return "\(field.name) has another type" }
    }
    return nil
  }
}
