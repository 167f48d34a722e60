import Exploration
public import OrreryExhaustion
import OrreryPlatform
public import ProtocolKit
import Reporting
import Terminal
public import Testing

/// Visits every state of a small cluster, and records a shortest counterexample as an issue of the test.
///
/// A search that is cut short, or that had nothing to judge, is an issue too.
///
/// - Parameters:
///   - machine: What every node runs. Its own `Rules`, if it has any, are checked too.
///   - nodes: How many servers there are; only they crash.
///   - clients: How many nodes follow them.
///   - configuration: What the nodes are told. It may be left out if it is `Void`, or the `Membership` of the servers.
///   - bounds: What may happen, and how often.
///   - symmetry: The groups of interchangeable nodes.
///   - history: A model or checker of `orrery check` for what clients see, such as `register`.
///   - properties: Named conditions on the machines.
///   - maxStates: After how many states to give up.
///   - sourceLocation: Where an issue is recorded.
///   - always: The invariant. It may throw a ``Violation`` to say what is wrong.
///   - eventually: What must hold once all nodes are up and no message, timer or sync is pending.
/// - Returns: The verdict with its counts; nil if the arguments were refused.
@discardableResult
public func exhaust<Machine: StateMachine & Hashable>(
  _ machine: Machine.Type, nodes: Int, clients: Int = 0,
  configuration: Machine.Configuration? = nil,
  bounds: ModelBounds = ModelBounds(), symmetry: [SymmetricNodes] = [], history: String? = nil,
  properties: [ClusterProperty<Machine>] = [], maxStates: Int = 2_000_000,
  sourceLocation: SourceLocation = #_sourceLocation, always: ClusterProperty<Machine>.Check? = nil,
  eventually: ClusterProperty<Machine>.Check? = nil
) -> ModelVerdict? where Machine.Message: Hashable, Machine.Rules: Hashable {
  let implied: [Any] = [Membership.first(min(max(nodes, 1), 64)), ()]
  guard let told = configuration ?? implied.compactMap({ $0 as? Machine.Configuration }).first
  else {
    Issue.record(
      Comment(
        rawValue: "the nodes need a \(Machine.Configuration.self): pass it as configuration:"),
      sourceLocation: sourceLocation)
    return nil
  }
  let closures: [ClusterProperty<Machine>?] = [
    always.map { .always("always", $0) }, eventually.map { .eventually("eventually", $0) },
  ]
  let model: ClusterModel = ClusterModel(
    "\(Machine.self)", of: machine, servers: nodes, clients: clients, bounds: bounds,
    symmetry: symmetry,
    history: history, properties: properties + closures.compactMap(\.self)
  ) { _ in told }
  return exhaust(model, maxStates: maxStates, sourceLocation: sourceLocation)
}

/// The same for a declared model, such as one that a program also offers to `orrery exhaust`.
///
/// It gives up after `maxStates`, or when the process has grown by `maxBytes`.
@discardableResult
public func exhaust(
  _ model: ClusterModel, maxStates: Int = 2_000_000, maxBytes: Int = 2 << 30,
  sourceLocation: SourceLocation = #_sourceLocation
) -> ModelVerdict? {
  let before: Int = MemoryGauge.own.resident.total
  let verdict: ModelVerdict
  do {
    verdict = try model.search { progress in
      if progress.states > maxStates {
        return "it has more states than maxStates (\(TextLayout.grouped(maxStates)))"
      }
      let growth: Int = MemoryGauge.own.resident.total - before + progress.imminentBytes
      return growth > maxBytes ? "it needs more memory than maxBytes (\(maxBytes >> 20) MiB)" : nil
    }
  } catch {
    Issue.record(Comment(rawValue: error.description), sourceLocation: sourceLocation)
    return nil
  }
  guard verdict.outcome != .valid else {
    warn(about: model.bounds, given: verdict, at: sourceLocation)
    return verdict
  }
  var lines: [String] = ModelText(verdict, width: 80).lines.map(\.text)
  if let record = verdict.counterexample, let story = Story(record) {
    lines += [""] + StoryText(story, width: 80).lines.map(\.text)
    if Test.current != nil {
      Attachment.record(
        RunPage(record, story: story, replay: "swift test").html, named: "counterexample.html")
    }
  }
  Issue.record(
    Comment(rawValue: LogText(lines.joined(separator: "\n")).description),
    sourceLocation: sourceLocation)
  return verdict
}

/// Who has not chosen the bound may not know that it hid states.
private func warn(
  about bounds: ModelBounds, given verdict: ModelVerdict, at location: SourceLocation
) {
  let usual: Int = ModelBounds().timeouts
  guard bounds.timeouts == usual, Test.current != nil,
    let remark = verdict.remarks.first(where: { $0.hasPrefix("the bound on timeouts") })
  else { return }
  let text: String =
    "\(remark); it is \(usual) by default, so try ModelBounds(timeouts: \(2 * usual))"
  Issue.record(Comment(rawValue: text), severity: .warning, sourceLocation: location)
}
