import Reporting
import Testing

@Suite struct SideBySideTests {
  @Test(arguments: [1, 3, 7, 9, 31, 256])
  func `every node has a column within the width`(count: Int) {
    let columns = (1...count).map {
      (heading: "n\($0)", cells: ["follower", "v\($0) and a long tail"])
    }
    let lines = SideBySide(names: ["role", "commit index"], columns: columns).lines(width: 78)
    #expect(lines.allSatisfy { $0.count <= 78 })
    let words = lines.flatMap { $0.split(separator: " ") }
    #expect(words.filter { $0.hasPrefix("n") } == (1...count).map { "n\($0)" })
    #expect(words.filter { $0.hasPrefix("v") } == (1...count).map { "v\($0)" })
  }
}
