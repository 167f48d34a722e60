import OrreryBase
import OrreryImages
import OrreryPlatform
import OrreryServers
import OrreryUserFiles
import Scenarios
package import Terminal
package import Text

/// What the options of `orrery test` say about the servers of `--with`.
package struct ServiceChoice {
  /// The service in which the tests run, as `--in` names it.
  let host: String?
  /// The shell command of `--setup`.
  package let setup: String?
  /// Whether runs without faults will show which services the tests need, so that the others need not start.
  let isTried: Bool

  package init(host: String?, setup: String?, isTried: Bool) {
    (self.host, self.setup, self.isTried) = (host, setup, isTried)
  }
}

/// One way to start a project's services around its tests.
package struct Lineup: Equatable {
  /// Whether the tests get the settings of the service in which they are taken to run.
  package var isInHost: Bool
  /// The roles that do not start.
  package var leftOut: [String] = []
}

/// The Compose service in which a team runs its tests, whose variables and host names they rely on.
struct TestHost {
  let name: String
  let unbuilt: UnbuiltService
  /// Whether only its build context or its mounts suggest that the tests run in it.
  let isGuessed: Bool
}

extension ServicesImport {
  private static let setupRole: String = "orrery-setup"

  package var hostName: String? { host?.name }

  /// A command as it runs in the service that `--in` names: in its folder, with local paths for those of its image.
  ///
  /// It stays in the present folder if an argument names a file that is only there.
  package func inHost(_ command: [String]) -> [String] {
    guard let host, choice.host != nil else { return command }
    let exists = { (word: String) in
      FileManager.default.fileExists(atPath: word.before("::") ?? word)
    }
    let words: [String] = command.map { exists($0) ? $0 : host.unbuilt.translating($0) }
    let staysHere: Bool =
      host.unbuilt.folder == FileManager.default.currentDirectoryPath
      || words.dropFirst().contains {
        !$0.hasPrefix("/") && exists($0) && !exists("\(host.unbuilt.folder)/\($0)")
      }
    return staysHere ? words : ["env", "-C", host.unbuilt.folder] + words
  }

  /// The lineups to try, the cheapest first: only the databases, caches and brokers, then with the jobs, then all.
  package var lineups: [Lineup] {
    let own: [ComposeService] = services.filter {
      isChoosable && $0.kind == nil && !$0.usesKafkaTools && roleNames.contains($0.role)
    }
    let hosts: [Bool] = host.map { $0.isGuessed ? [true, false] : [true] } ?? [false]
    var all: [Lineup] = []
    for leftOut in [own, own.filter { !$0.isJob }, []] {
      all += hosts.map { Lineup(isInHost: $0, leftOut: leftOut.map(\.role)) }.filter {
        !all.contains($0)
      }
    }
    return all.filter { $0.leftOut.count < roleNames.count || roleNames.isEmpty }
  }

  /// A lineup without the servers to which no program has connected, if starting those costs time.
  package func trimming(_ lineup: Lineup, to called: [String]) -> Lineup {
    var smaller: Lineup = lineup
    smaller.leftOut += services.filter { service in
      isChoosable && !called.isEmpty && !called.contains(service.role)
        && roleNames.contains(service.role)
        && ![nil, .redis, .valkey, .memcached, .kafka].contains(service.kind)
    }.map(\.role)
    return smaller
  }

  /// The part of a scenario for a lineup, with references in place of the secrets of the user's files.
  package func scenario(of lineup: Lineup) throws(CommandFailure) -> JSON5Value {
    var own: ServicesImport = self
    own.remove(roles: lineup.leftOut)
    let names: JSON5Value = ComposeScenario.replicaNames(
      of: services.filter { own.roleNames.contains($0.role) })
    if !names.children.isEmpty { own.options = own.options.filled(with: [("hostnames", names)]) }
    if lineup.isInHost, let host { own.enter(host) }
    if let command = choice.setup { try own.addSetup(command) }
    return try own.scenarioWithoutSecrets()
  }

  private mutating func enter(_ host: TestHost) {
    options = options.setting("variables", to: .list(variableFiles.map(JSON5Value.text)))
    let own: JSON5Value = .object(of: host.unbuilt.keysOfTests)
    let all: JSON5Value = (own[["env"]] ?? .object(of: [])).filled(with: escapedVariablesOfClients)
    clients = own.setting("env", to: all).setting("service", to: .text(host.name))
  }

  private var escapedVariablesOfClients: [(String, JSON5Value)] {
    (clients[["env"]]?.children ?? []).map {
      ($0.step, .text(($0.value.scalar ?? "").replacing("$", with: "$$")))
    }
  }

  /// Adds a job that runs like the tests, after the databases and before the project's own services.
  private mutating func addSetup(_ command: String) throws(CommandFailure) {
    if let secret = NamedSecret.all(inCommand: ShellWord.split(command) ?? [command]).first(
      where: FileSecrets.isExposed(secret:))
    {
      throw caller.failure(
        "--setup has the secret \(secret.name), which no scenario may hold",
        "export it, and write its name in single quotes")
    }
    let isInterpolated: Bool = options[["variables"]] != nil
    let words: [String] = inHost(["sh", "-c", command]).map {
      isInterpolated ? $0.replacing("$", with: "$$") : $0
    }
    let own: [String] = services.filter { $0.kind == nil && !$0.usesKafkaTools }.map(\.role)
    var keys: JSON5Value = clients.removing(["service"])
    if isInterpolated, clients[["service"]] == nil {
      keys = keys.setting("env", to: .object(of: escapedVariablesOfClients))
    }
    keys = keys.filled(with: [
      ("command", .list(words.map(JSON5Value.text))),
      ("workspace", .text(FileManager.default.currentDirectoryPath)),
      ("ready", .object(of: [("exit", .flag(true))])), ("published_on_localhost", .flag(true)),
      ("preemption", .flag(false)),
      ("after", .list(roleNames.filter { !own.contains($0) }.map(JSON5Value.text))),
    ])
    for role in own where roleNames.contains(role) { delay(role, until: Self.setupRole) }
    add(role: Self.setupRole, keys: keys)
    allowForStart(of: nil)
  }

  /// Finds the service in which the tests run: the one that the user names, one named as tests are, or the only one
  /// that is made from the project's files.
  mutating func chooseHost(among all: [ComposeService]) throws(CommandFailure) {
    let named: ComposeService? = all.first {
      choice.host.map { [$0] }?.contains($0.name) ?? ComposeService.usualTestNames.contains($0.name)
    }
    if let name = choice.host, named == nil {
      throw caller.failure(
        "--in: the file has no service \"\(name)\"",
        "it has \(all.map(\.name).joined(separator: ", "))")
    }
    let own: [ComposeService] = all.filter { service in
      service.kind == nil && !service.isJob
        && (service.builder != nil
          || service.mounts(among: all).contains {
            $0.kind == "bind" && $0.store == service.project.folder
          })
    }
    let isPlain: Bool =
      choice.isTried && own.map { ($0.builder ?? $0).buildContext }.withoutRepeats.count == 1
    let likely: ComposeService? =
      own.first { $0.resolved[["ports"]]?.children.isEmpty == false } ?? own.first
    guard var service = named ?? (isPlain ? likely : nil) else { return }
    service.convert(from: service.image, among: all, isTest: true)
    let unbuilt: UnbuiltService = UnbuiltService(
      service, builtBy: service.builder ?? service, among: all)
    host = TestHost(name: service.name, unbuilt: unbuilt, isGuessed: named == nil)
  }
}
