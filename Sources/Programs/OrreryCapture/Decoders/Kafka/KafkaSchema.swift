/// The layouts of Kafka's requests and replies, under the names that Kafka's message definitions use.
///
/// A layout may stop after the last field that is shown, since every message begins with its size.
enum KafkaSchema {
  /// How a field is encoded, and what its value means to the decoder.
  enum FieldType: Sendable {
    case int8, int16, int32, int64, string, int32Array, stringArray
    /// A UUID of 16 bytes. It is shown as the topic's name, if a reply has given that name.
    case topicID
    /// A 16-bit error code, which is shown unless it is zero.
    case errorCode
    /// Record batches. Their count and first values are always shown, and their first offset if the field is shown.
    case records
    /// The 16-bit `acks` of a producer; zero means that the broker sends no reply.
    case acks
    /// A boolean that is shown as `commit` or `abort`.
    case transactionResult
    /// An array of structures with these fields.
    case array([Field])
  }

  /// One field of a message, or of a structure within a message.
  struct Field: Sendable {
    /// Kafka's name for the field, which serves only the reader of the layout.
    let name: String
    let type: FieldType
    /// The versions of the API that have the field.
    let versions: ClosedRange<Int>
    let display: FieldDisplay

    init(
      _ name: String, as type: FieldType, since first: Int = 0, through last: Int = .max,
      shown display: FieldDisplay = .hidden
    ) {
      (self.name, self.type, versions, self.display) = (name, type, first...last, display)
    }

    /// Creates a field that is an array of structures.
    init(_ name: String, since first: Int = 0, through last: Int = .max, of members: [Field]) {
      self.init(name, as: .array(members), since: first, through: last)
    }
  }

  /// The layouts of one API's request and reply, for all of its versions.
  struct API: Sendable {
    let key: Int
    /// The first version with compact lengths and tagged fields; nil if no version has them.
    let firstFlexibleVersion: Int?
    let request: [Field]
    let reply: [Field]
  }

  private static let all: [API] = [
    produce, fetch, listOffsets, metadata, offsetCommit, offsetFetch, findCoordinator, joinGroup,
    heartbeat, leaveGroup, syncGroup, saslHandshake, apiVersions, createTopics, deleteTopics,
    initProducerId, addPartitionsToTxn, addOffsetsToTxn, endTxn, txnOffsetCommit, saslAuthenticate,
    consumerGroupHeartbeat,
  ]

  /// The APIs whose bodies are read, by their keys.
  static let apis: [Int: API] = Dictionary(uniqueKeysWithValues: all.map { ($0.key, $0) })

  /// The errors that send a client to another broker: NOT_LEADER_OR_FOLLOWER, NOT_COORDINATOR and NOT_CONTROLLER.
  private static let redirections: [Int] = [6, 16, 41]
  /// The errors that answer about the data: OFFSET_OUT_OF_RANGE, MESSAGE_TOO_LARGE and TOPIC_ALREADY_EXISTS.
  private static let verdicts: [Int] = [1, 10, 36]

  /// What the APIs of clients do by their names, unless a request's body says otherwise.
  private static let meanings: [String: RequestMeaning] = RequestMeaning.table([
    (
      .upkeep,
      "ApiVersions SaslHandshake SaslAuthenticate Heartbeat BrokerHeartbeat ConsumerGroupHeartbeat "
        + "GetTelemetrySubscriptions PushTelemetry"
    ),
    (
      RequestMeaning(.reads),
      "Fetch FetchSnapshot Metadata OffsetFetch OffsetForLeaderEpoch FindCoordinator ConsumerGroupDescribe"
    ),
    (RequestMeaning(.overwrites), "AddPartitionsToTxn AddOffsetsToTxn DeleteRecords"),
    (RequestMeaning(.commits), "OffsetCommit TxnOffsetCommit"), (.commit, "EndTxn"),
    (RequestMeaning(.writesOnce), "CreateTopics DeleteTopics CreatePartitions DeleteGroups"),
    (RequestMeaning(.accumulates), "Produce"),
  ])

  static func meaning(ofAPI name: String) -> RequestMeaning {
    name.hasPrefix("Describe") || name.hasPrefix("List")
      ? RequestMeaning(.reads) : meanings[name] ?? .unknown
  }

  static func replyError(_ code: Int) -> ReplyError {
    let kind: ReplyError.Kind =
      redirections.contains(code) ? .redirection : verdicts.contains(code) ? .verdict : .failure
    return ReplyError(errors[code] ?? "Kafka error \(code)", is: kind)
  }

  /// An error code as a message shows it, with its name if that is known.
  static func error(_ code: Int) -> String {
    errors[code].map { "error \(code) \($0)" } ?? "error \(code)"
  }
}
