/// The layouts of Kafka's messages, as far as they are shown.
enum KafkaSchema {
  /// In a layout it is a type, perhaps a label, and perhaps `@` with its first version or a range.
  ///
  /// The types: the size of an integer; `s` a string; `u` a topic's ID; `e` an error code; `a` an array of
  /// 32-bit integers; `S` one of strings; `r` records; `k` acks; `c` commit or abort; and `[`, an array of the
  /// fields up to `]`. A number or string is shown after its label, and alone if that is `=`.
  struct Field: Sendable {
    let type: Character
    let label: String
    let versions: ClosedRange<Int>
    let members: [Field]
  }

  struct API: Sendable {
    /// The first version with compact lengths and tagged fields.
    let flexible: Int
    let request: [Field]
    let reply: [Field]
  }

  /// By their keys.
  static let names: [String] = """
    Produce Fetch ListOffsets Metadata LeaderAndIsr StopReplica UpdateMetadata \
    ControlledShutdown OffsetCommit OffsetFetch FindCoordinator JoinGroup Heartbeat LeaveGroup \
    SyncGroup DescribeGroups ListGroups SaslHandshake ApiVersions CreateTopics DeleteTopics \
    DeleteRecords InitProducerId OffsetForLeaderEpoch AddPartitionsToTxn AddOffsetsToTxn EndTxn \
    WriteTxnMarkers TxnOffsetCommit DescribeAcls CreateAcls DeleteAcls DescribeConfigs \
    AlterConfigs AlterReplicaLogDirs DescribeLogDirs SaslAuthenticate CreatePartitions \
    CreateDelegationToken RenewDelegationToken ExpireDelegationToken DescribeDelegationToken \
    DeleteGroups ElectLeaders IncrementalAlterConfigs AlterPartitionReassignments \
    ListPartitionReassignments OffsetDelete DescribeClientQuotas AlterClientQuotas \
    DescribeUserScramCredentials AlterUserScramCredentials Vote BeginQuorumEpoch EndQuorumEpoch \
    DescribeQuorum AlterPartition UpdateFeatures Envelope FetchSnapshot DescribeCluster \
    DescribeProducers BrokerRegistration BrokerHeartbeat UnregisterBroker DescribeTransactions \
    ListTransactions AllocateProducerIds ConsumerGroupHeartbeat ConsumerGroupDescribe \
    ControllerRegistration GetTelemetrySubscriptions PushTelemetry AssignReplicasToDirs \
    ListClientMetricsResources DescribeTopicPartitions
    """.entries

  /// The codes that applications meet, each before its name.
  private static let errors: [String] = """
    -1 UNKNOWN_SERVER_ERROR 1 OFFSET_OUT_OF_RANGE 2 CORRUPT_MESSAGE 3 UNKNOWN_TOPIC_OR_PARTITION \
    5 LEADER_NOT_AVAILABLE 6 NOT_LEADER_OR_FOLLOWER 7 REQUEST_TIMED_OUT 10 MESSAGE_TOO_LARGE 13 \
    NETWORK_EXCEPTION 14 COORDINATOR_LOAD_IN_PROGRESS 15 COORDINATOR_NOT_AVAILABLE 16 \
    NOT_COORDINATOR 19 NOT_ENOUGH_REPLICAS 20 NOT_ENOUGH_REPLICAS_AFTER_APPEND 22 \
    ILLEGAL_GENERATION 25 UNKNOWN_MEMBER_ID 27 REBALANCE_IN_PROGRESS 29 \
    TOPIC_AUTHORIZATION_FAILED 30 GROUP_AUTHORIZATION_FAILED 35 UNSUPPORTED_VERSION 36 \
    TOPIC_ALREADY_EXISTS 41 NOT_CONTROLLER 42 INVALID_REQUEST 45 OUT_OF_ORDER_SEQUENCE_NUMBER 46 \
    DUPLICATE_SEQUENCE_NUMBER 47 INVALID_PRODUCER_EPOCH 48 INVALID_TXN_STATE 49 \
    INVALID_PRODUCER_ID_MAPPING 51 CONCURRENT_TRANSACTIONS 56 KAFKA_STORAGE_ERROR 58 \
    SASL_AUTHENTICATION_FAILED 59 UNKNOWN_PRODUCER_ID 74 FENCED_LEADER_EPOCH 75 \
    UNKNOWN_LEADER_EPOCH 79 MEMBER_ID_REQUIRED 82 FENCED_INSTANCE_ID 88 UNSTABLE_OFFSET_COMMIT \
    90 PRODUCER_FENCED 100 UNKNOWN_TOPIC_ID 110 FENCED_MEMBER_EPOCH 113 STALE_MEMBER_EPOCH 120 \
    TRANSACTION_ABORTABLE
    """.entries

