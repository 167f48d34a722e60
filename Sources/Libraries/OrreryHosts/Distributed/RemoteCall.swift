public import Distributed
import OrreryPlatform

/// A call of a distributed method on its way; arguments are JSON, so that no reference crosses hosts.
struct RemoteCall: Sendable {
  struct ID: Hashable, Sendable {
    let caller: String
    let incarnation: Int
    let number: Int
  }

  let id: ID
  let actor: String
  let method: String
  let genericTypes: [Any.Type]
  let arguments: [[UInt8]]

  var words: String {
    let path: Substring = RemoteCallTarget(method).description.prefix { $0 != "(" }
    let name: String = path.split(separator: ".").suffix(2).joined(separator: ".")
    return "call \(id.number): \(name)(\(arguments.map(Packet.words).joined(separator: ", ")))"
  }
}

struct RemoteReply: Sendable {
  let id: RemoteCall.ID
  /// No bytes for a method without a result.
  let result: Result<[UInt8], any Error>

  var words: String {
    switch result {
    case .success(let bytes):
      "reply \(id.number)\(bytes.isEmpty ? "" : ": \(Packet.words(for: bytes))")"
    case .failure(let error): "reply \(id.number): throws \(error)"
    }
  }
}

extension SimulatedActorSystem {
  /// Collects the arguments of a call.
  public struct InvocationEncoder: DistributedTargetInvocationEncoder {
    /// What arguments must be.
    public typealias SerializationRequirement = Codable

    let system: SimulatedActorSystem
    var genericTypes: [Any.Type] = []
    var arguments: [[UInt8]] = []

    /// Records a generic argument.
    public mutating func recordGenericSubstitution<T>(_ type: T.Type) { genericTypes.append(type) }

    /// Records an argument.
    public mutating func recordArgument<Value: Codable>(_ argument: RemoteCallArgument<Value>)
      throws
    {
      arguments.append(try system.encode(argument.value))
    }

    /// Does nothing.
    public mutating func recordReturnType<Result: Codable>(_ type: Result.Type) throws {}

    /// Does nothing.
    public func recordErrorType<Failure: Error>(_ type: Failure.Type) {}

    /// Does nothing.
    public func doneRecording() {}
  }

  /// Hands out the arguments of a call.
  public struct InvocationDecoder: DistributedTargetInvocationDecoder {
    /// What arguments must be.
    public typealias SerializationRequirement = Codable

    let system: SimulatedActorSystem
    let genericTypes: [Any.Type]
    var arguments: ArraySlice<[UInt8]>

    /// The generic arguments.
    public func decodeGenericSubstitutions() -> [Any.Type] { genericTypes }

    /// The next argument.
    public mutating func decodeNextArgument<Argument: Codable>() throws -> Argument {
      try system.decode(arguments.popFirst() ?? [])
    }

    /// Nil, since the method's own type is used.
    public func decodeErrorType() -> Any.Type? { nil }

    /// Nil, since the method's own type is used.
    public func decodeReturnType() -> Any.Type? { nil }
  }

  /// Sends the result of a call back.
  public struct ResultHandler: DistributedTargetInvocationResultHandler, Sendable {
    /// What results must be.
    public typealias SerializationRequirement = Codable

    let system: SimulatedActorSystem
    let reply: @Sendable (Result<[UInt8], any Error>) -> Void

    /// Sends a value.
    public func onReturn<Success: Codable>(value: Success) async throws {
      reply(.success(try system.encode(value)))
    }

    /// Sends an empty reply.
    public func onReturnVoid() async { reply(.success([])) }

    /// Sends an error.
    public func onThrow<Failure: Error>(error: Failure) async { reply(.failure(error)) }
  }

  func encode(_ value: some Encodable) throws -> [UInt8] {
    let encoder: JSONEncoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    encoder.nonConformingFloatEncodingStrategy = .convertToString(
      positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
    return [UInt8](try encoder.encode(value))
  }

  func decode<Value: Decodable>(_ bytes: [UInt8]) throws -> Value {
    let decoder: JSONDecoder = JSONDecoder()
    decoder.userInfo[.actorSystemKey] = self
    decoder.nonConformingFloatDecodingStrategy = .convertFromString(
      positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
    return try decoder.decode(Value.self, from: Data(bytes))
  }
}
