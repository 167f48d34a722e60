import Determinism
package import Histories
package import Text

/// The section `clients.http`: how the operations of a workload reach an HTTP service.
package struct HTTPMapping: Sendable {
  fileprivate let port: Int
  fileprivate let routes: [HTTPRoute]
  /// Shorter than the workload's, after which the driver would be killed.
  fileprivate let timeout: Nanoseconds

  package init(_ value: StrictValue, for options: WorkloadOptions) throws(ScenarioError) {
    guard options.workload != .topic else {
      throw value.failure(
        "the workload topic needs a driver, which keeps its consumer and its transaction",
        hint: "replace http with command, or use the workload kafka")
    }
    timeout = options.timeout / 5 * 4
    (port, routes) = try value.object { (section) throws(ScenarioError) in
      let port: Int = try section.required("port", example: "8080").integer(in: 1...65_535)
      let shared: [HTTPRoute.Header] =
        try section.optional("headers")?.headers(with: HTTPRoute.commonFields) ?? []
      var routes: [HTTPRoute] = []
      for operation in [HTTPOperation.initialization] + HTTPOperation.all(of: options) {
        let route: StrictValue? =
          ["init", "cas"].contains(operation.name)
          ? section.optional(operation.name)
          : try section.required(operation.name, example: #"{ path: "/\#(operation.name)" }"#)
        try route?.object { (route) throws(ScenarioError) in
          routes.append(try HTTPRoute(&route, for: operation, sharing: shared))
        }
      }
      return (port, routes)
    }
  }

  /// Whether the service can compare and set; many stores can only read and write.
  package var hasCompareAndSet: Bool { routes.contains { $0.operation.name == "cas" } }

  /// Whether filler goes into a path or a header.
  var padsHead: Bool {
    routes.contains { $0.path.hasFiller || $0.headers.contains { $0.value.hasFiller } }
  }
}

/// Translates between the requests of a workload and the messages of `HTTPClient`, for one client.
package struct HTTPTranslator {
  /// A response lacks what the mapping looks for; the rest of a sentence about the client.
  package struct Misfit: Error {
    package let operation: String
    package let detail: String
  }

  private let mapping: HTTPMapping
  private let client: String
  private let server: String
  private var route: HTTPRoute?
  /// The type of the last request, and its first line.
  private var asked: (type: String, line: String) = ("", "")
  /// What the last `acquire` has returned.
  private var token: JSON = .null

  package init(_ mapping: HTTPMapping, of client: String, server: String) {
    (self.mapping, self.client, self.server) = (mapping, client, server)
  }

  /// The message that performs a request, whose number is new for this client.
  package mutating func message(for request: JSON, numbered number: Int64) -> JSON {
    let type: String = request["type"]?.string ?? ""
    route = mapping.routes.first { $0.operation.name == type }
    asked = (type, "")
    guard let route else { return .body("sleep", with: [("ms", request["ms"] ?? .integer(0))]) }
    let fields: JSON = request.adding("client", value: .text(client))
      .adding("server", value: .text(server)).adding("id", value: .text("\(client)-\(number)"))
      .adding("token", value: token)
    let path: String = route.path.filled(from: fields)
    asked.line = "\(route.method) \(path.clipped(to: 100))"
    return .body(
      "http",
      with: [
        ("host", .text(server)), ("port", .integer(mapping.port)),
        ("method", .text(route.method)), ("path", .text(path)),
        ("headers", .object(route.headers.map { ($0.name, .text($0.value.filled(from: fields))) })),
        ("body", route.body.map { JSON.text($0.filled(from: fields)) } ?? .null),
        ("ms", .integer(max(1, mapping.timeout.count / 1_000_000))),
      ])
  }

  /// The reply to the last request, as a driver would give it.
  ///
  /// `hasLostProcess` says whether a process of any server may have been ended since the request.
  package mutating func reply(from answer: JSON, hasLostProcess: Bool) throws(Misfit) -> JSON {
    guard let route else { return .body("\(asked.type)_ok") }
    guard let status = answer["status"]?.integer else { return answer }
    let body: String = answer["body"]?.string ?? ""
    let excerpt: String = body.clipped(to: 150).split(whereSeparator: \.isWhitespace)
      .joined(separator: " ")
    var (outcome, value): (HTTPRoute.Outcome, JSON?) = (route.outcome(of: status), nil)
    // What the service promises of a status does not hold for one that a fault has made.
    if answer["is_injected"]?.line == "true" { outcome = .unknown }
    if outcome == .ok, let selector = route.selector {
      // A body without a length ends where the connection does, so a crash may have cut it short.
      let mayBeCut: Bool = answer["has_length"]?.line != "true"
      let misfit = { [asked] (flaw: String) -> Misfit in
        let response: String = "got status \(status) for \(asked.line)"
        return Misfit(operation: asked.type, detail: "\(response), but [\(excerpt)] \(flaw)")
      }
      switch selector.select(in: body) {
      case _ where mayBeCut && body.isEmpty: outcome = .unknown
      case _ where mayBeCut && hasLostProcess && !selector.showsEnd(of: body): outcome = .unknown
      case .misfit where mayBeCut: outcome = .unknown
      case .misfit(let flaw): throw misfit(flaw)
      case .value(let found) where route.accepts(found): value = found
      case .value, .missing:
        guard let meaning = route.ifMissing else {
          throw misfit("\(selector.lack); mend the path, or say with if_missing what that means")
        }
        outcome = meaning
      }
    }
    if outcome == .notFound, let nothing = route.operation.nothing {
      (outcome, value) = (.ok, nothing)
    }
    if let code = outcome.code {
      return code.body("status \(status) for \(asked.line): \(excerpt)")
    }
    if asked.type == "acquire" { token = value ?? .null }
    return .body(
      "\(asked.type)_ok", with: route.operation.result.map { [($0, value ?? .null)] } ?? [])
  }
}

extension HTTPRoute {
  /// Whether a value counts as present; a read may return null, which is also how Go writes an empty list.
  fileprivate func accepts(_ value: JSON) -> Bool {
    switch value {
    case .scalar(.boolean(false)): false
    case .scalar(.none): ifMissing == nil && ["read", "drain"].contains(operation.name)
    default: true
    }
  }
}
