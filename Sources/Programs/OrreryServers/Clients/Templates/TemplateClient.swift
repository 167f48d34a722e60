import ProtocolKit
import Supervisor

/// A client whose program only keeps its container up, while a `TestComposer` runs the test.
final class TemplateClient: TestClient {
  let node: HostedNode
  unowned let group: TestGroup
  let deadline: TestDeadline
  let suite: OrdinarySuite? = nil
  var isDone: Bool = false
  private let composer: TestComposer

  static func makeGroup(in cluster: Cluster) -> TestGroup {
    let composer: TestComposer = TestComposer(in: cluster)
    for node in cluster.servers { node.composer = composer }
    return TestGroup(in: cluster) { TemplateClient(on: $0, in: $1, following: composer) }
  }

  private init(on node: HostedNode, in group: TestGroup, following composer: TestComposer) {
    self.node = node
    self.group = group
    self.composer = composer
    deadline = TestDeadline(of: node, in: group.cluster)
  }

  var lack: String? { composer.lack }

  func judge(_ exit: ProgramExit) {
    cluster.verdicts.fail(
      cluster.isBooting ? .starts : .testPasses, "\(exit.end)", at: node, detail: "\(exit.end)",
      hints: ["with test templates, a client's own program must keep running"])
  }

  func follow(_ step: ProgramStep, at now: Int64) -> Int64? {
    guard node.state.isStarting, !isAskedForTraceback else { return nil }
    let wake: Int64? = composer.follow(step, of: node, at: now)
    guard composer.isDone else { return wake }
    node.stop(as: .finished)
    isDone = true
    return nil
  }
}
