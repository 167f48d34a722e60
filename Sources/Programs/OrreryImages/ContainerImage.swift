import CSupervisor
import OrreryLinux
import OrreryPlatform
import Synchronization

/// An image in the cache, which nodes and processes share and never change.
package final class ContainerImage: Sendable {
  /// The section `config` of its configuration.
  package struct Settings: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case user = "User"
      case environment = "Env"
      case entrypoint = "Entrypoint"
      case command = "Cmd"
      case directory = "WorkingDir"
      case volumes = "Volumes"
      case ports = "ExposedPorts"
      case stopSignal = "StopSignal"
      case health = "Healthcheck"
    }

    package var user: String?
    package var environment: [String]?
    package var entrypoint: [String]?
    package var command: [String]?
    package var directory: String?
    package var volumes: [String: [String: String]?]?
    var ports: [String: [String: String]?]?
    package var stopSignal: String?
    package var health: Health?

    package var exposedPorts: [UInt16] {
      (ports ?? [:]).keys.compactMap { UInt16($0.prefix { $0 != "/" }) }.sorted()
    }
  }

  /// Docker's `HEALTHCHECK`.
  package struct Health: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey { case test = "Test" }

    private let test: [String]?

    package init(test: [String]) { self.test = test }

    /// Nil if it is switched off.
    package var command: [String]? {
      guard let test, test.count > 1 else { return nil }
      return (test[0] == "CMD-SHELL" ? ["/bin/sh", "-c"] : []) + test.dropFirst()
    }
  }

  /// With an image's reference after it, the first word of a command that runs in that image.
  package static let commandPrefix: String = "image:"

  private static let unsupported: ImageError = ImageError("images need Linux on x86-64 or arm64")
  private static let known: Mutex<[String: ContainerImage]> = Mutex([:])

  /// The digest of its configuration, which covers its layers and is the same in every format: Docker's image ID.
  package let digest: String
  package let folder: String
  package let settings: Settings
  /// The user and group of each path that is not root's.
  package let owners: [String: [UInt32]]

  init(digest: String, folder: String, settings: Settings, owners: [String: [UInt32]]) {
    self.digest = digest
    self.folder = folder
    self.settings = settings
    self.owners = owners
  }

  /// The reference in the first word of a command, if it has one.
  package static func reference(in word: String) -> String? {
    word.hasPrefix(commandPrefix) ? String(word.dropFirst(commandPrefix.count)) : nil
  }

  /// A name without the default registry and tag, by which names are compared.
  package static func shortName(of name: String) -> String {
    let rest: Substring = ["index.docker.io/", "docker.io/", "localhost/", "library/"].reduce(
      name[...]
    ) {
      $0.trimmingPrefix($1)
    }
    return String(rest.hasSuffix(":latest") ? rest.dropLast(7) : rest)
  }

  /// Finds an image, and unpacks it if the cache lacks it; paths are relative to a folder.
  ///
  /// A process and its children keep the first answer, so a tag that moves cannot split a campaign. Only that
  /// first call needs a policy, and it gives `report` the lines that say where the image came from.
  package static func named(
    _ reference: String, from folder: String, pulling policy: PullPolicy = .never,
    report: @escaping (String) -> Void = { _ in }
  ) throws(ImageError) -> ContainerImage {
    let place: String = "\(MachineLinks.resolved(MachinePath.absolute(folder))) \(reference)"
    if let image = known.withLock({ $0[place] }) { return image }
    #if os(Linux)
    guard orrery_can_supervise != 0 else { throw unsupported }
    let variable: String = "ORRERY_IMAGE_\(SHA256(Array(place.utf8)).hex.prefix(16))"
    let cache: ImageCache = try ImageCache { report("unpacking \(reference)") }
    let image: ContainerImage
    if let inherited = UserEnvironment.value(of: variable).flatMap(cache.image(withDigest:)) {
      image = inherited
    } else {
      let found: ImageSearch.Found = try ImageSearch(
        reference: reference, policy: policy, cache: cache
      ).run(from: folder)
      image = found.image
      report("image \(reference): \(image.digest.dropFirst(7).prefix(12)), \(found.origin)")
    }
    setenv(variable, image.digest, 0)
    known.withLock { $0[place] = image }
    return image
    #else
    throw unsupported
    #endif
  }
}
