/// The APIs for connecting to a cluster, and for listing, creating and deleting its topics.
extension KafkaSchema {
  static let metadata: API = API(
    key: 3, firstFlexibleVersion: 9,
    request: [
      Field(
        "Topics",
        of: [
          Field("TopicId", as: .topicID, since: 10),
          Field("Name", as: .string, shown: .bare),
        ])
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 3),
      Field(
        "Brokers",
        of: [
          Field("NodeId", as: .int32),
          Field("Host", as: .string),
          Field("Port", as: .int32),
          Field("Rack", as: .string, since: 1),
        ]),
      Field("ClusterId", as: .string, since: 2),
      Field("ControllerId", as: .int32, since: 1),
      Field(
        "Topics",
        of: [
          Field("ErrorCode", as: .errorCode),
          Field("Name", as: .string, shown: .bare),
          Field("TopicId", as: .topicID, since: 10),
          Field("IsInternal", as: .int8, since: 1),
          Field(
            "Partitions",
            of: [
              Field("ErrorCode", as: .errorCode),
              Field("PartitionIndex", as: .int32, shown: .labelled("partition")),
              Field("LeaderId", as: .int32, shown: .labelled("leader")),
              Field("LeaderEpoch", as: .int32, since: 7),
              Field("ReplicaNodes", as: .int32Array),
              Field("IsrNodes", as: .int32Array),
              Field("OfflineReplicas", as: .int32Array, since: 5),
            ]),
          Field("TopicAuthorizedOperations", as: .int32, since: 8),
        ]),
    ])

  static let saslHandshake: API = API(
    key: 17, firstFlexibleVersion: nil,
    request: [Field("Mechanism", as: .string, shown: .bare)],
    reply: [Field("ErrorCode", as: .errorCode)])

  static let apiVersions: API = API(
    key: 18, firstFlexibleVersion: 3,
    request: [],
    reply: [Field("ErrorCode", as: .errorCode)])

  static let createTopics: API = API(
    key: 19, firstFlexibleVersion: 5,
    request: [
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, shown: .bare),
          Field("NumPartitions", as: .int32, shown: .labelled("partitions")),
          Field("ReplicationFactor", as: .int16),
          Field(
            "Assignments",
            of: [
              Field("PartitionIndex", as: .int32),
              Field("BrokerIds", as: .int32Array),
            ]),
          Field(
            "Configs",
            of: [
              Field("Name", as: .string),
              Field("Value", as: .string),
            ]),
        ])
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 2),
      Field(
        "Topics",
        of: [
          Field("Name", as: .string, shown: .bare),
          Field("TopicId", as: .topicID, since: 7),
          Field("ErrorCode", as: .errorCode),
          Field("ErrorMessage", as: .string, since: 1, shown: .bare),
          Field("NumPartitions", as: .int32, since: 5),
          Field("ReplicationFactor", as: .int16, since: 5),
          Field(
            "Configs", since: 5,
            of: [
              Field("Name", as: .string),
              Field("Value", as: .string),
              Field("ReadOnly", as: .int8),
              Field("ConfigSource", as: .int8),
              Field("IsSensitive", as: .int8),
            ]),
        ]),
    ])

  static let deleteTopics: API = API(
    key: 20, firstFlexibleVersion: 4,
    request: [
      Field(
        "Topics", since: 6,
        of: [
          Field("Name", as: .string, shown: .bare),
          Field("TopicId", as: .topicID),
        ]),
      Field("TopicNames", as: .stringArray, through: 5, shown: .bare),
    ],
    reply: [
      Field("ThrottleTimeMs", as: .int32, since: 1),
      Field(
        "Responses",
        of: [
          Field("Name", as: .string, shown: .bare),
          Field("TopicId", as: .topicID, since: 6),
          Field("ErrorCode", as: .errorCode),
          Field("ErrorMessage", as: .string, since: 5, shown: .bare),
        ]),
    ])

  static let saslAuthenticate: API = API(
    key: 36, firstFlexibleVersion: 2,
    request: [],
    reply: [
      Field("ErrorCode", as: .errorCode),
      Field("ErrorMessage", as: .string, shown: .bare),
    ])
}
