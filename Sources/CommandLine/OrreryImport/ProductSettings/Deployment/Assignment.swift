/// One setting found in a Compose, Kubernetes, Spring or `.env` file, such as `KAFKA_NUM_PARTITIONS=3`, with the
/// software that it is for and whether it takes effect.
struct Assignment {
  /// The setting's name and value; where the software is known, the name is its own, such as `num.partitions` for
  /// `KAFKA_NUM_PARTITIONS`.
  var value: ProductValue
  /// The software that the setting configures, such as `kafka-producer`; nil if Orrery cannot tell from the way it is
  /// written.
  var product: String?
  /// Why the simulation ignores this setting, such as an inactive Spring profile, in words for a warning; nil if it
  /// takes effect.
  var obstacle: String?
  /// A warning about a setting that does take effect, such as that only some of the Compose services set it.
  var remark: String?
  /// Whether the setting stands in a Spring file without a known prefix, such as a plain `acks=1`, and so applies to
  /// any software that has this name.
  var isBare: Bool = false
  /// Whether the value is a default of Spring, such as `enable.auto.commit=false`, which the user did not write and any
  /// of their files replaces.
  var isImplied: Bool = false

  /// Creates a setting that takes effect unless `obstacle` gives a reason against it, or its value still has a
  /// placeholder such as `${NAME}`.
  ///
  /// Kafka's `transactional.id` and `group.instance.id` may keep placeholders, since only their presence matters.
  init(_ value: ProductValue, for product: RealProduct?, unless obstacle: String? = nil) {
    let isOpen: Bool =
      Placeholders.remain(in: value.text)
      && !["transactional.id", "group.instance.id"].contains(value.name)
    let open: String = "none of your files gives its placeholder a value"
    self.value = value
    self.product = product?.name
    self.obstacle = obstacle ?? (isOpen && product != nil ? open : nil)
  }

  /// The name and the settings of one container or Spring application.
  ///
  /// `isComplete` means that it runs a server, such as a Kafka broker, so that a setting which it leaves out counts as
  /// the default.
  typealias Service = (name: String, isComplete: Bool, assignments: [Assignment])

  /// Merges the settings of several containers, such as three Kafka brokers, and attaches a warning to those on which
  /// they disagree.
  ///
  /// Orrery's model of such software has one set of settings for all nodes, so the first container that sets a value
  /// decides it.
  static func reconciled(_ services: [Service]) -> [Assignment] {
    let finals: [[String: ProductValue]] = services.map { service in
      service.assignments.reduce(into: [:]) { if let key = $1.key { $0[key] = $1.value } }
    }
    return services.indices.flatMap { index in
      services[index].assignments.compactMap { assignment -> Assignment? in
        guard let key = assignment.key, let first = finals.firstIndex(where: { $0[key] != nil }),
          let winner = finals[first][key]
        else { return assignment }
        var result: Assignment = assignment
        if first == index {
          let silent: [String] = services.indices
            .filter { services[$0].isComplete && finals[$0][key] == nil }.map { services[$0].name }
          if !silent.isEmpty {
            result.remark =
              "services disagree: it is not set for \(silent.joined(separator: ", ")), "
              + "and the model applies it to all"
          }
          return result
        }
        guard finals[index][key]?.span == assignment.value.span,
          assignment.value.text.lowercased() != winner.text.lowercased()
        else { return nil }
        result.obstacle =
          "services \(services[first].name) and \(services[index].name) disagree, "
          + "and the model takes the value of \(winner.location)"
        return result
      }
    }
  }

  /// The software and the setting as one string, such as `kafka num.partitions`, to match it across containers; nil if
  /// the software is unknown or the setting is ignored.
  private var key: String? { obstacle == nil ? product.map { "\($0) \(value.name)" } : nil }
}
