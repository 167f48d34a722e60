package import OrreryCapture
package import OrreryImages
package import OrreryTCP

/// A proxy for a `ServerHost` that passes each call, with all its arguments, to a `TapeHead` to be recorded or
/// replayed.
package struct TapedHost {
  private let head: TapeHead
  private let nodeIndex: Int

  package init(_ nodeIndex: Int, of head: TapeHead) {
    (self.nodeIndex, self.head) = (nodeIndex, head)
  }

  private func call<Result>(
    _ input: @autoclosure () -> some Hashable = 0, line: Int = #line,
    _ work: @escaping (any ServerHost) -> Result
  ) -> Result {
    head.call(on: nodeIndex, given: input(), line: line, work: work)
  }

  package var name: String { head.hosts[nodeIndex].name }
  package var image: ContainerImage? { head.hosts[nodeIndex].image }
  package var capture: RunCapture? { head.hosts[nodeIndex].capture }
  package var doubtAboutDisk: String? { call { $0.doubtAboutDisk } }
  package var uncopiedPath: String? { call { $0.uncopiedPath } }
  package var history: [UInt8]? { call { $0.history } }
  package var writtenXML: [[UInt8]] { call { $0.writtenXML } }
  package var hasExceededCapacity: Bool { call { $0.hasExceededCapacity } }
  package var unresolvedMarks: [BreakpointPlan.Mark] { call { $0.unresolvedMarks } }
  package var diskErrors: (full: Int, failed: Int) { call { $0.diskErrors } }
  package var antithesisFiles: AntithesisFiles { call { $0.antithesisFiles } }
  package var ports: PortSurvey { call { $0.ports } }
  package var survey: ProgramSurvey { call { $0.survey } }
  package var places: [ThreadPlace] { call { $0.places } }
  package var processes: [ProcessSummary] { call { $0.processes } }
  package var testUses: [TestUse] { call { $0.testUses } }

  package func install(_ files: [(source: String, name: String)]) -> Bool {
    call(files.map { [$0, $1] }) { $0.install(files) }
  }

  package func install(_ setup: SetupResult) -> Bool {
    call(setup.recipe) { setup.host.map($0.install(filesOf:)) ?? false }
  }

  package func start(_ command: ServerCommand, seed: UInt64) throws(ProgramFailure) {
    try call([command, seed] as [AnyHashable]) { host in
      Result { () throws(ProgramFailure) in try host.start(command, seed: seed) }
    }.get()
  }

  package func execute(_ command: ServerCommand) throws(ProgramFailure) -> Int {
    try call(command) { host in Result { () throws(ProgramFailure) in try host.execute(command) } }
      .get()
  }

  package func run(at now: RawInstant, wallClock: RawInstant) -> HostStep {
    call(SIMD2(now, wallClock)) { $0.run(at: now, wallClock: wallClock) }
  }

  package func receive(_ segment: Segment, at now: RawInstant) {
    call(SIMD2(segment.fingerprint, Int(now))) { $0.receive(segment, at: now) }
  }

  package func losePower(seed: UInt64, tears: Bool) -> (items: [String], isTorn: Bool) {
    call([seed, tears ? 1 : 0]) { $0.losePower(seed: seed, tears: tears) }
  }

  package func setDisk(isFull: Bool, failureDropsPages: Bool?) {
    call([isFull, failureDropsPages]) {
      $0.setDisk(isFull: isFull, failureDropsPages: failureDropsPages)
    }
  }

  /// Returns the new requests that the node's programs have made to Orrery itself, through its control interface.
  ///
  /// Any request ends the recording of calls for replay, since the run answers it by changing the `ControlCall`, which
  /// cannot be replayed.
  package func takeControlCalls() -> [ControlCall] {
    head.call(
      on: nodeIndex, given: 0, line: #line, work: { $0.takeControlCalls() }, isReplayable: \.isEmpty
    )
  }

  package func perform(_ action: InstanceAction) { call(action) { $0.perform(action) } }
  package func endBoot(drawingFrom seed: UInt64?) { call(seed) { $0.endBoot(drawingFrom: seed) } }
  package func entry(at path: String) -> NodeEntry { call(path) { $0.entry(at: path) } }
  package func feed(_ line: String) { call(line) { $0.feed(line) } }
  package func finishSyncs(through last: Int) { call(last) { $0.finishSyncs(through: last) } }
  package func isListening(on port: UInt16) -> Bool { call(port) { $0.isListening(on: port) } }
  package func flipBit(at position: UInt64) -> String? {
    call(position) { $0.flipBit(at: position) }
  }
  package func send(_ signal: StopSignal) { call(signal) { $0.send(signal) } }
  package func kill(command: Int) { call(command) { $0.kill(command: command) } }
  package func kill(_ victim: ProcessSummary) { call(victim.identifier) { $0.kill(victim) } }
  package func begin(_ fault: ConnectionFault) { call(fault) { $0.begin(fault) } }
  package func end(_ fault: ConnectionFault) { call(fault) { $0.end(fault) } }
  package func hasHalfOpenConnection(from peers: [Int]) -> Bool {
    call(peers) { $0.hasHalfOpenConnection(from: peers) }
  }
  package var holdsResponse: Bool { call { $0.holdsResponse } }
  package func releaseResponses() { call { $0.releaseResponses() } }
  package func begin(_ fault: NameFault) { call(fault) { $0.begin(fault) } }
  package func end(_ fault: NameFault) { call(fault) { $0.end(fault) } }
  package func setRates(_ rates: [Int64?]) { call(rates) { $0.setRates(rates) } }
  package func takeNetworkStrikes() -> [NetworkStrike] { call { $0.takeNetworkStrikes() } }

  package func holdings(at now: RawInstant) -> [Holdings] { call(now) { $0.holdings(at: now) } }
  package func expect(_ error: HiddenError) { call(error) { $0.expect(error) } }

  package func setLimits(ofConnections limits: [ConnectionLimit], lacksDescriptors: Bool) {
    call([limits, lacksDescriptors] as [AnyHashable]) {
      $0.setLimits(ofConnections: limits, lacksDescriptors: lacksDescriptors)
    }
  }

  package func survey(of scope: ProcessScope) -> ProgramSurvey {
    call(scope) { $0.survey(of: scope) }
  }

  package func isStuck(_ scope: ProcessScope) -> Bool { call(scope) { $0.isStuck(scope) } }

  @discardableResult package func askForTracebacks(of scope: ProcessScope = .all) -> Bool {
    call(scope) { $0.askForTracebacks(of: scope) }
  }

  package func feed(_ line: String, toCommand number: Int) {
    call([line, number] as [AnyHashable]) { $0.feed(line, toCommand: number) }
  }

  package func move(hostname: Int, to node: Int, entry: Int) {
    call([hostname, node, entry]) { $0.move(hostname: hostname, to: node, entry: entry) }
  }
}

extension Segment {
  /// A hash of the segment, which takes the payload at once and not byte by byte.
  fileprivate var fingerprint: Int {
    var (hasher, header): (Hasher, Segment) = (Hasher(), self)
    header.payload = []
    hasher.combine(header)
    payload.withUnsafeBytes { hasher.combine(bytes: $0) }
    return hasher.finalize()
  }
}
