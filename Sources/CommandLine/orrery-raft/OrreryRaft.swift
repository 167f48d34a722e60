import Consensus
import OrreryCommands
import SystemKit

let systems: [System] = [.raft]

/// Every verb over Raft alone, for work on Raft: the families that stand on it are not built again.
@main struct OrreryRaft {
  static func main() async {
    await OrreryMain.run(systems: systems, benchmarks: RaftBenchmarks.all)
  }
}
