import Determinism
import ProtocolKit
import Testing

@testable import StorageEngines

/// The rules that no known bug breaks first.
struct StorageRulesTests {
  private let server = NodeID(0)
  private let client = NodeID(1)
  private let write = StorageDeed.executed(.write([.put(1, [1])]), RequestID(1), client: NodeID(1))

  private func broken(
    deeds: [StorageDeed] = [], answer: StorageAnswer? = nil, files: Files = Files()
  ) -> String? {
    var rules = StorageRules(configuration: StorageConfiguration(), nodeCount: 2)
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

  @Test func `an idle disk leaves no request and no obsolete file`() {
    #expect(broken(deeds: [write]) == "background-work-finishes")
    var files = Files()
    files.create("3.sst")
    #expect(broken(files: files) == "background-work-finishes")
  }
}
