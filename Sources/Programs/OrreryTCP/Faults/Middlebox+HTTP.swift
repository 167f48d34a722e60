#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux

/// Which requests the faults of HTTP hit.
extension Middlebox {
  /// Nil unless the client is on another node, which spares health checks and the control interface.
  ///
  /// A terminator listens on the public address, and the faults act behind it, where the bytes are plain.
  func proxy(for connection: Connection, in stack: NetworkStack) -> HTTPProxy? {
    let client: Endpoint = connection.remote.relayedClient ?? connection.remote
    let outer: Connection? = connection.isLocal ? terminated(from: client, in: stack) : connection
    guard let outer, passes(outer, of: stack), !isOfTerminator(connection, in: stack) else {
      return nil
    }
    return HTTPProxy(on: connection, from: client, to: outer.local, for: self, in: stack)
  }

  /// A URL that has the mock's own port leads straight to the mock.
  func isOfTerminator(_ connection: Connection, in stack: NetworkStack) -> Bool {
    let end: Endpoint = connection.local
    return end.isPublic
      && !stack.resolver.services.contains {
        $0.mockPort == end.port && $0.nodes.contains(end.node ?? -1)
      }
  }

  /// The terminator relays from the client's own port, unless that is taken.
  private func terminated(from client: Endpoint, in stack: NetworkStack) -> Connection? {
    let all: [Connection] = stack.connections.filter {
      $0.remote.address == client.address && isOfTerminator($0, in: stack)
    }
    return all.last { $0.remote == client } ?? all.last
  }

  /// Runs the timers of the proxies, and tells of each delay that has ended.
  func expireProxies(of stack: NetworkStack) {
    for connection in stack.connections where connection.state != .closed {
      connection.proxy?.expire(isHealed: endsDelays)
    }
    let isOver = { (delay: Delay) -> Bool in
      delay.connection.state == .closed || delay.connection.proxy?.releaseTime == nil
    }
    for delay in delays where isOver(delay) {
      let fate: String =
        delay.connection.state == .closed
        ? "ends with its connection" : endsDelays ? "is sent at the heal" : "is sent"
      strikes.append(
        NetworkStrike(kind: .sequel, entry: delay.entry, text: "\(delay.words) \(fate)"))
    }
    delays.removeAll(where: isOver)
    endsDelays = false
  }

  func count(_ head: [UInt8], at proxy: HTTPProxy) -> RequestCensus.Kind {
    httpCensus.add(
      Dialogue.Exchange(request: LiveRequest(head), reply: [], place: 0, time: proxy.now),
      with: .none,
      from: proxy.client.node, to: proxy.server.port, at: proxy.now)
  }

  private func isArmed(_ order: Order, at proxy: HTTPProxy) -> Bool {
    let ports: [UInt16] = [proxy.client.port, proxy.server.port, proxy.connection.local.port]
    return (!order.hasStruck || order.fault.isRepeated) && !isBroken(proxy.connection)
      && order.fault.covers(peer: proxy.client.node, ports: ports)
  }

  /// Whether a fault may hit the next request, or with `isAnswered` the next response.
  func mayStrike(_ proxy: HTTPProxy, isAnswered: Bool) -> Bool {
    orders.contains { order in
      guard isArmed(order, at: proxy) else { return false }
      switch order.fault.kind {
      case .httpError(let error): return error.isAfter == isAnswered
      case .httpDelay, .httpTruncation: return isAnswered
      case .lostReply: return isAnswered && proxy.connection.isLocal
      case .reset, .drop, .lateRequest, .datagramLoss: return false
      }
    }
  }

  func mayTruncate(_ proxy: HTTPProxy) -> Bool {
    orders.contains { $0.fault.kind == .httpTruncation && isArmed($0, at: proxy) }
  }

