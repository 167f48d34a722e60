import Simulation
package import Text

/// The version of the format of scenarios and capsules, which their key `orrery` states.
package enum ScenarioFormat {
  /// The version that this code reads and writes.
  package static let version = 1

  static let key = "orrery"

  /// Refuses a file of a later version, and nothing else: any other error is the decoder's.
  package static func refuseLaterVersion(of source: SourceText) throws(ScenarioError) {
    guard let document = try? JSON5Parser.parse(source) else { return }
    try refuseLaterVersion(of: document, in: source)
  }

  /// Comes before any other key is read, because a later version may have changed all of them.
  package static func refuseLaterVersion(
    of document: JSON5Value, in source: SourceText
  ) throws(ScenarioError) {
    guard let value = document[[key]], case .integer(let stated) = value.kind, stated > version
    else { return }
    throw ScenarioError(
      in: source, at: value.span,
      "this file has format version \(stated), but this program reads version \(version)",
      hint: "read it with a newer Orrery")
  }
}

extension ScenarioFormat {
  /// The keys and values that the decoder accepts, apart from those that a system decodes.
  package static func form() -> ValueForm? {
    // The largest cluster and a disk of sectors, so that no key or value is ruled out.
    let roles = JSON5Value.object(of: [("server", .integer(ClusterShape.serverLimit))])
    let example = document(
      system: [("protocol", .text("any")), ("roles", roles)],
      clients: .object(of: [("count", .integer(1))])
    ).setting("disk", to: .object(of: [("sync", .text("1ms")), ("model", .text("sectors"))]))
    let samples: [(key: String, value: JSON5Value)] = [
      ("seed", .text("0x1")), ("message", .text("m1-n1")),
    ]
    return DecoderProbe(example: example, samples: samples) { document in
      do throws(ScenarioError) {
        _ = try scenario(of: document)
        return nil
      } catch {
        return error
      }
    }.form()
  }

  /// The keys of a file's outermost object, which take one attempt to find.
  package static func sections() -> [String] {
    let example: JSON5Value = document(
      system: [("protocol", .text("any")), ("roles", .object(of: [("server", .integer(1))]))],
      clients: .object(of: []))
    do throws(ScenarioError) {
      _ = try scenario(of: example.setting("?", to: .flag(true)))
    } catch {
      return error.allowedKeys
    }
    preconditionFailure("a scenario accepts no unknown key")
  }

  /// The smallest document with these sections.
  package static func document(
    system: [(key: String, value: JSON5Value)], clients: JSON5Value
  ) -> JSON5Value {
    .object(of: [
      (key, .integer(version)), ("name", .text("example")), ("summary", .text("An example.")),
      ("system", .object(of: system)), ("clients", clients),
      ("phases", .object(of: [("chaos", .text("2s")), ("quiet", .text("2s"))])),
    ])
  }

  /// Decodes a document that comes from no file.
  package static func scenario(of document: JSON5Value) throws(ScenarioError) -> Scenario {
    try Scenario(document, in: SourceText("", file: "an example"), isLegacy: false)
  }
}

extension Scenario {
  /// The same scenario with other options of its system, for probing; its document is not changed.
  package func replacingOptions(with value: JSON5Value) -> Scenario {
    var scenario: Scenario = self
    scenario.system.options = StrictValue(value, label: "options", in: source)
    return scenario
  }
}
