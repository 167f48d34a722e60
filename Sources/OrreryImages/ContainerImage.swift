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

  private static let unsupported: ImageError = ImageError("images need Linux on x86-64")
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

  /// Finds an image, and unpacks it if the cache lacks it; paths are relative to a folder.
  ///
  /// A process and its children keep the first answer, so a tag that moves cannot split a campaign.
  package static func named(
    _ reference: String, from folder: String, mayPull: Bool = true,
    announce: @escaping () -> Void = {}
  ) throws(ImageError) -> ContainerImage {
    let place: String = "\(MachineLinks.resolved(MachinePath.absolute(folder))) \(reference)"
    if let image = known.withLock({ $0[place] }) { return image }
    #if os(Linux)
    guard orrery_can_supervise != 0 else { throw unsupported }
    let variable: String = "ORRERY_IMAGE_\(SHA256(Array(place.utf8)).hex.prefix(16))"
    let cache: ImageCache = try ImageCache(announce: announce)
    let image: ContainerImage =
      if let cached = cache.image(withDigest: UserEnvironment.value(of: variable) ?? reference) {
        cached
      } else {
        try find(reference, from: folder, in: cache, mayPull: mayPull)
      }
    setenv(variable, image.digest, 0)
    known.withLock { $0[place] = image }
    return image
    #else
    throw unsupported
    #endif
  }

  /// The names in one of its folders.
  package func names(in inner: String) -> [String] {
    #if os(Linux)
    return RootFolder(folder).names(in: inner)
    #else
    return []
    #endif
  }

  #if os(Linux)
  private static func find(
    _ reference: String, from folder: String, in cache: ImageCache, mayPull: Bool
  ) throws(ImageError) -> ContainerImage {
    let head: Substring = reference.prefix { $0 != ":" }
    let path: String = head.hasPrefix("/") ? String(head) : "\(folder)/\(head)"
    // A project may well have a folder `redis` beside an image `redis:7`.
    if head.first.map("./".contains) == true || MachinePath.isFile(path + "/oci-layout")
      || [".tar", ".gz", ".tgz", ".zst"].contains(where: head.hasSuffix)
    {
      let name: String = String(reference.dropFirst(head.count + 1))
      return try cache.image(at: path, named: name.isEmpty ? nil : name)
    }
    guard !reference.hasPrefix("-") else { throw ImageError("it is no name of an image") }
    var reasons: [String] = []
    for tool in ["docker", "podman"] + (mayPull ? ["skopeo"] : []) {
      do throws(ImageError) {
        guard tool != "skopeo" else { return try cache.image(pulling: reference) }
        return try cache.image(named: reference, fromEngine: tool)
      } catch {
        reasons.append(error.description)
      }
    }
    let advice: String = "pull or build it, or name an archive, as in ./images.tar:\(reference)"
    throw ImageError((reasons + [advice]).joined(separator: "; "))
  }
  #endif
}
