import Testing
import Text

/// A decoder is described by what it does.
struct DecoderProbeTests {
  private func form(
    _ decode: @escaping (inout StrictObject) throws(ScenarioError) -> Void
  ) -> ValueForm? {
    DecoderProbe { value in
      do throws(ScenarioError) {
        try StrictValue(value, label: "a test", in: SourceText("", file: "a")).object(decode)
        return nil
      } catch {
        return error
      }
    }.form()
  }

  @Test func `keys are found with their types, bounds and choices`() throws {
    let keys = try #require(
      form { (section) throws(ScenarioError) in
        let _: Int = try section.required("size").integer(in: 2...9)
        _ = try section.optional("mode")?.choice(of: "mode", among: ["a", "b"])
        _ = try section.optional("waits")?.list { (wait) throws(ScenarioError) in
          try wait.duration()
        }
        if let refused = section.optional("refused") { throw refused.failure("never") }
      }
    ).keys
    #expect(keys.map(\.name) == ["size", "mode", "waits"])
    #expect(keys.map(\.form) == [.integer(2...9), .choice(["a", "b"]), .list(.duration)])
    #expect(keys.map(\.isRequired) == [true, false, false])
  }

  @Test func `a required choice is tried with each value`() throws {
    let keys = try #require(
      form { (section) throws(ScenarioError) in
        let kind = try section.required("kind").choice(of: "kind", among: ["left", "right"])
        _ = try section.required(kind).boolean()
      }
    ).keys
    #expect(keys.map(\.name) == ["kind", "left", "right"])
    #expect(keys.map(\.isRequired) == [true, false, false])
  }

  @Test func `free keys make a map`() {
    let found = form { (section) throws(ScenarioError) in
      for key in section.keys { _ = try section.required(key).probability() }
    }
    #expect(found == .map(.probability))
  }
}
