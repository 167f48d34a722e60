/// The APIs that write and read records.
extension KafkaSchema {
  static let produce: API = API(
    key: 0, firstFlexibleVersion: 9,
    request: [
      Field("TransactionalId", as: .string, since: 3),
      Field("Acks", as: .acks),
      Field("TimeoutMs", as: .int32),
      Field(
        "TopicData",
        of: [
          Field("Name", as: .string, through: 12, shown: .bare),
          Field("TopicId", as: .topicID, since: 13),
          Field(
            "PartitionData",
            of: [
              Field("Index", as: .int32, shown: .labelled("partition")),
              Field("Records", as: .records),
            ]),
        ]),
    ],
    reply: [
      Field(
        "Responses",
        of: [
          Field("Name", as: .string, through: 12, shown: .bare),
          Field("TopicId", as: .topicID, since: 13),
          Field(
            "PartitionResponses",
            of: [
              Field("Index", as: .int32, shown: .labelled("partition")),
              Field("ErrorCode", as: .errorCode),
              Field("BaseOffset", as: .int64, shown: .labelled("offset")),
              Field("LogAppendTimeMs", as: .int64, since: 2),
              Field("LogStartOffset", as: .int64, since: 5),
              Field(
                "RecordErrors", since: 8,
                of: [
                  Field("BatchIndex", as: .int32),
                  Field("BatchIndexErrorMessage", as: .string),
                ]),
              Field("ErrorMessage", as: .string, since: 8, shown: .bare),
            ]),
        ])
    ])

  static let fetch: API = API(
    key: 1, firstFlexibleVersion: 12,
    request: [
      Field("ReplicaId", as: .int32, through: 14),
      Field("MaxWaitMs", as: .int32),
      Field("MinBytes", as: .int32),
      Field("MaxBytes", as: .int32, since: 3),
      Field("IsolationLevel", as: .int8, since: 4),
      Field("SessionId", as: .int32, since: 7),
      Field("SessionEpoch", as: .int32, since: 7),
      Field(
        "Topics",
        of: [
          Field("Topic", as: .string, through: 12, shown: .bare),
          Field("TopicId", as: .topicID, since: 13),
          Field(
            "Partitions",
            of: [
              Field("Partition", as: .int32, shown: .labelled("partition")),
              Field("CurrentLeaderEpoch", as: .int32, since: 9),
              Field("FetchOffset", as: .int64, shown: .labelled("offset")),
              Field("LastFetchedEpoch", as: .int32, since: 12),
              Field("LogStartOffset", as: .int64, since: 5),
              Field("PartitionMaxBytes", as: .int32),
            ]),
        ]),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 1),
      Field("ErrorCode", as: .errorCode, since: 7),
      Field("SessionId", as: .int32, since: 7),
      Field(
        "Responses",
        of: [
          Field("Topic", as: .string, through: 12, shown: .bare),
          Field("TopicId", as: .topicID, since: 13),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("ErrorCode", as: .errorCode),
              Field("HighWatermark", as: .int64),
              Field("LastStableOffset", as: .int64, since: 4),
              Field("LogStartOffset", as: .int64, since: 5),
              Field(
                "AbortedTransactions", since: 4,
                of: [
                  Field("ProducerId", as: .int64),
                  Field("FirstOffset", as: .int64),
                ]),
              Field("PreferredReadReplica", as: .int32, since: 11),
              Field("Records", as: .records, shown: .labelled("offset")),
            ]),
        ]),
    ])

  static let listOffsets: API = API(
    key: 2, firstFlexibleVersion: 6,
    request: [
      Field("ReplicaId", as: .int32),
      Field("IsolationLevel", as: .int8, since: 2),
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, shown: .bare),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("CurrentLeaderEpoch", as: .int32, since: 4),
              Field("Timestamp", as: .int64),
              Field("MaxNumOffsets", as: .int32, through: 0),
            ]),
        ]),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 2),
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, shown: .bare),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("ErrorCode", as: .errorCode),
              Field(
                "OldStyleOffsets", through: 0,
                of: [Field("Offset", as: .int64, shown: .labelled("offset"))]),
              Field("Timestamp", as: .int64, since: 1),
              Field("Offset", as: .int64, since: 1, shown: .labelled("offset")),
              Field("LeaderEpoch", as: .int32, since: 4),
            ]),
        ]),
    ])
}
