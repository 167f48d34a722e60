import OrreryBase
import OrreryPlatform

/// The folder in which commands keep a project's logs, scenarios and builds, which do not belong in a repository.
///
/// It is `.orrery` in the project, unless `ORRERY_STATE_DIR` or a symbolic link names another place, or the project is
/// read-only. Tests always find their files below `.orrery` in their workspace, so no run depends on where those are.
package struct StateFolder {
  package static let usualName: String = ".orrery"
  /// The folder in it with the files that tests use, such as their builds.
  package static let tests: String = "test"
  /// The project's folder, as the scenarios there and their capsules spell it.
  package static let wayToProject: String = "\(usualName)/\(tests)/../.."
  private static let variable: String = "ORRERY_STATE_DIR"

  /// The absolute path, without links; the folder may not exist yet.
  package let real: String
  /// Whether it is the folder `.orrery` of the project itself.
  package let isUsual: Bool

  /// That of the current folder.
  package static var current: StateFolder { StateFolder(of: ".") }

  package init(of folder: String) {
    let project: String = MachineLinks.resolved(MachinePath.absolute(folder))
    let usual: String = (project == "/" ? "" : project) + "/" + Self.usualName
    let chosen: String? = UserEnvironment.value(of: Self.variable).flatMap {
      $0.isEmpty ? nil : MachineLinks.resolved($0.hasPrefix("/") ? $0 : "\(project)/\($0)")
    }
    // The pytest plugin gives each test a folder there, with a state of its own.
    if let chosen, !project.isPath(within: chosen + "/pytest") {
      real = chosen
    } else {
      let linked: String = MachineLinks.resolved(usual)
      real = Self.canWrite(linked) ? linked : Self.substitute(for: usual) ?? linked
    }
    isUsual = real == usual
  }

  /// The path of an entry of the current folder's state, as messages show it.
  package static func path(of entry: String) -> String {
    let state: StateFolder = current
    return "\(state.isUsual ? usualName : state.real)/\(entry)"
  }

  /// The real path of a file that tests in a workspace find at a path which begins with `.orrery`.
  package static func path(seenAs seen: String, in workspace: String = ".") -> String {
    precondition(seen.isPath(within: usualName), "only the state folder is seen at another path")
    let state: StateFolder = StateFolder(of: workspace)
    return state.isUsual && workspace == "." ? seen : state.real + seen.dropFirst(usualName.count)
  }

  /// Returns the folder that a path means if it leads back out of the state, which Linux would leave by another way
  /// if that lies elsewhere; any other path is returned as it is.
  package static func project(behind path: String) -> String {
    let state: StateFolder = current
    if !state.isUsual, [wayToProject, "\(state.real)/\(tests)/../.."].contains(path) { return "." }
    guard path.hasSuffix("/" + wayToProject),
      case let project = String(path.dropLast(wayToProject.count)),
      UserPath.isFolder(path), !StateFolder(of: project).isUsual
    else { return path }
    return project
  }

  /// The names by which a search of the current folder can leave out the state.
  package static var names: [String] {
    let inner: Bool = current.real.isPath(within: MachineLinks.resolved(MachinePath.absolute(".")))
    return [usualName]
      + (inner ? current.real.split(separator: "/").suffix(1).map(String.init) : [])
  }

  /// Whether a folder can be written, or else be made.
  private static func canWrite(_ path: String) -> Bool {
    access(path + "/.", W_OK) == 0
      || errno == ENOENT && canWrite(MachineLinks.resolved(path + "/.."))
  }

  /// A folder for a read-only project, among the user's own state or else among the temporary files.
  private static func substitute(for usual: String) -> String? {
    let homes: [String?] = [
      UserEnvironment.value(of: "XDG_STATE_HOME"),
      UserEnvironment.value(of: "HOME").flatMap {
        UserPath.isFolder($0) ? $0 + "/.local/state" : nil
      },
    ]
    let own: String? = homes.compactMap(\.self).filter { $0.hasPrefix("/") }
      .map { MachineLinks.resolved("\($0)/orrery\(usual)") }.first(where: canWrite)
    if let own { return own }
    let temporary: String =
      MachineLinks.resolved(UserEnvironment.temporaryFolder) + "/orrery-state-\(geteuid())"
    mkdir(temporary, 0o700)
    // Runs execute what lies there, so nobody else may be able to write it.
    guard let status = FileTree.status(of: temporary), status.st_uid == geteuid(),
      status.st_mode & 0o077 == 0
    else { return nil }
    return temporary + usual
  }
}
