import Text

/// A release of Kafka, which decides the defaults of its features.
struct KafkaVersion: Comparable {
  /// The name of the setting, which is Orrery's own: Kafka's files do not say their version.
  static let key: String = "version"

  /// The oldest release that the model follows.
  static let oldest: KafkaVersion = KafkaVersion(major: 3, minor: 8)
  /// The first release whose KRaft controller obeys `unclean.leader.election.enable`.
  static let electsUncleanly: KafkaVersion = KafkaVersion(major: 3, minor: 9)
  /// The first release that can have eligible leader replicas (KIP-966); earlier ones ignore their setting.
  static let offersEligibleLeaders: KafkaVersion = KafkaVersion(major: 4, minor: 0)
  /// The first release whose new clusters have them by default.
  static let prefersEligibleLeaders: KafkaVersion = KafkaVersion(major: 4, minor: 1)
  /// The release that applies if the settings name none.
  static let usual: KafkaVersion = offersEligibleLeaders

  /// Confluent Platform 7.x has Kafka 3.x, and 8.x has 4.x.
  private static let confluentMajors: ClosedRange<Int> = 6...8
  private static let confluentLead: Int = 4

  let major: Int
  let minor: Int

  var text: String { "\(major).\(minor)" }

  static func < (left: KafkaVersion, right: KafkaVersion) -> Bool {
    (left.major, left.minor) < (right.major, right.minor)
  }
}

extension KafkaVersion {
  /// Parses `4`, `3.8` or `3.8.1-rc0`; nil for a word such as `latest`.
  init?(_ text: String) {
    guard let match = text.wholeMatch(of: /(\d{1,2})(?:\.(\d{1,2})(?:[.-].*)?)?/),
      let first = Int(match.1)
    else { return nil }
    major = Self.confluentMajors.contains(first) ? first - Self.confluentLead : first
    minor = match.2.flatMap { Int($0) } ?? 0
  }
}

extension Translation {
  /// Converts the version, and the two settings of eligible leader replicas, into the option `eligible_leaders`.
  mutating func kafkaElections(below log: String) throws(ScenarioError) {
    let stated: ProductValue = read(KafkaVersion.key, default: KafkaVersion.usual.text)
    let version: KafkaVersion = try kafkaVersion(in: stated)
    if version < .electsUncleanly, let unclean = peek("unclean.leader.election.enable"),
      try unclean.flag()
    {
      remark(on: unclean, saying: "applies in the model, but before 3.9 only in ZooKeeper mode")
    }
    let feature: ProductValue? = read("eligible.leader.replicas.version")
    let flag: ProductValue? = read("eligible.leader.replicas.enable")
    var (isOn, source): (Bool, ProductValue) = (version >= .prefersEligibleLeaders, stated)
    if let feature {
      (isOn, source) = (try feature.choice(["0": false, "1": true]), feature)
    } else if let flag {
      (isOn, source) = (try flag.flag(), flag)
    }
    if isOn, version < .offersEligibleLeaders {
      remark(on: source, saying: "has no effect before Kafka 4.0")
      (isOn, source) = (false, stated)
    }
    set(log + "eligible_leaders", to: .text(isOn ? "on" : "off"), from: source)
    guard isOn, feature == nil else { return }
    omit(
      "the loss of the last in-sync replica's log, in a cluster whose feature "
        + "eligible.leader.replicas.version is 0, as after an upgrade", from: .lost)
  }

  private mutating func kafkaVersion(in value: ProductValue) throws(ScenarioError) -> KafkaVersion {
    guard let version = KafkaVersion(value.text) else {
      // A container's KAFKA_VERSION may be any tag of an image.
      guard value.writtenName != nil else {
        throw value.failure("must be a release of Kafka", hint: "such as \"3.8\" or \"4.1\"")
      }
      remark(on: value, saying: "names no release, so \(KafkaVersion.usual.text) applies")
      return .usual
    }
    if version < .oldest {
      remark(on: value, saying: "runs as \(KafkaVersion.oldest.text), with that release's defaults")
      omit("defects that Kafka mended before \(KafkaVersion.oldest.text)", from: .lost, .duplicated)
    }
    return version
  }
}
