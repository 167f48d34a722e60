import Histories
import Text

/// The request for one kind of operation, and what its responses mean.
struct HTTPRoute: Sendable {
  typealias Header = (name: String, value: HTTPTemplate)

  enum Outcome: String, CaseIterable, Sendable {
    case ok, fail, unknown, conflict
    case notFound = "not-found"
    case preconditionFailed = "precondition-failed"

    var code: ErrorCode? {
      switch self {
      case .ok: nil
      case .fail: .temporarilyUnavailable
      case .unknown: .crash
      case .conflict: .transactionConflict
      case .notFound: .keyDoesNotExist
      case .preconditionFailed: .preconditionFailed
      }
    }
  }

  /// The fields that every request has.
  static let commonFields: [String] = ["client", "server", "id"]

  let operation: HTTPOperation
  let method: String
  let path: HTTPTemplate
  private(set) var headers: [Header] = []
  private(set) var body: HTTPTemplate?
  private(set) var selector: HTTPSelector?
  /// What a response means that would be `ok`, but has nothing, null or false where the selector looks.
  private(set) var ifMissing: Outcome?
  /// By codes such as `404`, and classes such as `5xx`.
  private var outcomes: [(status: String, outcome: Outcome)] = []

  init(_ section: inout StrictObject, for operation: HTTPOperation, sharing shared: [Header])
    throws(ScenarioError)
  {
    self.operation = operation
    let fields: [String] = operation.fields + Self.commonFields
    let (verb, target): (StrictValue?, StrictValue) = (
      section.optional("method"), try section.required("path", example: #""/items""#)
    )
    guard try target.string().hasPrefix("/") else {
      throw target.failure("path must begin with /", hint: "the host is the client's server")
    }
    path = try HTTPTemplate(target, with: fields, escaping: .url) {
      HTTPTemplate.percentEncoded($0, keeping: "/?&=%+:@!$'()*,;[]")
    }
    let content: (template: HTTPTemplate, type: String)? = try Self.content(&section, with: fields)
    method = try verb?.token() ?? (content == nil ? "GET" : "POST")
    body = content?.template
    headers = content.map { [("Content-Type", HTTPTemplate(literal: $0.type))] } ?? []
    for header in try shared + (section.optional("headers")?.headers(with: fields) ?? []) {
      headers.removeAll { $0.name.lowercased() == header.name.lowercased() }
      headers.append(header)
    }
    try readAnswers(&section)
  }

  private static func content(_ section: inout StrictObject, with fields: [String])
    throws(ScenarioError) -> (template: HTTPTemplate, type: String)?
  {
    let (json, form, text) = (
      section.optional("json"), section.optional("form"), section.optional("body")
    )
    if let second = [json, form, text].compactMap(\.self).dropFirst().first {
      throw second.failure("a request has one body", hint: "keep one of json, form and body")
    }
    if let json { return (try HTTPTemplate(json: json, with: fields), "application/json") }
    if let form {
      return (try HTTPTemplate(form: form, with: fields), "application/x-www-form-urlencoded")
    }
    guard let text else { return nil }
    return (try HTTPTemplate(text, with: fields, escaping: .plain), "text/plain; charset=utf-8")
  }

  private mutating func readAnswers(_ section: inout StrictObject) throws(ScenarioError) {
    outcomes =
      try section.optional("status")?.members { (status, value) throws(ScenarioError) in
        guard status.wholeMatch(of: /[2-5]([0-9][0-9]|xx)/) != nil else {
          throw value.failure("\"\(status)\" is no status", hint: #"such as "404" or "5xx""#)
        }
        return (status: status, outcome: try value.choice(of: "outcome", as: Outcome.self))
      } ?? []
    let place: StrictValue? =
      operation.result == nil
      ? section.optional("value") : try section.required("value", example: #""$.value""#)
    if let place { selector = try HTTPSelector(place) }
    guard let missing = section.optional("if_missing") else { return }
    ifMissing = try missing.choice(of: "outcome", as: Outcome.self)
    guard selector != nil else {
      throw missing.failure("if_missing needs a value to look for", hint: #"add value: "$.ok""#)
    }
    guard ifMissing != .ok else {
      throw missing.failure("a missing value cannot be ok", hint: #"use "not-found""#)
    }
  }

  /// Without a word of the scenario, only a client error is sure to have had no effect.
  ///
  /// A 303 may follow a success, and a proxy may answer 408 after it has passed the request on.
  func outcome(of status: Int64) -> Outcome {
    let named: Outcome? = ["\(status)", "\(status / 100)xx"].lazy.compactMap { name in
      outcomes.first { $0.status == name }?.outcome
    }.first
    return named
      ?? (status / 100 == 2 ? .ok : status / 100 == 4 && status != 408 ? .fail : .unknown)
  }
}

extension StrictValue {
  private static func isToken(_ text: String) -> Bool {
    !text.isEmpty && HTTPTemplate.percentEncoded(text, keeping: "!#$&'*+^`|") == text
  }

  fileprivate func token() throws(ScenarioError) -> String {
    let text: String = try string()
    guard Self.isToken(text) else { throw failure("\(label) must be one word, such as PUT") }
    return text
  }

  func headers(with fields: [String]) throws(ScenarioError) -> [HTTPRoute.Header] {
    try members { (name, value) throws(ScenarioError) in
      guard Self.isToken(name) else { throw value.failure("\"\(name)\" cannot name a header") }
      guard !["content-length", "transfer-encoding"].contains(name.lowercased()) else {
        throw value.failure("\(name) follows from the body", hint: "remove it")
      }
      guard try !value.string().utf8.contains(where: { $0 < 32 }) else {
        throw value.failure("a header must not contain a line break or a control character")
      }
      return (name: name, value: try HTTPTemplate(value, with: fields, escaping: .plain))
    }
  }
}
