import OrreryLinux
import ProtocolKit
import Simulation
import Supervisor
import Text

/// The key `clients.workspace`: the clients run as from the user's shell, in a private view of a folder.
extension ServerOptions {
  /// Call once the scenario's folder is known, since the path is relative to it.
  mutating func addWorkspace(_ value: StrictValue) throws(ScenarioError) {
    let written: String = try value.text()
    let path: String = MachineLinks.resolved(
      written.hasPrefix("/") ? written : MachinePath.absolute("\(plan.folder)/\(written)"))
    guard var program = programs.last, program.image == nil else {
      throw value.failure("an image has no workspace", hint: "use files and workdir")
    }
    guard MachinePath.isFolder(path) else {
      throw value.failure("there is no folder \(path)", hint: "it is sought in \(plan.folder)")
    }
    guard NodeLayout.canShow(path) else {
      throw value.failure(
        "a node has its own \(path), so that cannot be its workspace",
        hint: "move the project, as into your home")
    }
    program.layout.workspace = path
    program.inherited = program.inherited ?? ServerEnvironment.portableNames
    program.environment.insert(ServerProgram.Pair(name: "PWD", text: path), at: 0)
    program.environment.insert(ServerProgram.Pair(name: "ORRERY_WORKSPACE", text: path), at: 0)
    programs[programs.count - 1] = program
    for client in cluster.clients { plan.layouts[client.denseIndex].workspace = path }
  }
}
