import Determinism
import OrreryCapture
import ProtocolKit
import Supervisor

/// Gives a node the files of its role, and what its setup command makes of them.
struct Installer {
  let cluster: Cluster

  private var verdicts: Verdicts { cluster.verdicts }

  func installFiles(of node: HostedNode) {
    let plan: HostPlan = cluster.options.plan.unvaried
    guard node.host.install(plan.copies(of: node.program.files)) else {
      let missing: String = Sentence.list(node.program.sources.filter { !plan.hasFile("./" + $0) })
      let what: String = node.host.uncopiedPath ?? (missing.isEmpty ? "its files" : missing)
      return verdicts.fail(
        .starts, "lacks a file", at: node, detail: "cannot read \(what) in \(plan.folder)")
    }
    guard let setup = node.program.setup else { return }
    let command: ServerCommand = node.program.expand(setup, with: node.variables)
    let prepared: SetupResult = SetupResult.cached(
      SetupResult.Recipe(
        plan: plan, node: node.id.denseIndex, user: node.program.user, files: node.program.files,
        command: command), instruments: cluster.context.instruments
    ) { lines, now in
      for line in lines { cluster.log.recording?.add(line, of: node.id.denseIndex, at: nil) }
      cluster.offerStatus(at: now) { $0.text(ofSetupOf: node) }
    }
    plan.secrets.learn(prepared.learnedSecrets)
    cluster.log.add(output: prepared.checksum, of: node, at: 0, isOfSetup: true)
    verdicts.note(refused: prepared.refusedCalls, to: node, at: 0)
    // That the setup has got on says nothing about the server.
    if prepared.complaint == nil, cluster.isBooting { verdicts.refusals.forget(node.id) }
    verdicts.judge(assertions: prepared.assertions, of: node)
    verdicts.judgeUnendedAssertion(of: node)
    install(prepared, of: setup, on: node)
  }

  /// Gives a node the result of its setup, or says why there is none.
  private func install(_ prepared: SetupResult, of setup: [String], on node: HostedNode) {
    let plan: HostPlan = cluster.options.plan
    if prepared.complaint != nil, let hit = prepared.limitHit {
      verdicts.stop(at: hit.caveat(of: node, under: plan.limits), under: .starts)
    } else if let limit = prepared.end?.caveat(
      of: node.title, under: plan.limits(ofNode: node.id.denseIndex), place: "its setup")
    {
      verdicts.stop(at: limit, under: .starts)
    } else if let complaint = prepared.complaint {
      for line in prepared.lastLines { node.log.add(line) }
      cluster.log.noteCertificateErrors(in: prepared.lastLines, of: node)
      let hint: String? = prepared.end.flatMap(
        node.mistakes(under: cluster.options, of: setup).cause)
      verdicts.fail(
        .starts, "failed its setup", at: node, detail: "ran its setup, which \(complaint)",
        hints: [hint].compactMap(\.self), cause: prepared.end)
    } else if !node.host.install(prepared) {
      verdicts.fail(
        .starts, "lacks a file", at: node, detail: "cannot copy the result of its setup")
    }
  }
}
