/// The APIs of consumer groups and their offsets.
extension KafkaSchema {
  static let offsetCommit: API = API(
    key: 8, firstFlexibleVersion: 8,
    request: [
      Field("GroupId", as: .string, shown: .labelled("group")),
      Field("GenerationIdOrMemberEpoch", as: .int32, since: 1),
      Field("MemberId", as: .string, since: 1),
      Field("GroupInstanceId", as: .string, since: 7),
      Field("RetentionTimeMs", as: .int64, since: 2, through: 4),
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, through: 9, shown: .bare),
          Field("TopicId", as: .topicID, since: 10),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("CommittedOffset", as: .int64, shown: .labelled("offset")),
              Field("CommittedLeaderEpoch", as: .int32, since: 6),
              Field("CommitTimestamp", as: .int64, since: 1, through: 1),
              Field("CommittedMetadata", as: .string),
            ]),
        ]),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 3),
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, through: 9, shown: .bare),
          Field("TopicId", as: .topicID, since: 10),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("ErrorCode", as: .errorCode),
            ]),
        ]),
    ])

  static let offsetFetch: API = API(
    key: 9, firstFlexibleVersion: 6,
    request: [
      Field("GroupId", as: .string, through: 7, shown: .labelled("group")),
      Field(
        "Topics", through: 7,
        of: [
          Field("Name", as: .string, shown: .bare),
          Field("PartitionIndexes", as: .int32Array, shown: .labelled("partition")),
        ]),
      Field(
        "Groups", since: 8,
        of: [
          Field("GroupId", as: .string, shown: .labelled("group")),
          Field("MemberId", as: .string, since: 9),
          Field("MemberEpoch", as: .int32, since: 9),
          Field(
            "Topics",
            of: [
              Field("Name", as: .string, through: 9, shown: .bare),
              Field("TopicId", as: .topicID, since: 10),
              Field("PartitionIndexes", as: .int32Array, shown: .labelled("partition")),
            ]),
        ]),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 3),
      Field(
        "Topics", through: 7,
        of: [
          Field("Name", as: .string, shown: .bare),
          Field(
            "Partitions",
            of: [
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("CommittedOffset", as: .int64, shown: .labelled("offset")),
              Field("CommittedLeaderEpoch", as: .int32, since: 5),
              Field("Metadata", as: .string),
              Field("ErrorCode", as: .errorCode),
            ]),
        ]),
      Field("ErrorCode", as: .errorCode, since: 2, through: 7),
      Field(
        "Groups", since: 8,
        of: [
          Field("GroupId", as: .string),
          Field(
            "Topics",
            of: [
              Field("Name", as: .string, through: 9, shown: .bare),
              Field("TopicId", as: .topicID, since: 10),
              Field(
                "Partitions",
                of: [
                  Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
                  Field("CommittedOffset", as: .int64, shown: .labelled("offset")),
                  Field("CommittedLeaderEpoch", as: .int32),
                  Field("Metadata", as: .string),
                  Field("ErrorCode", as: .errorCode),
                ]),
            ]),
          Field("ErrorCode", as: .errorCode),
        ]),
    ])

  static let findCoordinator: API = API(
    key: 10, firstFlexibleVersion: 3,
    request: [
      Field("Key", as: .string, through: 3, shown: .bare),
      Field("KeyType", as: .int8, since: 1),
      Field("CoordinatorKeys", as: .stringArray, since: 4, shown: .bare),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 1),
      Field("ErrorCode", as: .errorCode, through: 3),
      Field("ErrorMessage", as: .string, since: 1, through: 3),
      Field("NodeId", as: .int32, through: 3, shown: .labelled("broker")),
      Field(
        "Coordinators", since: 4,
        of: [
          Field("Key", as: .string),
          Field("NodeId", as: .int32, shown: .labelled("broker")),
          Field("Host", as: .string),
          Field("Port", as: .int32),
          Field("ErrorCode", as: .errorCode),
          Field("ErrorMessage", as: .string),
        ]),
    ])

  static let joinGroup: API = API(
    key: 11, firstFlexibleVersion: 6,
    request: [Field("GroupId", as: .string, shown: .labelled("group"))],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 2),
      Field("ErrorCode", as: .errorCode),
      Field("GenerationId", as: .int32, shown: .labelled("generation")),
    ])

  static let heartbeat: API = API(
    key: 12, firstFlexibleVersion: 4,
    request: [
      Field("GroupId", as: .string, shown: .labelled("group")),
      Field("GenerationId", as: .int32, shown: .labelled("generation")),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 1),
      Field("ErrorCode", as: .errorCode),
    ])

  static let leaveGroup: API = API(
    key: 13, firstFlexibleVersion: 4,
    request: [Field("GroupId", as: .string, shown: .labelled("group"))],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 1),
      Field("ErrorCode", as: .errorCode),
    ])

  static let syncGroup: API = API(
    key: 14, firstFlexibleVersion: 4,
    request: [
      Field("GroupId", as: .string, shown: .labelled("group")),
      Field("GenerationId", as: .int32, shown: .labelled("generation")),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 1),
      Field("ErrorCode", as: .errorCode),
    ])

  static let consumerGroupHeartbeat: API = API(
    key: 68, firstFlexibleVersion: 0,
    request: [
      Field("GroupId", as: .string, shown: .labelled("group")),
      Field("MemberId", as: .string),
      Field("MemberEpoch", as: .int32, shown: .labelled("epoch")),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32),
      Field("ErrorCode", as: .errorCode),
      Field("ErrorMessage", as: .string, shown: .bare),
      Field("MemberId", as: .string),
      Field("MemberEpoch", as: .int32, shown: .labelled("epoch")),
    ])
}
