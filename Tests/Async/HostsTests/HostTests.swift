import Foundation
import OrreryHosts

/// Lives, clocks, disks and verdicts of hosts.
@Suite(.filterIssues { $0.isFailure }) struct HostTests {
  @Test func `a crash runs no defer, and the body runs again with its files`() {
    let (deferred, lives) = (Shared(0), Shared(0))
    simulate(servers: 1, faults: [.crash()], maxDown: 1, runs: 10) { host in
      defer { deferred.update { $0 += 1 } }
      #expect(try await host.files.read("lives")?.count ?? 0 == host.incarnation)
      try await host.files.append([1], to: "lives")
      lives.update { $0 = max($0, host.incarnation) }
      while true { try await sleep(500) }
    }
    #expect(deferred.value == 0 && lives.value > 1)
  }

  @Test(arguments: [true, false])
  func `a power loss keeps only what was fsynced`(syncs: Bool) throws {
    let run = {
      let acknowledged = Shared(0)
      simulate(servers: 1, faults: [.powerLoss()], maxDown: 1, runs: 20) { host in
        if host.incarnation == 0 { acknowledged.update { $0 = 0 } }
        #expect(try await host.files.read("log")?.count ?? 0 >= acknowledged.value, "lost")
        while true {
          try await host.files.append([1], to: "log")
          try await sleep(100)
          if syncs { try await host.files.sync("log") }
          try await host.files.syncDirectory()
          let count = try await host.files.read("log")?.count ?? 0
          acknowledged.update { $0 = count }
        }
      }
    }
    guard !syncs else { return run() }
    let words = try issue(of: run).words
    #expect(words.contains(/lost.*writes .* to log.*power.*reads .* from log/))
  }

  #if os(Linux)
    @Test func `each host has clocks of its own`() {
      let dates = Shared<Set<Date>>([])
      let skew = InjectedFault.clockSkew(offset: .seconds(5))
      simulate(servers: 3, faults: [skew], seed: 1) { _ in
        let start = ContinuousClock.now
        try await Task.sleep(for: .seconds(1))
        #expect(.now - start == .seconds(1))
        dates.update { $0.insert(Date()) }
      }
      #expect(dates.value.count == 3)
    }

    @Test func `work that escapes leaves the test inconclusive`() throws {
      let found = try issue {
        let finding = simulate(servers: 1, runs: 2) { _ in
          DispatchQueue.global().async {}
        }
        precondition(finding == nil)
      }
      #expect(found.words.contains(/^inconclusive.*work of n1 escaped.*Dispatch/))
    }
  #endif

  @Test
  func `an expectation is reported at its line, with a story, notes and the fault that it needs`()
    throws
  {
    let line = #line + 4
    let found = try issue {
      simulate(servers: 3, faults: [.crash(every: .milliseconds(300)), .pause()]) { host in
        note("starts life \(host.incarnation)")
        #expect(host.incarnation < 2)
      }
    }
    #expect(found.line == line)
    #expect(found.words.contains(/host.incarnation → 2.*ORRERY_SEED=.*starts life 2/))
    #expect(found.words.contains("NEEDED FOR THE FAILURE") && !found.words.contains(" pauses "))
  }

  @Test func `an error and a client that never returns are violations`() throws {
    let thrown = try issue {
      simulate(servers: 1) { _ in
        throw NetworkError.closed
      }
    }
    #expect(thrown.words.contains("on n1: an error was thrown: closed"))
    let stuck = try issue {
      simulate(servers: 1) { _ in
      } client: { _ in
        try await sleep(60_000)
      }
    }
    #expect(stuck.words.contains("the client n2 has not returned"))
  }

  @Test func `a client is not blamed if its server waits for another thread`() throws {
    let waiting = Shared<CheckedContinuation<Void, Never>?>(nil)
    let (request, done) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    Thread {
      request.wait()
      waiting.value?.resume()
      done.signal()
    }.start()
    let handOver: @Sendable () -> Void = {
      request.signal()
      done.wait()
    }
    let found = try issue {
      let isFirst = Shared(true)
      simulate(servers: 1, runs: 1) { _ in
        await withCheckedContinuation { continuation in waiting.update { $0 = continuation } }
      } client: { _ in
        // The thread acts after the server's last event, and the client waits in vain for an answer.
        try await sleep(100)
        if isFirst.value { handOver() }
        isFirst.update { $0 = false }
        try await sleep(60_000)
      }
    }
    #expect(found.words.contains(/^inconclusive.*work of n1 escaped/))
  }

  @Test func `a checker judges a history by its name`() throws {
    let found = try issue {
      simulate(servers: 1, model: "echo", runs: 1) { _ in
      } client: { host in
        try await host.record("echo", "ping") { "pong" }
      }
    }
    #expect(found.words.contains(/^"echo" is violated.*pong/))
  }

  @Test func `faults that come after the clients have returned do not count`() throws {
    let found = try issue {
      simulate(servers: 3, faults: [.crash()], runs: 10) { _ in
      } client: { _ in
      }
    }
    #expect(found.words.contains(/^inconclusive.*never hit: restarts/))
  }

  @Test func `a host that polls sees its sleep end`() {
    let done = Shared(0)
    simulate(servers: 1, runs: 2) { host in
      let socket = try await host.network.bind(port: 0)
      for _ in 0..<20 { try await socket.send([], to: Endpoint("n2", port: 1)) }
    } client: { _ in
      let isOver = Shared(false)
      Task {
        try await sleep(50)
        isOver.update { $0 = true }
      }
      while !isOver.value { await Task.yield() }
      done.update { $0 += 1 }
    }
    #expect(done.value >= 2)
  }

  @Test func `a model judges what is recorded, and an error leaves the outcome unknown`() throws {
    let run = { (isDefinite: Bool) in
      _ = simulate(servers: 1, model: "register", runs: 2) { _ in
      } client: { host in
        try? await host.record("write", 1, failsOn: { _ in isDefinite }) {
          throw NetworkError.reset
        }
        try await host.record("read") { 1 }
      }
    }
    run(false)
    #expect(
      try issue { run(true) }.words.contains(
        /^"linearizable" is violated.* read -> 1 is impossible/))
  }

  @Test func `a test that has shown nothing does not pass`() throws {
    let empty = try issue {
      simulate(servers: 1, model: "register", runs: 2) { _ in
      }
    }
    #expect(empty.words.contains(/^inconclusive.*no recorded operation has succeeded/))
    let silent = try issue {
      simulate(servers: 3, faults: [.partition()], runs: 5) { _ in
      }
    }
    #expect(silent.words.contains(/^inconclusive.*messages-cut/))
    let unknown = try issue {
      simulate(servers: 1, model: "regster") { _ in
      }
    }
    #expect(unknown.words.hasSuffix("did you mean \"register\"?"))
  }
}
