#if os(Linux)
import OrreryLinux

/// The HTTP server of the control interface in one node's stack; others say what it answers.
package final class ControlService {
  /// One connection, which carries one request at a time.
  private final class Exchange {
    let connection: Connection
    var reader: HTTPReader = HTTPReader()
    /// The request that is to be answered, and the earliest time for that.
    var open: (call: ControlCall, due: Int64)?
    var output: ByteQueue = ByteQueue()
    /// Whether it takes no further request.
    ///
    /// What still arrives is dropped, since a reset could destroy the answer.
    var isClosing: Bool = false

    init(_ connection: Connection) {
      self.connection = connection
    }
  }

  /// The least time for an answer, so that a loop which polls lets time pass.
  private static let latency: Int64 = 1_000_000

  private var exchanges: [Exchange] = []
  private var calls: [ControlCall] = []

  package func takeCalls() -> [ControlCall] {
    defer { calls = [] }
    return calls
  }

  /// When an answer may leave that may not yet.
  func deadline(after now: Int64) -> Int64? {
    exchanges.lazy.compactMap { $0.open?.due }.filter { $0 > now }.min()
  }

  /// Reads what has arrived on a connection, and writes what fits.
  func serve(_ connection: Connection, at now: Int64) {
    guard connection.state == .established else { return }
    if let known = exchanges.first(where: { $0.connection === connection }) {
      return advance(known, at: now)
    }
    exchanges.append(Exchange(connection))
    advance(exchanges[exchanges.count - 1], at: now)
  }

  /// Writes the answers that are due, and drops the connections that their programs have closed.
  func advance(among connections: [Connection], at now: Int64) {
    for exchange in exchanges {
      let own: Connection = exchange.connection
      advance(exchange, at: now)
      guard own.hasFin, exchange.open != nil else { continue }
      let peer: Connection? = connections.first { $0.local == own.remote && $0.remote == own.local }
      if peer?.isOrphan != false { own.abort() }
    }
    exchanges.removeAll { $0.connection.state == .closed }
  }

  private func advance(_ exchange: Exchange, at now: Int64) {
    let connection: Connection = exchange.connection
    guard connection.state == .established else { return }
    if let (call, due) = exchange.open, due <= now, let response = call.response {
      exchange.output.append(response.bytes(answering: call.request)[...])
      exchange.open = nil
      exchange.isClosing = !call.request.keepsAlive
    }
    write(exchange)
    if exchange.isClosing {
      connection.consume(connection.incoming.count, at: now)
    } else if exchange.open == nil, exchange.output.isEmpty {
      read(exchange, at: now)
      write(exchange)
    }
    guard exchange.isClosing, exchange.open == nil, exchange.output.isEmpty, !connection.isWriteShut
    else { return }
    connection.shutDown(reading: false, writing: true)
  }

  private func write(_ exchange: Exchange) {
    let bytes: [UInt8] = exchange.output.bytes(atMost: exchange.connection.room)
    guard !bytes.isEmpty else { return }
    exchange.connection.write(bytes, wantsMore: false)
    exchange.output.removeFirst(bytes.count)
  }

  private func read(_ exchange: Exchange, at now: Int64) {
    let connection: Connection = exchange.connection
    do throws(HTTPResponse) {
      let count: Int = try exchange.reader.read(connection.incoming.bytes(atMost: .max))
      if count > 0 { connection.consume(count, at: now) }
      if exchange.reader.takeExpectation() { exchange.output.append(HTTPResponse.goAhead[...]) }
      guard exchange.reader.isComplete else {
        guard connection.hasFin else { return }
        guard exchange.reader.hasBegun else { return exchange.isClosing = true }
        throw HTTPResponse(.badRequest, text: "the request ends too early")
      }
    } catch {
      var request: HTTPRequest = exchange.reader.request
      request.keepsAlive = false
      exchange.output.append(error.bytes(answering: request)[...])
      connection.consume(connection.incoming.count, at: now)
      return exchange.isClosing = true
    }
    let call: ControlCall = ControlCall(exchange.reader.request)
    call.exchange = exchange
    exchange.open = (call, now + Self.latency)
    exchange.reader = HTTPReader()
    calls.append(call)
  }
}

extension Endpoint {
  /// Whether the stack itself answers here; such a connection holds no port, and no table shows it.
  package var isOfService: Bool { self == Resolver.endpoint || self == ControlCall.endpoint }
}
#endif
