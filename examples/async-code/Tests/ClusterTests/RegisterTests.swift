import OrreryHosts
import Register

@discardableResult
func testRegister(syncs: Bool, runs: Int) -> Finding? {
  let (often, brief) = (Duration.milliseconds(200), Duration.milliseconds(5) ... .milliseconds(100))
  let faults: [InjectedFault] = [
    .partition(every: often, lasting: brief), .crash(every: often, lasting: brief),
    .powerLoss(every: often, lasting: brief), .messageLoss(0.1),
  ]
  return simulate(
    servers: 3, clients: 3, faults: faults, model: "register", maxDown: 3,
    chaos: .seconds(1), runs: runs
  ) { host in
    try await serveReplica(on: host.network, files: host.files, syncs: syncs)
  } client: { host in
    let socket = try await host.network.bind(port: 0)
    let register = RegisterClient(
      id: host.index, socket: socket, replicas: host.servers)
    var value = 1_000 * host.index
    while !host.hasHealed {
      value += 1
      if Int.random(in: 0..<4) == 0 {
        try? await host.record("write", value) { try await register.write(value) }
      } else {
        _ = try? await host.record("read") { try await register.read() }
      }
      try await Task.sleep(for: .milliseconds(Int.random(in: 0..<60)))
    }
  }
}

@Test func renamesWithoutFsyncAreDurable() {
  var finding: Finding?
  withKnownIssue("a rename needs an fsync of the directory") {
    finding = testRegister(syncs: false, runs: 100)
  }
  #expect(finding?.property == "linearizable")
}

@Test func theRegisterIsLinearizable() {
  testRegister(syncs: true, runs: 30)
}