  private func chooses(_ request: HTTPProxy.Request, at proxy: HTTPProxy, for place: Int) -> Bool {
    let (order, fault): (Order, ConnectionFault) = (orders[place], orders[place].fault)
    guard !request.isUpgrade, isArmed(order, at: proxy),
      fault.request.map(LiveRequest(request.bytes).contains) ?? true
    else { return false }
    if let share = fault.share {
      return orders[place].nextDraw(at: proxy.now).below(1_000_000) < share
    }
    // The census favours writes, but clients mishandle failed reads too.
    let takesNext: Bool = fault.pick == 0 || order.draw.purpose(3).below(3) == 0
    return takesNext && fault.kind != .lostReply
      || wants(
        LiveRequest(request.bytes), of: request.kind, among: httpCensus, for: order, at: proxy.now)
  }

  private func words(for request: HTTPProxy.Request, at proxy: HTTPProxy) -> String {
    "\(LiveRequest(request.bytes).shown(masking: secrets)) of \(name(of: proxy.client))"
  }

  private func strike(
    _ request: HTTPProxy.Request, at proxy: HTTPProxy, for place: Int, verb: String = "answers",
    ending: String
  ) {
    let server: String = "\(name(of: proxy.server)):\(proxy.server.port)"
    let text: String = "\(server) \(verb) \(words(for: request, at: proxy)), \(ending)"
    noteStrike(of: place, text: text)
    orders[place].noteStrike(on: proxy.connection, text: text)
  }

  /// The error for a request that the server is not to see.
  func refusal(of request: HTTPProxy.Request, at proxy: HTTPProxy) -> [UInt8]? {
    for place in orders.indices {
      guard case .httpError(let error) = orders[place].fault.kind, !error.isAfter,
        chooses(request, at: proxy, for: place)
      else { continue }
      strike(
        request, at: proxy, for: place, verb: "never sees", ending: "which gets \(error.words)")
      return error.bytes(withBody: !request.isHead)
    }
    return nil
  }

  /// What the client gets in place of the server's response; nothing, for a lost reply behind a terminator.
  func replacement(for request: HTTPProxy.Request, at proxy: HTTPProxy) -> [UInt8]? {
    for place in orders.indices {
      let kind: ConnectionFault.Kind = orders[place].fault.kind
      if kind == .lostReply, proxy.connection.isLocal, chooses(request, at: proxy, for: place) {
        let ending: String = "but the reply is lost and the connection is closed"
        strike(request, at: proxy, for: place, ending: ending)
        return []
      }
      guard case .httpError(let error) = kind, error.isAfter,
        chooses(request, at: proxy, for: place)
      else { continue }
      strike(request, at: proxy, for: place, ending: "but the client gets \(error.words)")
      return error.bytes(withBody: !request.isHead)
    }
    return nil
  }

  func delay(of request: HTTPProxy.Request, at proxy: HTTPProxy) -> Int64? {
    for place in orders.indices {
      guard case .httpDelay(let span) = orders[place].fault.kind,
        chooses(request, at: proxy, for: place)
      else { continue }
      let ending: String = "but the response is held for \(Nanoseconds(span).rounded)"
      strike(request, at: proxy, for: place, ending: ending)
      let held: String = "the held response to \(words(for: request, at: proxy))"
      delays.append((proxy.connection, held, orders[place].fault.entry))
      return span
    }
    return nil
  }

  /// How many bytes of the body the client gets; nil for all.
  func truncation(of request: HTTPProxy.Request, toAtMost most: Int, at proxy: HTTPProxy) -> Int? {
    for place in orders.indices
    where orders[place].fault.kind == .httpTruncation && chooses(request, at: proxy, for: place) {
      let draw: Draw = orders[place].draw.purpose(4)
      let counts: [Int] = [(most + 1) / 2, 0, most, Int(draw.purpose(1).below(UInt64(most + 1)))]
      let count: Int = counts[orders[place].fault.pick == 0 ? 0 : Int(draw.below(4))]
      let ending: String = "but the body is cut off after \(count) byte\(count == 1 ? "" : "s")"
      strike(request, at: proxy, for: place, ending: ending)
      return count
    }
    return nil
  }
}
#endif
