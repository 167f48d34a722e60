#if os(Linux)
import Determinism
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Makes a node's programs trust the CA of the mock services: opening a trust store gives a copy with that CA in it.
///
/// Environment variables alone would miss the bundles that libraries bring along, and workers that clear their
/// environment.
final class NodeTrust {
  /// The environment entries that name the mocks' CA for the runtimes whose CAs are compiled in, such as Node.js.
  static let variables: [String] = ["NODE_EXTRA_CA_CERTS", "DENO_CERT"].map {
    "\($0)=\(NodePaths.certificates)/ca.pem"
  }

  /// The system's CA bundles, which programs find even if the image has none.
  private static let systemBundles: [String] = [
    "/etc/ssl/certs/ca-certificates.crt", "/usr/lib/ssl/cert.pem",
  ]
  private static let bundleNames: [String] = [
    "ca-certificates.crt", "ca-bundle.crt", "ca-bundle.pem", "tls-ca-bundle.pem", "cacert.pem",
    "cacerts.pem", "cacerts.txt", "cert.pem", "roots.pem",
  ]
  /// The range of sizes in which a file with a CA bundle's name counts as the list of public CAs.
  ///
  /// A smaller one has the user's own certificates.
  private static let bundleSizes: ClosedRange<Int> = 32_768...16_777_216
  private static let bundleVariables: [String] = [
    "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "AWS_CA_BUNDLE", "NODE_EXTRA_CA_CERTS",
    "DENO_CERT",
  ]

  /// The real folders that the node needs for the mocks, each with the path at which it is mounted.
  let mounts: [(source: String, target: String)]
  /// The certificate authority of the mock services, which is kept alive because it owns a folder that the node mounts.
  private let authority: MockAuthority
  private let folder: String
  private let certificate: [UInt8]
  /// The files that the variables of the node's program name as its trust store.
  private var namedBundles: [String] = []

  /// Copies the mocks' CA into a folder for a node; nil if the scenario has no mocks.
  init?(ofNode nodeIndex: Int, in plan: HostPlan, at folder: String) {
    guard let authority = MockAuthority.of(plan), let made = authority.folder else { return nil }
    (self.authority, self.folder) = (authority, folder)
    certificate =
      Descriptor.open(made + "/ca.pem", flags: O_RDONLY)?.bytes(at: 0, count: 1 << 16) ?? []
    FileTree.makeFolder(folder)
    for name in ["ca.pem", "cacerts"] { FileTree.copy("\(made)/\(name)", to: "\(folder)/\(name)") }
    var mounts: [(source: String, target: String)] = [(folder, NodePaths.certificates)]
    if let own = plan.mocks.firstIndex(where: { $0.nodes.contains(nodeIndex) }) {
      FileTree.copy("\(made)/mock-\(own).pem", to: folder + "/mock.pem")
      if plan.mocks[own].hasImage { mounts.append((made + "/python", NodePaths.python)) }
    }
    self.mounts = mounts
  }

  func noteBundles(namedIn environment: [String]) {
    namedBundles = environment.filter { Self.bundleVariables.contains($0.variableName) }
      .map { String($0.drop { $0 != "=" }.dropFirst()) }
  }

  /// The path of the file with the mocks' CA that a program gets in place of a trust store; nil for any other file.
  func substitute(for path: Location) -> String? {
    guard let text = path.text, !text.isEmpty, !text.isPath(within: NodePaths.certificates) else {
      return nil
    }
    let name: String = text.fileName
    if name == "cacerts" {
      // A store that the node has written began as ours.
      guard ["/security/cacerts", "/java/cacerts"].contains(where: path.whole.hasSuffix),
        let file = path.file, file.status.isRegular, !file.isMadeByRun
      else { return nil }
      return NodePaths.certificates + "/cacerts"
    }
    guard Self.bundleNames.contains(name) || namedBundles.contains(text) else { return nil }
    let isOfSystem: Bool = Self.systemBundles.contains(path.whole)
    guard let status = path.file?.status else {
      return isOfSystem ? NodePaths.certificates + "/ca.pem" : nil
    }
    guard status.isRegular, status.st_size <= Self.bundleSizes.upperBound,
      isOfSystem || namedBundles.contains(text) || Self.bundleSizes.contains(status.st_size)
    else { return nil }
    return extendedCopy(of: path, size: status.st_size)
  }

  /// Copies a CA bundle with the mocks' CA appended, and returns the node's path for the copy.
  ///
  /// It is rewritten in place at each use, since the node may change the original, or still have the copy open.
  private func extendedCopy(of path: Location, size: Int) -> String? {
    guard let resolved = path.resolved, let handle = path.handle else { return nil }
    defer { withExtendedLifetime(handle) {} }
    let name: String = "/\(Digest(of: Array(resolved.utf8))).pem"
    guard let original = Descriptor.open("/proc/self/fd/\(handle.number)", flags: O_RDONLY),
      let copy = Descriptor.open(folder + name, flags: O_WRONLY | O_CREAT)
    else { return nil }
    let bytes: [UInt8] = original.bytes(at: 0, count: size) + [UInt8(ascii: "\n")] + certificate
    guard copy.put(bytes, at: 0), ftruncate(copy.number, bytes.count) == 0,
      fchmod(copy.number, 0o644) == 0
    else { return nil }
    return NodePaths.certificates + name
  }
}

extension TracedThread {
  /// Makes the thread's `open` use another path, which is written over the top of its stack for the call.
  ///
  /// Go has no room below the stack pointer.
  func opening(_ path: String, asArgument index: Int) -> Treatment {
    let (text, top): ([UInt8], Pointer<UInt8>) = (Array(path.utf8) + [0], Pointer(registers.stack))
    guard let kept = read(text.count, at: top), write(all: text, to: top) else { return .execute }
    return .rewrite(arguments: [index: top.address]) { [unowned self] result in
      write(all: kept, to: top)
      return result
    }
  }
}
#endif
