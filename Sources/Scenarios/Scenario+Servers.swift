import Simulation
import Text

/// Where a scenario of real servers is read differently.
extension Scenario {
  /// The name of its file as the user gave it.
  package var fileName: String { source.file }

  /// Whether the file says how long an fsync takes.
  package var namesSyncLatency: Bool { document[["disk", "sync"]] != nil }

  /// Real servers are seldom listed, so they need none.
  static func summary(in file: inout StrictObject, of document: JSON5Value) throws(ScenarioError)
    -> String
  {
    if document[["system", "protocol"]]?.kind == .string(serversProtocol) {
      return try file.optional("summary")?.string() ?? "Real servers."
    }
    return try file.required("summary", example: #""What it shows, in a sentence.""#).string()
  }
}

extension Scenario.System {
  package var isOfServers: Bool { (try? protocolValue.string()) == Scenario.serversProtocol }

  /// The disk that decides which faults there can be; the files of real servers have sectors.
  func faultyDisk(in world: Scenario.World) -> DiskModel {
    isOfServers ? .sectors(count: 4_096, size: 512) : world.disk
  }
}

extension ScenarioDraft {
  /// The same scenario of real servers, which now says where its files lie and so can be stored elsewhere.
  package func finding(filesIn folder: String) -> ScenarioDraft {
    guard let system = document[["system"]], let options = system[["options"]] else { return self }
    let placed: JSON5Value = options.setting("folder", to: .text(folder))
    return ScenarioDraft(document.setting("system", to: system.setting("options", to: placed)))
  }
}
