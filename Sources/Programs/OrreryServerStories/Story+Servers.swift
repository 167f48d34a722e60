import Simulation
import Determinism
package import Exploration
import Histories
package import OrreryCapture
import ProtocolKit
import Supervisor
package import Reporting

/// The report on a failing run of real servers, from its events and what its programs sent, wrote and logged.
package struct ServerReport: Sendable {
  package let story: Story
  /// Empty unless it was asked for.
  package let bundle: [BundleLine]

  /// This is the module's entry point; it returns nil if nothing is violated.
  ///
  /// It tests the cause by `reruns` as far as `budget` allows, and a run with many system calls gets fewer of them.
  package init?(
    of record: RunRecord, capture: RunCapture, budget: RerunBudget, reruns: StoryReruns,
    hasBundle: Bool
  ) {
    guard let finding = record.outcome.finding, record.evidence != nil else { return nil }
    var servers: ServerStory = ServerStory(of: CapturedRun(record, capture: capture))
    guard let whole = StoryScope(of: record, along: servers.drawnEvents) else { return nil }
    let budget: RerunBudget = budget.limited(forCallsPerRun: capture.timedCalls)
    let reruns: StoryReruns = reruns.limited(to: budget)
    let ablation: Ablation? = reruns.ablation(whole.ablationStart)
    let cause: (ServerStory) -> Story.Cause? = servers.reduce(
      given: ablation, within: budget, by: reruns)
    let scope: StoryScope = StoryScope(of: servers.run.record, along: servers.drawnEvents) ?? whole
    // Any stall shifts where the faults strike, so beside a fault it would often seem to be needed.
    let stalls: StallVerdict? =
      budget.isThorough || servers.named.isEmpty
      ? StallVerdict(of: servers.run, by: reruns.allowingStalls(servers.omitted))
      : nil
    let teller: StoryTeller = StoryTeller(scope, ablation: ablation, traced: servers.tracedFaults)
    let diagram: Diagram = servers.labelling(teller.diagram)
    servers.scale = diagram.scale
    let all: StepRecord = StepRecord(of: servers.run)
    let choice: StepChoice = StepChoice(for: servers, among: all)
    let (captured, omitted): ([Story.Step], Int) = servers.timeline(of: all, chosenBy: choice)
    let steps: [Story.Step] = captured.isEmpty ? teller.eventSteps : captured
    let test: (headline: String, reasons: [String])? =
      servers.testVerdict ?? servers.invariantVerdict
    bundle = hasBundle ? servers.bundle(of: all, chosenBy: choice) : []
    story = Story(
      headline: test?.headline ?? servers.interruption + teller.headline,
      property: finding.property, key: teller.key,
      clients: teller.clients.map { servers.labelling($0.seen, of: $0.operation) },
      happened: stalls?.adding(to: steps) ?? steps,
      why: (test?.reasons ?? teller.reasons) + servers.remarks(omitting: omitted),
      needed: teller.needed,
      faults: teller.faultLines, diagram: diagram, is_cut: teller.isCut, roles: teller.roles,
      cycle: teller.cycle, cause: stalls?.adding(to: cause(servers)) ?? cause(servers),
      mechanism: teller.outageCycle)
  }
}

extension ServerStory {
  /// Becomes the story of the smallest rerun that fails, with its faults named and its write dyed.
  ///
  /// Returns what words the cause, which needs the story's scale of time.
  fileprivate mutating func reduce(
    given ablation: Ablation?, within budget: RerunBudget, by reruns: StoryReruns
  )
    -> (ServerStory) -> Story.Cause?
  {
    let trials: FaultTrials? =
      ablation == nil && budget.faultReruns > 0
      ? FaultTrials(for: self, by: reruns.omittingFaults) : nil
    if let omitted = trials?.omitted, earlier.contains(where: { omitted.contains($0.entry) }),
      let (record, capture) = reruns.recording(omitted)
    {
      self = ServerStory(of: CapturedRun(record, capture: capture))
      self.omitted = omitted
    }
    let needed: [Int] = ablation?.blamedEntries(of: run.record.plan) ?? []
    let blamed: [Int] = impacts.reversed().map(\.entry).filter {
      needed.contains($0) || $0 == trials?.deciding
    }
    let writes: [CapturedRun.Call] = run.soughtWrites(
      near: impacts.first { $0.entry == blamed.first }?.moment)
    follow(oneOf: writes, by: reruns)
    nameFaults(blaming: blamed)
    decode(by: reruns)
    return { story in
      guard !story.impacts.isEmpty || trials != nil else { return nil }
      let name: String? = blamed.isEmpty ? nil : story.named.first.flatMap(story.name)
      // The table of an ablation has its verdicts.
      var cause: Story.Cause =
        trials?.cause(in: story, commands: reruns.command)
        ?? Story.Cause(
          fault: name, is_needed: name != nil, reruns: 0, text: ablation == nil ? Self.untested : ""
        )
      cause.text = [cause.text, story.countOfOtherFaults ?? ""].filter { !$0.isEmpty }.joined(
        separator: " ")
      return cause
    }
  }

