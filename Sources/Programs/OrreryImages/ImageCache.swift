#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The unpacked images of a user, each in a folder that is named by its digest and appears whole or not at all.
final class ImageCache {
  private struct Configuration: Decodable {
    struct Layers: Decodable { let diff_ids: [String]? }

    let architecture: String
    let os: String
    let config: ContainerImage.Settings?
    let rootfs: Layers
  }

  /// The most bytes of one unpacked image or archive.
  static let limit: Int =
    Int(UserEnvironment.value(of: "ORRERY_IMAGE_MIB").flatMap { UInt32($0) } ?? 16_384) << 20
  static let excess: ImageError = ImageError(
    "it unpacks to more than \(limit >> 20) MiB; ORRERY_IMAGE_MIB sets that limit")

  private let path: String
  private let announce: () -> Void
  private var lock: Descriptor?

  /// `announce` is called before any slow work.
  init(announce: @escaping () -> Void) throws(ImageError) {
    guard let home = UserEnvironment.cacheFolder else {
      throw ImageError("there is no place for the cache; set XDG_CACHE_HOME")
    }
    path = home + "/images"
    self.announce = announce
    // Images have folders in which everybody may write.
    for folder in FileTree.ancestors(of: path + "/") { mkdir(folder, 0o700) }
  }

  deinit { if lock != nil { FileTree.remove(path + "/scratch") } }

  /// An empty place; it waits until no other process unpacks, and clears what a killed one has left.
  private func scratch(_ name: String) throws(ImageError) -> String {
    if lock == nil {
      announce()
      guard let file = Descriptor.open(path + "/lock", flags: O_RDWR | O_CREAT),
        flock(file.number, LOCK_EX) == 0
      else { throw ImageError(failureTo: "write to \(path) (XDG_CACHE_HOME moves it)") }
      lock = file
      FileTree.makeFolder(path + "/scratch")
    }
    FileTree.remove("\(path)/scratch/\(name)")
    return "\(path)/scratch/\(name)"
  }

  func image(withDigest digest: String) -> ContainerImage? {
    guard let hex = SHA256.hex(in: digest), case let own = RootFolder("\(path)/\(hex)"),
      let configuration: Configuration = try? ImageLayout(root: own).document(at: "config.json"),
      let table = FileManager.default.contents(atPath: own.path + "/owners.json"),
      let owners = try? JSONDecoder().decode([String: [UInt32]].self, from: table)
    else { return nil }
    return ContainerImage(
      digest: digest, folder: own.path + "/root", settings: configuration.config ?? .init(),
      owners: owners)
  }