  /// Each has its key and first flexible version, its request and its reply, without the fields at their ends.
  private static let layouts: String = """
    0 9|s@3 k 4 [ s=@0-12 u@13 [ 4partition r ] ]|\
    [ s=@0-12 u@13 [ 4partition e 8offset 8@2 8@5 [@8 4 s ] s=@8 ] ];\
    1 12|4@0-14 4 4 4@3 1@4 4@7 4@7 [ s=@0-12 u@13 [ 4partition 4@9 8offset 4@12 8@5 4 ] ]|\
    4@1 e@7 4@7 [ s=@0-12 u@13 [ 4partition e 8 8@4 8@5 [@4 8 8 ] 4@11 roffset ] ];\
    2 6|4 1@2 [ s= [ 4partition 4@4 8 4@0-0 ] ]|\
    4@2 [ s= [ 4partition e [@0-0 8offset ] 8@1 8offset@1 4@4 ] ];\
    3 9|[ u@10 s= ]|\
    4@3 [ 4 s 4 s@1 ] s@2 4@1 [ e s= u@10 1@1 [ e 4partition 4leader 4@7 a a a@5 ] 4@8 ];\
    8 8|sgroup 4@1 s@1 s@7 8@2-4 [ s=@0-9 u@10 [ 4partition 8offset 4@6 8@1-1 s ] ]|\
    4@3 [ s=@0-9 u@10 [ 4partition e ] ];\
    9 6|sgroup@0-7 [@0-7 s= apartition ] [@8 sgroup s@9 4@9 [ s=@0-9 u@10 apartition ] ]|\
    4@3 [@0-7 s= [ 4partition 8offset 4@5 s e ] ] e@2-7 \
    [@8 s [ s=@0-9 u@10 [ 4partition 8offset 4 s e ] ] e ];\
    10 3|s=@0-3 1@1 S=@4|4@1 e@0-3 s@1-3 4broker@0-3 [@4 s 4broker s 4 e s ];\
    11 6|sgroup|4@2 e 4generation;\
    12 4|sgroup 4generation|4@1 e;\
    13 4|sgroup|4@1 e;\
    14 4|sgroup 4generation|4@1 e;\
    17 99|s=|e;\
    18 3||e;\
    19 5|[ s= 4partitions 2 [ 4 a ] [ s s ] ]|4@2 [ s= u@7 e s=@1 4@5 2@5 [@5 s s 1 1 1 ] ];\
    20 4|[@6 s= u ] S=@0-5|4@1 [ s= u@6 e s=@5 ];\
    22 2|s=|4 e 8producer 2epoch;\
    24 3|s=@0-3 8@0-3 2@0-3 [@0-3 s= apartition ] [@4 s= 8 2 1 [ s= apartition ] ]|\
    4 e@4 [@4 s [ s= [ 4partition e ] ] ] [@0-3 s= [ 4partition e ] ];\
    25 3|s= 8 2 sgroup|4 e;\
    26 3|s= 8 2 c|4 e;\
    28 3|s= sgroup 8 2 4@3 s@3 s@3 [ s= [ 4partition 8offset 4@2 s ] ]|\
    4 [ s= [ 4partition e ] ];\
    36 2||e s=;\
    68 0|sgroup s 4epoch|4 e s= s 4epoch
    """

  static let apis: [Int: API] = layouts.split(separator: ";").reduce(into: [:]) { apis, row in
    var parts: [ArraySlice<String>] = row.split(separator: "|", omittingEmptySubsequences: false)
      .map { String($0).entries[...] }
    let numbers: [Int] = parts[0].compactMap { Int($0) }
    apis[numbers[0]] = API(
      flexible: numbers[1], request: fields(from: &parts[1]), reply: fields(from: &parts[2]))
  }

  static func error(_ code: Int) -> String {
    "error \(code)" + (errors.firstIndex(of: "\(code)").map { " " + errors[$0 + 1] } ?? "")
  }

  private static func fields(from words: inout ArraySlice<String>) -> [Field] {
    var list: [Field] = []
    while let word = words.popFirst(), word != "]", let type = word.first {
      let label: Substring = word.dropFirst().prefix { $0 != "@" }
      let ends: [Int] = word.dropFirst(label.count + 2).split(separator: "-").compactMap { Int($0) }
      list.append(
        Field(
          type: type, label: String(label), versions: (ends.first ?? 0)...(ends.at(1) ?? .max),
          members: type == "[" ? fields(from: &words) : []))
    }
    return list
  }
}
