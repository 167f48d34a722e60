import OrreryInterfaces

/// A replica of the ABD register (Attiya, Bar-Noy and Dolev 1995): it keeps the newest version that it has seen.
///
/// Without `syncs` it has a bug: a power loss takes back what it has acknowledged.
public func serveReplica(on network: some HostNetwork, files: some HostFiles, syncs: Bool)
  async throws
{
  var version = try await files.read("register").map(Version.init(decoding:)) ?? Version()
  // A process that crashed before its last fsync has left a name that is only in the page cache.
  try await files.syncDirectory()
  let socket = try await network.bind(port: Message.port)
  for try await datagram in socket {
    let message = try Message(decoding: datagram.bytes)
    if let new = message.version, version.isOlder(than: new) {
      version = new
      try? await files.remove("next")
      try await files.append(new.encoded(), to: "next")
      try await files.sync("next")
      try await files.rename("next", to: "register")
      if syncs { try await files.syncDirectory() }
    }
    let answer = Message(request: message.request, version: version)
    try await socket.send(answer.encoded(), to: datagram.sender)
  }
}
