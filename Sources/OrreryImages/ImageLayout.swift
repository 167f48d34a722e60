#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// An OCI image layout, or what `docker save` writes, as a folder.
struct ImageLayout {
  /// One image, by the paths of its parts.
  struct Parts: Decodable {
    private enum CodingKeys: String, CodingKey {
      case configuration = "Config"
      case layers = "Layers"
      case names = "RepoTags"
    }

    let configuration: String
    let layers: [String]
    let names: [String]?
  }

  /// An index or a manifest.
  private struct Listing: Decodable {
    let manifests: [Blob]?
    let config: Blob?
    let layers: [Blob]?
  }

  private struct Blob: Decodable {
    struct Platform: Decodable {
      let os: String
      let architecture: String
    }

    let digest: String
    let annotations: [String: String]?
    let platform: Platform?

    var path: String { "blobs/" + digest.replacing(":", with: "/") }
    var fits: Bool {
      platform.map { $0.os == "linux" && $0.architecture == Architecture.imageName } ?? true
    }
    var names: [String] {
      ["io.containerd.image.name", "org.opencontainers.image.ref.name"].compactMap {
        annotations?[$0]
      }
    }
  }

  let root: RootFolder

  /// The image with a name; without one, the only image.
  func parts(named name: String?) throws(ImageError) -> Parts {
    if root.file("index.json") == nil, root.file("manifest.json") != nil {
      let all: [Parts] = try document(at: "manifest.json")
      return all[try Self.choose(name, among: all.map { $0.names ?? [] })]
    }
    var (listing, name): (Listing, String?) = (try document(at: "index.json"), name)
    for depth in 0..<8 {
      if let config = listing.config {
        return Parts(
          configuration: config.path, layers: listing.layers?.map(\.path) ?? [], names: nil)
      }
      let fitting: [Blob] = listing.manifests?.filter(\.fits) ?? []
      if depth == 0, let name {
        // An image for another platform is not absent.
        _ = try Self.choose(name, among: listing.manifests?.map(\.names) ?? [])
        if (try? Self.choose(name, among: fitting.map(\.names))) == nil { break }
      }
      guard !fitting.isEmpty else { break }
      let place: Int = depth > 0 ? 0 : try Self.choose(name.take(), among: fitting.map(\.names))
      listing = try document(at: fitting[place].path)
    }
    throw ImageError("it has no image for linux/\(Architecture.imageName)")
  }

  private static func choose(_ name: String?, among all: [[String]]) throws(ImageError) -> Int {
    let short: (String) -> String = ContainerImage.shortName
    if name == nil, all.count == 1 { return 0 }
    if let name, let place = all.firstIndex(where: { $0.map(short).contains(short(name)) }) {
      return place
    }
    let known: String = all.compactMap(\.first).prefix(20).joined(separator: ", ")
    let advice: String = known.isEmpty ? "" : "; write PATH:NAME with one of \(known)"
    guard let name else { throw ImageError("it has \(all.count) images\(advice)") }
    throw ImageError(absence: "it has no image \(name)\(advice)")
  }

  /// A part, checked against the digest in its name if that has one.
  func file(at path: String) throws(ImageError) -> Descriptor {
    guard let file = root.file(path) else { throw ImageError("it has no file \(path.prefix(200))") }
    let name: Substring = path.trimmingPrefix("blobs/sha256/")
    guard
      let wanted = SHA256.hex(in: "sha256:" + (name.hasSuffix(".json") ? name.dropLast(5) : name))
    else {
      if path.hasPrefix("blobs/") { throw ImageError("\(path.prefix(200)) is no SHA-256 digest") }
      return file
    }
    guard file.status.st_size <= ImageCache.limit else { throw ImageCache.excess }
    var digest: SHA256 = SHA256()
    for offset in stride(from: 0, to: file.status.st_size, by: TarReader.chunk) {
      digest.add(file.bytes(at: offset, count: TarReader.chunk))
    }
    guard digest.hex == wanted else { throw ImageError("\(path) does not match its digest") }
    return file
  }

  func bytes(at path: String) throws(ImageError) -> [UInt8] {
    try file(at: path).bytes(at: 0, count: 16 << 20)
  }

  func document<Value: Decodable>(at path: String) throws(ImageError) -> Value {
    let data: Data = Data(try bytes(at: path))
    guard let value = try? JSONDecoder().decode(Value.self, from: data) else {
      throw ImageError("\(path.prefix(200)) does not follow the OCI image specification")
    }
    return value
  }
}
#endif