  /// Dyes the first write; if that leaves a wrong total as it is, bisects the others for a transfer that changes it.
  private mutating func follow(oneOf writes: [CapturedRun.Call], by reruns: StoryReruns) {
    func twin(with dye: Dye?) -> DyeMarks? {
      guard let dye, let (record, capture) = reruns.dyeing(omitted, dye) else { return nil }
      var marks: DyeMarks = DyeMarks(of: dye, in: run, beside: capture)
      marks.otherTotal = run.changedTotal(in: record, partingAt: marks.parting)
      return marks
    }
    guard var chosen = writes.first else { return }
    var found: DyeMarks? = twin(with: run.dye(of: chosen))
    var rest: ArraySlice<CapturedRun.Call> =
      found != nil && found?.otherTotal == nil ? writes.dropFirst() : []
    while !rest.isEmpty {
      let half: ArraySlice<CapturedRun.Call> = rest.prefix(max(1, rest.count / 2))
      let marks: DyeMarks? = twin(with: .amounts(of: half.map(\.id.position)))
      if marks?.otherTotal == nil {
        rest = rest.dropFirst(half.count)
      } else if half.count > 1 {
        rest = half
      } else {
        (chosen, found, rest) = (half[half.startIndex], marks, [])
      }
    }
    include(chosen)
    marks = found
  }

  private mutating func decode(by reruns: StoryReruns) {
    guard run.capture.decoder != nil else { return }
    let unknown: [CapturedMessage] = run.capture.messages.filter {
      $0.role == .opaque && $0.sent.event > 0
    }
    let bytes: [String] = unknown.map {
      run.capture.masked($0.bytes).hexadecimal
    }
    for (message, text) in zip(unknown, reruns.decoding(bytes, run.capture) ?? [])
    where !text.isEmpty {
      decoded[ObjectIdentifier(message)] = run.capture.printable(text)
    }
  }

  /// The headline and the reasons of the failure report for a failed test; nil if no failed assertion is known.
  fileprivate var testVerdict: (headline: String, reasons: [String])? {
    guard let test = failure.test, let assertion = test.assertion else { return nil }
    let failed: FailedTest? = run.record.outcome.finding?.subject?.test
    let course: String = failed?.course ?? "failed"
    let reason: String =
      switch failed?.verdict {
      case .wrongAnswer: "A fault may give a test an error, but must not give it a wrong answer."
      case .wrongWrite: "A retry must not apply a write twice."
      case .afterHeal:
        "Once the faults have healed and the servers are ready, every test must pass again."
      case nil: "A test must pass under every fault of its scenario."
      }
    return (
      "\(test.name) \(course): \(assertion)" + (test.place.map { " (\($0))" } ?? ""),
      [reason]
    )
  }

  /// The sentence that names the tests which a hang has interrupted, with a space after it; empty if there are none.
  fileprivate var interruption: String {
    run.record.outcome.finding?.subject?.interruption.map { "\($0). " } ?? ""
  }

  /// Returns a row of the report's table of operations, reworded in the workload's terms if it is about locks, jobs or
  /// leaders.
  fileprivate func labelling(_ seen: Story.Observation, of operation: OperationID)
    -> Story.Observation
  {
    guard let call = calls.first(where: { $0.id == operation }),
      ["inc", "submit", "start", "done"].contains(call.function) || run.isServer(call.node)
    else { return seen }
    var labelled: Story.Observation = seen
    labelled.readable_text = call.request
    return labelled
  }
}
