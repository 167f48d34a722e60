/// One setting from a deployment file, such as a Compose or Spring file, with the product that it is for and whether it
/// applies.
struct Assignment {
  /// The value, under the product's own name for the setting if it belongs to a product.
  var value: ProductValue
  /// The name of the product that the value is for; nil if Orrery does not recognise its form.
  var product: String?
  /// The reason why the value does not apply, for a warning; nil if it applies.
  var obstacle: String?
  /// A warning to show although the value applies.
  var remark: String?
  /// Whether the value stands in a Spring file without a prefix, and so is for any product with a setting of that name.
  var isBare: Bool = false
  /// Whether the value is a default of Spring, which any of the user's files replaces.
  var isImplied: Bool = false

  /// Creates an assignment that applies unless `obstacle` is given or the value has an unresolved placeholder.
  ///
  /// Placeholders are allowed in the two settings of which only the presence matters.
  init(_ value: ProductValue, for product: RealProduct?, unless obstacle: String? = nil) {
    let isOpen: Bool =
      Placeholders.remain(in: value.text)
      && !["transactional.id", "group.instance.id"].contains(value.name)
    let open: String = "none of your files gives its placeholder a value"
    self.value = value
    self.product = product?.name
    self.obstacle = obstacle ?? (isOpen && product != nil ? open : nil)
  }

  /// The settings of one service; `isComplete` means that it runs the product's server, so that unset ones take their
  /// defaults.
  typealias Service = (name: String, isComplete: Bool, assignments: [Assignment])

  /// Merges the assignments of several services, and marks those on which they disagree.
  ///
  /// Orrery's model of a product has one set of settings for all nodes, so the first service that sets a value decides
  /// it.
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

  /// Identifies the product and the setting; nil if the assignment has no product or does not apply.
  private var key: String? { obstacle == nil ? product.map { "\($0) \(value.name)" } : nil }
}
