#if os(Linux)
import OrreryLinux

/// Decides where an image comes from.
///
/// It goes on to the next source only if one lacks the image. After any other error the next source could supply
/// different code under the same name.
struct ImageSearch {
  /// The origin is a phrase such as "from docker".
  typealias Found = (image: ContainerImage, origin: String)

  let reference: String
  let policy: PullPolicy
  let cache: ImageCache

  /// Paths are relative to the folder.
  func run(from folder: String) throws(ImageError) -> Found {
    if let cached = cache.image(withDigest: reference) { return (cached, "from the cache") }
    let head: Substring = reference.prefix { $0 != ":" }
    let path: String = head.hasPrefix("/") ? String(head) : "\(folder)/\(head)"
    // A project may well have a folder `redis` beside an image `redis:7`.
    if head.first.map("./".contains) == true || MachinePath.isFile(path + "/oci-layout")
      || [".tar", ".gz", ".tgz", ".zst"].contains(where: head.hasSuffix)
    {
      let name: String = String(reference.dropFirst(head.count + 1))
      return (try cache.image(at: path, named: name.isEmpty ? nil : name), "from \(head)")
    }
    guard !reference.hasPrefix("-") else { throw ImageError("it is no name of an image") }
    guard case .refresh(let seconds) = policy else { return try askEngines() }
    do throws(ImageError) {
      return try cache.image(pulling: reference, unlessPulledWithin: seconds)
    } catch {
      throw ImageError(
        "its pull_policy asks for a pull, but \(error); remove that key to use a local image")
    }
  }

  private func askEngines() throws(ImageError) -> Found {
    let archive: String = "name an archive, as in ./images.tar:\(reference)"
    var reasons: [String] = []
    for tool in ["docker", "podman"] {
      do throws(ImageError) {
        return (try cache.image(named: reference, fromEngine: tool), "from \(tool)")
      } catch {
        if error.isOfOtherPlatform { throw error }
        guard error.isAbsence else {
          throw ImageError(
            "\(error); \(tool) may have this image, so no other source is tried: fix that error, or \(archive)"
          )
        }
        reasons.append(error.description)
      }
    }
    do throws(ImageError) {
      if policy == .missing { return try cache.image(pulling: reference, unlessPulledWithin: nil) }
      reasons.append("it may not be pulled (pull_policy)")
    } catch {
      if error.isOfOtherPlatform { throw error }
      reasons.append(error.description)
    }
    throw ImageError(
      absence: (reasons + ["build or pull it, or \(archive)"]).joined(separator: "; "))
  }
}
#endif
