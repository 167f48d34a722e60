import Determinism
import Histories
import Testing

@testable import OrreryDrivers

@Suite struct DriverRegisterTests {
  /// The requests of one client, whose operations succeed, or fail after the first ten.
  private func requests(succeeding: Bool) throws -> [Request] {
    var workload = DriverRegisterWorkload(nodeCount: 1, workerCount: 1)
    var stored = JSON.integer(0)
    return try (UInt64(0)..<400).map { ordinal in
      let request = workload.request(of: 0, by: Randomness(seed: 1).draw(.nodeChoice, 0, ordinal))
      guard succeeding || ordinal < 10, case .message(let body) = request.course else {
        return request
      }
      #expect(body["from"]?.integer ?? stored.integer == stored.integer)
      stored = body["to"] ?? body["value"] ?? stored
      _ = try workload.interpret(.object([("value", stored)]), to: request, of: 0)
      return request
    }
  }

  @Test func `each value is written once, and a compare-and-set expects the last one seen`() throws
  {
    let written = try requests(succeeding: true).compactMap { request -> Int64? in
      guard case .message(let body) = request.course else { return nil }
      return (body["to"] ?? body["value"])?.integer
    }
    #expect(written.count > 200 && Set(written).count == written.count)
    #expect(try requests(succeeding: true).count { $0.function == "cas" } > 50)
  }

  @Test func `early keys are left behind after three writes, and later ones last longer`() throws {
    let keys = try requests(succeeding: true).filter { !$0.isReadOnly }.map(\.key)
    #expect([0, 9, 20].map { key in keys.count { $0 == .integer(key) } } == [3, 3, 6])
  }

  @Test func `a client that is not served mostly reads`() throws {
    #expect((240..<320).contains(try requests(succeeding: false).count(where: \.isReadOnly)))
  }
}
