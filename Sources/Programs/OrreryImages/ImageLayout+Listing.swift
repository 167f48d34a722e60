#if os(Linux)
/// The images that a layout lists, in any of its formats.
extension ImageLayout {
  /// An image for one platform; a layout may list it without having its parts.
  struct Candidate {
    /// The same for all platforms and names of one image.
    let identity: String
    let names: [String]
    /// Those of the indexes above it, of its manifest and of its configuration.
    let digests: [String]
    let platform: Platform?
    let parts: Result<Parts, ImageError>
  }

  struct Platform: Decodable {
    let os: String
    let architecture: String
    let variant: String?

    var name: String { String("\(os)/\(architecture)".prefix(40)) }
  }

  /// An index or a manifest.
  private struct Listing: Decodable {
    let manifests: [Blob]?
    let config: Blob?
    let layers: [Blob]?
    let subject: Blob?

    /// Whether it is a signature, an attestation or the like.
    var isArtifact: Bool {
      subject != nil || config?.mediaType.map(Blob.isOfImage) == false
        || layers?.contains { $0.mediaType?.contains("tar") == false } == true
    }
  }

  private struct Blob: Decodable {
    let digest: String
    let mediaType: String?
    let artifactType: String?
    let annotations: [String: String]?
    let platform: Platform?

    var path: String { "blobs/" + digest.replacing(":", with: "/") }
    var names: [String] {
      ["io.containerd.image.name", "org.opencontainers.image.ref.name"].compactMap {
        annotations?[$0]
      }
    }

    /// Engines list referrers and attestations whose blobs they may not have.
    var isArtifact: Bool {
      artifactType.map(Self.isOfImage) == false || platform?.os == "unknown"
        || ["io.containerd.manifest.subject", "vnd.docker.reference.type"].contains {
          annotations?[$0] != nil
        }
    }

    static func isOfImage(_ type: String) -> Bool {
      ["image.config.v1+json", "container.image.v1+json", "octet-stream"].contains(
        where: type.hasSuffix)
    }
  }

  /// Indexes can list each other many times over.
  private static let mostListings: Int = 4_096

  func candidates() throws(ImageError) -> [Candidate] {
    guard root.file("index.json") == nil, root.file("manifest.json") != nil else {
      let index: Listing = try document(at: "index.json")
      var budget: Int = Self.mostListings
      return (index.manifests ?? []).flatMap { candidates(at: $0, below: [], budget: &budget) }
    }
    guard root.file("version") == nil else { return [try candidateOfDirectory()] }
    let all: [Parts] = try document(at: "manifest.json")
    return all.map { parts in
      let hex: Substring? = parts.configuration.firstMatch(of: /[0-9a-f]{64}/)?.output
      return Candidate(
        identity: parts.configuration, names: parts.names ?? [],
        digests: hex.map { ["sha256:\($0)"] } ?? [],
        platform: try? document(at: parts.configuration), parts: .success(parts))
    }
  }

  /// What `skopeo copy` writes to `dir:`.
  private func candidateOfDirectory() throws(ImageError) -> Candidate {
    let manifest: Listing = try document(at: "manifest.json")
    let path = { (blob: Blob) -> String in String(blob.digest.trimmingPrefix("sha256:")) }
    guard let config = manifest.config else { throw ImageError("its manifest has no config") }
    return Candidate(
      identity: config.digest, names: [], digests: [config.digest],
      platform: try? document(at: path(config)),
      parts: .success(
        Parts(configuration: path(config), layers: manifest.layers?.map(path) ?? [], names: nil)))
  }

  private func candidates(at blob: Blob, below above: [Blob], budget: inout Int) -> [Candidate] {
    guard !blob.isArtifact, above.count < 8, budget > 0 else { return [] }
    budget -= 1
    let chain: [Blob] = above + [blob]
    let made = { (config: Blob?, parts: Result<Parts, ImageError>) -> Candidate in
      Candidate(
        identity: chain[0].digest, names: chain[0].names,
        digests: (chain + [config].compactMap(\.self)).map(\.digest),
        platform: blob.platform ?? config.flatMap { try? document(at: $0.path) }, parts: parts)
    }
    let listing: Listing
    do throws(ImageError) {
      listing = try document(at: blob.path)
    } catch {
      return [made(nil, .failure(error))]
    }
    guard !listing.isArtifact else { return [] }
    guard let config = listing.config else {
      return (listing.manifests ?? []).flatMap { candidates(at: $0, below: chain, budget: &budget) }
    }
    let layers: [String] = listing.layers?.map(\.path) ?? []
    let own: Candidate = made(
      config, .success(Parts(configuration: config.path, layers: layers, names: nil)))
    return ["", "unknown"].contains(own.platform?.architecture) ? [] : [own]
  }
}
#endif
