/// `REPOSITORY[:TAG][@DIGEST]`, or an image's ID.
package struct ImageName: Sendable {
  /// What stands before the digest.
  package let unpinned: String
  package let digest: String?

  package init(_ text: String) {
    let parts: [Substring] = text.split(
      separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
    let isIdentity: Bool = text.wholeMatch(of: /sha256:[0-9a-f]{64}/) != nil
    unpinned = isIdentity ? "" : String(parts[0])
    digest = isIdentity ? text : parts.dropFirst().first.map(String.init)
  }

  /// A colon before the last slash belongs to a registry's port.
  var repository: String { unpinned.replacing(/:[^:\/]*$/, with: "") }
  var hasTag: Bool { repository != unpinned }

  /// A digest decides alone, and skopeo refuses a tag beside one.
  var pulled: String { digest.map { "\(repository)@\($0)" } ?? unpinned }

  /// Whether it means an image that has some names and digests.
  func matches(names: [String], digests: [String]) -> Bool {
    let others: [ImageName] = names.map(ImageName.init)
    if let digest { return (digests + others.compactMap(\.digest)).contains(digest) }
    let short: (String) -> String = ContainerImage.shortName
    return others.contains {
      ($0.digest == nil || $0.hasTag) && short($0.unpinned) == short(unpinned)
    }
  }
}
