import ProtocolKit
import Simulation
import SystemKit
import Text

/// What a scenario can set and check for one protocol, as its own decoders and declarations tell.
struct ProtocolReference: Encodable {
  /// A key that a scenario can set.
  struct Option: Encodable {
    /// Nested keys are joined by dots, as in an override.
    let name: String
    let allowed: String
    /// As JSON5; nil if the key is unset by default, or its decoder declares no default.
    let `default`: String?
    /// The workloads with which the key exists, unless that is all of them.
    var only_with: [String]?
  }

  /// A workload with the keys of the section `clients`, besides `workload` and `count`.
  struct Workload: Encodable {
    let name: String
    let options: [Option]
  }

  /// A property that is checked on the history.
  struct Checker: Encodable {
    let name: String
    let summary: String
  }

  let options: [Option]
  /// The options that `system.nodes` may set.
  let per_node: [String]
  let workloads: [Workload]
  let invariants: [String]
  let checkers: [Checker]
  let defects: [String]
  let marks: [String]

  init(_ system: System) {
    let reference = system.reference()
    let all = ValueForm.union(of: reference.compactMap(\.options))
    let known = reference.filter { $0.options != nil }
    let names = known.map { Self.options(in: $0.options?.keys ?? []).map(\.name) }
    options = Self.options(in: all?.keys ?? []).map { option in
      var option = option
      let users = zip(known, names).filter { $1.contains(option.name) }.map(\.0.name)
      if users.count < known.count { option.only_with = users }
      return option
    }
    per_node = Self.options(in: all?.perNodeKeys ?? []).map(\.name)
    workloads = reference.filter { !$0.name.isEmpty }.map { workload in
      let keys = (workload.clients?.keys ?? []).filter { !["workload", "count"].contains($0.name) }
      return Workload(name: workload.name, options: Self.options(in: keys))
    }
    invariants = system.rules.map(\.slug)
    checkers = system.judges.map { Checker(name: $0.name, summary: $0.summary) }
    defects = system.defects
    marks = (system.marks + WorldMark.allCases.map(\.rawValue)).reduce(into: []) { marks, mark in
      if !marks.contains(mark) { marks.append(mark) }
    }
  }

  /// One option for each value; an object with a default of its own, such as `mix`, stays one option.
  private static func options(in keys: [ValueForm.Key], below prefix: String = "") -> [Option] {
    keys.flatMap { key in
      let name = prefix + key.name
      guard case .object(let inner) = key.form else {
        return [Option(name: name, allowed: "\(key.form)", default: text(of: key))]
      }
      guard let first = inner.first,
        inner.allSatisfy({
          $0.form == first.form && $0.form.keys.isEmpty && $0.writtenDefault == nil
        }
        )
      else { return options(in: inner, below: name + ".") }
      let allowed = "{ \(inner.map(\.name).joined(separator: ", ")) }, each \(first.form)"
      return [Option(name: name, allowed: allowed, default: text(of: key))]
    }
  }

  private static func text(of key: ValueForm.Key) -> String? {
    key.writtenDefault.map(JSON5Writer.line)
  }
}
