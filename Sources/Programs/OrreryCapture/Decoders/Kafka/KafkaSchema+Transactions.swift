/// The APIs of idempotent and transactional producers.
extension KafkaSchema {
  static let initProducerId: API = API(
    key: 22, firstFlexibleVersion: 2,
    request: [Field("TransactionalId", as: .string, shown: .bare)],
    reply: [
      Field("ThrottleTimeMs", as: .int32),
      Field("ErrorCode", as: .errorCode),
      Field("ProducerId", as: .int64, shown: .labelled("producer")),
      Field("ProducerEpoch", as: .int16, shown: .labelled("epoch")),
    ])

  static let addPartitionsToTxn: API = API(
    key: 24, firstFlexibleVersion: 3,
    request: [
      Field("V3AndBelowTransactionalId", as: .string, through: 3, shown: .bare),
      Field("V3AndBelowProducerId", as: .int64, through: 3),
      Field("V3AndBelowProducerEpoch", as: .int16, through: 3),
      Field(
        "V3AndBelowTopics", through: 3,
        of: [
          Field("Name", as: .string, shown: .bare),
          Field("Partitions", as: .int32Array, shown: .labelled("partition")),
        ]),
      Field(
        "Transactions", since: 4,
        of: [
          Field("TransactionalId", as: .string, shown: .bare),
          Field("ProducerId", as: .int64),
          Field("ProducerEpoch", as: .int16),
          Field("VerifyOnly", as: .int8),
          Field(
            "Topics",
            of: [
              Field("Name", as: .string, shown: .bare),
              Field("Partitions", as: .int32Array, shown: .labelled("partition")),
            ]),
        ]),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32),
      Field("ErrorCode", as: .errorCode, since: 4),
      Field(
        "ResultsByTransaction", since: 4,
        of: [
          Field("TransactionalId", as: .string),
          Field(
            "TopicResults",
            of: [
              Field("Name", as: .string, shown: .bare),
              Field(
                "ResultsByPartition",
                of: [
                  Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
                  Field("PartitionErrorCode", as: .errorCode),
                ]),
            ]),
        ]),
      Field(
        "ResultsByTopicV3AndBelow", through: 3,
        of: [
          Field("Name", as: .string, shown: .bare),
          Field(
            "ResultsByPartition",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("PartitionErrorCode", as: .errorCode),
            ]),
        ]),
    ])

  static let addOffsetsToTxn: API = API(
    key: 25, firstFlexibleVersion: 3,
    request: [
      Field("TransactionalId", as: .string, shown: .bare),
      Field("ProducerId", as: .int64),
      Field("ProducerEpoch", as: .int16),
      Field("GroupId", as: .string, shown: .labelled("group")),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32),
      Field("ErrorCode", as: .errorCode),
    ])

  static let endTxn: API = API(
    key: 26, firstFlexibleVersion: 3,
    request: [
      Field("TransactionalId", as: .string, shown: .bare),
      Field("ProducerId", as: .int64),
      Field("ProducerEpoch", as: .int16),
      Field("Committed", as: .transactionResult),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32),
      Field("ErrorCode", as: .errorCode),
    ])

  static let txnOffsetCommit: API = API(
    key: 28, firstFlexibleVersion: 3,
    request: [
      Field("TransactionalId", as: .string, shown: .bare),
      Field("GroupId", as: .string, shown: .labelled("group")),
      Field("ProducerId", as: .int64),
      Field("ProducerEpoch", as: .int16),
      Field("GenerationId", as: .int32, since: 3),
      Field("MemberId", as: .string, since: 3),
      Field("GroupInstanceId", as: .string, since: 3),
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, shown: .bare),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("CommittedOffset", as: .int64, shown: .labelled("offset")),
              Field("CommittedLeaderEpoch", as: .int32, since: 2),
              Field("CommittedMetadata", as: .string),
            ]),
        ]),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32),
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, shown: .bare),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("ErrorCode", as: .errorCode),
            ]),
        ]),
    ])
}