  /// An image of a layout's folder, or of an archive.
  func image(at source: String, named name: String?) throws(ImageError) -> ContainerImage {
    guard let file = Descriptor.open(source, flags: O_RDONLY | O_NONBLOCK) else {
      throw ImageError(failureTo: "read \(source)")
    }
    let status: stat = file.status
    guard !status.isDirectory else { return try image(in: RootFolder(source), named: name) }
    let version: [Int] = [status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
    return try remembering("\(file.path ?? source) \(version) \(name ?? "")") {
      () throws(ImageError) in
      try image(inArchive: file, named: name)
    }
  }

  /// An image that docker or podman has; neither is asked to pull it.
  func image(named name: String, fromEngine tool: String) throws(ImageError) -> ContainerImage {
    let identity: String = try Self.identity(of: name, inEngine: tool)
    return try remembering("\(tool) \(identity)") { () throws(ImageError) in
      // Given a name without a tag, an engine would save every tag of it.
      try MachineTool.reading([tool, "save", identity]) { (archive) throws(ImageError) in
        try image(inArchive: archive, named: nil)
      }
    }
  }

  private static func identity(of name: String, inEngine tool: String) throws(ImageError) -> String
  {
    guard MachinePath.path(ofProgram: tool) != nil else {
      throw ImageError(absence: "\(tool) is not installed")
    }
    let answer: [UInt8]
    do throws(ImageError) {
      answer = try MachineTool.output(of: [tool, "image", "inspect", "--format", "{{.Id}}", name])
    } catch {
      // The exit code is the same when the daemon cannot be reached.
      let isAbsent: Bool = error.description.lowercased().contains(
        /no such (image|object)|image not known/)
      throw isAbsent ? ImageError(absence: "\(tool) does not have it") : error
    }
    let text: String = String(decoding: answer, as: UTF8.self)
    guard let match = text.firstMatch(of: /(?:sha256:)?[0-9a-f]{64}/) else {
      throw ImageError("\(tool) image inspect printed no ID")
    }
    return String(match.output)
  }

  /// Without a number of seconds, a name that has been pulled once is not looked up again, as with an engine.
  func image(pulling name: String, unlessPulledWithin seconds: Int?) throws(ImageError)
    -> ImageSearch.Found
  {
    var origin: String = "from an earlier pull by skopeo"
    let pulled: ContainerImage = try remembering("skopeo unchanged \(name)", for: seconds) {
      () throws(ImageError) in
      guard MachinePath.path(ofProgram: "skopeo") != nil else {
        throw ImageError("skopeo is not installed")
      }
      let folder: String = try scratch("layout")
      try Self.pull(ImageName(name), into: folder)
      origin = "pulled from its registry by skopeo"
      return try image(in: RootFolder(folder), named: nil)
    }
    return (pulled, origin)
  }

  /// Unless told not to, skopeo converts Docker's format for `oci:`, which drops the health check and changes the ID.
  private static func pull(_ name: ImageName, into folder: String) throws(ImageError) {
    // A layout cannot hold signatures, which skopeo still checks against its policy.
    let (copy, source): ([String], String) = (
      ["skopeo", "copy", "--remove-signatures"], "docker://" + name.pulled
    )
    do throws(ImageError) {
      _ = try MachineTool.output(of: copy + ["--preserve-digests", source, "oci:\(folder):image"])
    } catch {
      // An old skopeo keeps the format only for `dir:`.
      guard error.description.contains("unknown flag") else { throw error }
      _ = try MachineTool.output(of: copy + [source, "dir:" + folder])
    }
  }

  private func remembering(
    _ source: String, for seconds: Int? = nil, work: () throws(ImageError) -> ContainerImage
  )
    throws(ImageError) -> ContainerImage
  {
    let note: String = "\(path)/\(SHA256(Array(source.utf8)).hex).source"
    let age: Int = max(0, time(nil) - (FileTree.status(of: note)?.st_mtim.tv_sec ?? 0))
    if age < seconds ?? .max, let known = image(withDigest: FileTree.lines(of: note).joined()) {
      return known
    }
    let made: ContainerImage = try work()
    FileTree.write(made.digest, to: note)
    return made
  }

  private func image(inArchive input: Descriptor, named name: String?) throws(ImageError)
    -> ContainerImage
  {
    var unpacker: Unpacker = Unpacker(into: try scratch("layout"))
    _ = try unpacker.apply(input)
    return try image(in: unpacker.root, named: name)
  }

  private func image(in folder: RootFolder, named name: String?) throws(ImageError)
    -> ContainerImage
  {
    let layout: ImageLayout = ImageLayout(root: folder)
    let parts: ImageLayout.Parts = try layout.parts(named: name)
    let bytes: [UInt8] = try layout.bytes(at: parts.configuration)
    let hex: String = SHA256(bytes).hex
    if let known = image(withDigest: "sha256:" + hex) { return known }
    let made: String = try scratch("image")
    // Another process may have held the lock for the same image.
    if let known = image(withDigest: "sha256:" + hex) { return known }
    FileTree.makeFolder(made)
    let owners: [String: [UInt32]] = try unpack(parts, of: layout, into: made + "/root")
    try? Data(bytes).write(to: URL(fileURLWithPath: made + "/config.json"))
    try? JSONEncoder().encode(owners).write(to: URL(fileURLWithPath: made + "/owners.json"))
    FileTree.remove("\(path)/\(hex)")
    guard rename(made, "\(path)/\(hex)") == 0, let image = image(withDigest: "sha256:" + hex) else {
      throw ImageError(failureTo: "write to \(path)")
    }
    return image
  }

  private func unpack(_ parts: ImageLayout.Parts, of layout: ImageLayout, into root: String)
    throws(ImageError) -> [String: [UInt32]]
  {
    let configuration: Configuration = try layout.document(at: parts.configuration)
    let platform: String = "\(configuration.os)/\(configuration.architecture)"
    guard platform == ImageLayout.platform else {
      throw ImageError(platforms: [String(platform.prefix(40))])
    }
    let digests: [String] = configuration.rootfs.diff_ids ?? []
    guard digests.count == parts.layers.count else {
      throw ImageError("its manifest and its configuration have different layers")
    }
    var unpacker: Unpacker = Unpacker(into: root)
    for (layer, digest) in zip(parts.layers, digests) {
      guard try unpacker.apply(layout.file(at: layer)) == SHA256.hex(in: digest) else {
        throw ImageError("the layer \(layer.prefix(200)) does not match its digest")
      }
    }
    return unpacker.owners
  }
}
#endif
