#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// An OCI image layout, or what `docker save` or skopeo's `dir:` writes, as a folder.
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

  static let platform: String = "linux/\(Architecture.imageName)"

  let root: RootFolder

  /// The image with a name; without one, the only image.
  func parts(named name: String?) throws(ImageError) -> Parts {
    let all: [Candidate] = try candidates()
    let wanted: ImageName? = name.map(ImageName.init)
    let named: [Candidate] = all.filter {
      wanted?.matches(names: $0.names, digests: $0.digests) ?? true
    }
    guard !named.isEmpty else { throw absence(of: name, among: all) }
    let fitting: [Candidate] = named.filter { $0.platform?.name ?? Self.platform == Self.platform }
    // The platforms of one image may stand side by side under one name, or under none.
    let rivals: [Candidate] = named.filter { other in
      fitting.contains { $0.identity == other.identity }
        || !other.names.isEmpty && !fitting.contains { $0.names == other.names }
    }
    let count: Int = Set(rivals.map(\.identity)).count
    guard name != nil || count <= 1 else {
      throw ImageError("it has \(count) images\(Self.advice(among: all))")
    }
    // Later variants of amd64 need instructions that not every processor has.
    let whole: [Candidate] = fitting.filter(isWhole)
    if let best = whole.min(by: { $0.platform?.variant ?? "" < $1.platform?.variant ?? "" }) {
      return try best.parts.get()
    }
    let others: [String] = named.filter { fitting.isEmpty || isWhole($0) }.compactMap {
      $0.platform?.name
    }
    guard others.isEmpty, let damaged = fitting.first else { throw ImageError(platforms: others) }
    return try damaged.parts.get()
  }

  private func isWhole(_ candidate: Candidate) -> Bool {
    guard let parts = try? candidate.parts.get() else { return false }
    return ([parts.configuration] + parts.layers).allSatisfy { root.status(of: $0) != nil }
  }

  private func absence(of name: String?, among all: [Candidate]) -> ImageError {
    guard let name else { return ImageError("it has no image") }
    let tagged: ImageName = ImageName(ImageName(name).unpinned)
    guard all.contains(where: { tagged.matches(names: $0.names, digests: []) }) else {
      return ImageError(absence: "it has no image \(name)\(Self.advice(among: all))")
    }
    // Only the containerd store saves a registry's manifests; the classic one writes new ones, or none.
    guard root.file("index.json") == nil || root.file("repositories") != nil else {
      return ImageError(absence: "its \(tagged.unpinned) has another digest")
    }
    return ImageError(
      withoutDigests: "it records no registry's digests; write PATH:\(tagged.unpinned)")
  }

  private static func advice(among all: [Candidate]) -> String {
    let known: [String] = Set(all.compactMap(\.names.first)).sorted()
    return known.isEmpty
      ? "" : "; write PATH:NAME with one of \(known.prefix(20).joined(separator: ", "))"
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

extension ImageError {
  init(platforms: [String]) {
    let names: String = Set(platforms).sorted().prefix(8).joined(separator: ", ")
    self.init("it is for \(names); build or pull it with --platform \(ImageLayout.platform)")
    isOfOtherPlatform = true
  }
}
#endif
