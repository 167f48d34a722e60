import OrreryImages
import OrreryLinux
import OrreryPlatform
import OrreryUserFiles
import Terminal
import Text

/// Starts the project's own services, those with `build`, for `orrery test --with`.
extension ServicesImport {
  /// Where the programs that Orrery compiles for such services are kept.
  private static var programFolder: String { StateFolder.path(of: "\(StateFolder.tests)/services") }

  /// Adds a service that runs from the working folder; returns the obstacle if it cannot.
  mutating func add(
    unbuilt service: ComposeService, builtBy builder: ComposeService, among all: [ComposeService]
  )
    -> UnbuiltService.Obstacle?
  {
    let unbuilt: UnbuiltService = UnbuiltService(service, builtBy: builder, among: all)
    // Tests run against a stack that is up, so the service waits for all servers, whatever its `depends_on`.
    let needed: [String] = all.filter { other in
      roleNames.contains(other.role)
        && (other.kind != nil || service.dependencies.contains { $0.name == other.name })
    }.map(\.role)
    do throws(UnbuiltService.Obstacle) {
      let keys: JSON5Value = try unbuilt.keys(after: needed) {
        (build) throws(UnbuiltService.Obstacle) in try Self.compile(build, as: service.role)
      }
      add(role: service.role, count: .integer(service.replicas), keys: keys)
    } catch {
      return error
    }
    allowForStart(of: nil)
    options = options.setting(
      "variables", to: .list(service.project.variableFiles.map(JSON5Value.text)))
    let folder: String = service.project.relative(unbuilt.folder)
    let command: String = unbuilt.written.map { secrets?.concealing($0) ?? $0 }.flatMap {
      $0.split(whereSeparator: \.isWhitespace)
    }
    .joined(separator: " ").replacing("$$", with: "$")
    if !isChoosable {
      caller.note(
        "no image of \(service.name) is built; "
          + "running its command from \(folder == "." ? "the working folder" : folder), "
          + "with your own runtime: \(command)"
      )
    }
    add(standIn: "\(service.name) ran with your own runtime (no image of it is built)")
    addOmissions(of: service, builtBy: builder)
    return nil
  }

  private mutating func addOmissions(of service: ComposeService, builtBy builder: ComposeService) {
    let lost: [String] =
      service.omissions + service.lostVolumes
      + builder.buildArguments.filter { $0.text == nil }.map {
        "the build argument \($0.name), which comes from a variable"
      }
      + (builder.hasInterpolatedDockerfile ? ["dockerfile_inline, which uses variables"] : [])
    add(omissions: lost, of: service)
  }

  private static func compile(_ build: GoProgram, as name: String)
    throws(UnbuiltService.Obstacle) -> String
  {
    let path: String = MachinePath.absolute("\(programFolder)/\(name)")
    do throws(ImageError) {
      _ = try MachineTool.output(
        of: ["/usr/bin/env", "-C", build.folder, "go", "build", "-o", path] + build.arguments)
    } catch {
      throw UnbuiltService.Obstacle(words: "go build failed: \(error)")
    }
    return path
  }
}
