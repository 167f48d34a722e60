package import OrreryImages
import Supervisor

/// A folder of test commands in an image, as Antithesis defines it.
package struct TestTemplate {
  /// The prefixes of the commands' names.
  enum Kind: String, CaseIterable {
    case first = "first_"
    case parallel = "parallel_driver_"
    case serial = "serial_driver_"
    case singleton = "singleton_driver_"
    case anytime = "anytime_"
    case eventually = "eventually_"
    case finally = "finally_"

    static let drivers: [Kind] = [.parallel, .serial, .singleton]
  }

  /// Its path is relative to the folder of all templates.
  typealias Command = (kind: Kind, path: String)

  static let folder: String = "/opt/antithesis/test/v1"

  private let all: [Command]

  /// Those that have something to schedule.
  package static func all(in image: ContainerImage) -> [TestTemplate] {
    image.names(in: folder).filter { !$0.hasPrefix("helper_") }.map { name in
      TestTemplate(
        all: image.names(in: "\(folder)/\(name)").compactMap { file in
          Kind.allCases.first { file.hasPrefix($0.rawValue) }.map { ($0, "\(name)/\(file)") }
        })
    }.filter { !$0.commands(of: Kind.drivers + [.anytime]).isEmpty }
  }

  func commands(of kinds: [Kind]) -> [Command] { all.filter { kinds.contains($0.kind) } }
}
