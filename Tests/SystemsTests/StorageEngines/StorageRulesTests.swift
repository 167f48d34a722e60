import Determinism
import ProtocolKit
import Testing

@testable import StorageEngines

/// The rules that no known bug breaks first.
struct StorageRulesTests {
  private let server = NodeID(0)
  private let client = NodeID(1)
  private let write = StorageDeed.executed

  private func broken(
    _ configuration: StorageConfiguration = StorageConfiguration(), deeds: [StorageDeed] = [],
    answer: StorageAnswer? = nil, files: Files = Files()
  ) -> String? {
    var rules = StorageRules(configuration: configuration, nodeCount: 2)
    let request = StorageMessage.request(RequestID(1), .write([.put(1, [1])]))
    rules.observe(step: MachineStep(.message(request, from: client), at: server))
    for deed in deeds { rules.observe(deed, by: server) }
    if let answer { rules.observeSend(of: .reply(RequestID(1), answer), from: server, to: client) }
    do {
      try rules.observeFiles(FilesOnDisk(files), at: server)
      return nil
    } catch {
      return error.property
    }
  }

  @Test func `an idle server breaks none`() { #expect(broken() == nil) }

  @Test func `a write is applied exactly once`() {
    #expect(broken(deeds: [write, write]) == "write-applied-once")
    #expect(broken(answer: .written) == "write-applied-once")
  }

  @Test func `an acknowledgement needs the batch on the disk`() {
    #expect(broken(deeds: [write], answer: .written) == "acknowledged-is-durable")
  }

  @Test func `a refusal needs a cause`() {
    #expect(broken(answer: .unavailable) == "fails-only-on-damage")
  }

  @Test func `an engine that has failed serves nothing`() throws {
    var configuration = StorageConfiguration(.btree)
    configuration.writesFullPages = false
    let failure = StorageDeed.failed(BufferPool.failure("a torn page"))
    #expect(broken(configuration, deeds: [failure], answer: .unavailable) == nil)
    #expect(broken(configuration, deeds: [failure], answer: .rows([])) == "fails-only-on-damage")
  }

  @Test func `recovery finds no batch that nobody wrote`() throws {
    var bench = try EngineBench(StorageConfiguration())
    #expect(broken(deeds: [.opened(bench.engine)], files: bench.io.files) == nil)
    _ = try bench.engine.write([.put(1, [1])], sync: true, &bench.io)
    #expect(broken(deeds: [.opened(bench.engine)], files: bench.io.files) == "recovers-a-prefix")
  }

  @Test func `an idle disk leaves no request and no obsolete file`() {
    #expect(broken(deeds: [write]) == "background-work-finishes")
    var files = Files()
    files.create("3.sst")
    #expect(broken(files: files) == "background-work-finishes")
  }
}
