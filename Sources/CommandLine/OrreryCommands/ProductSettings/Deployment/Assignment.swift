/// Something that a file of a deployment sets, and what Orrery makes of it.
struct Assignment {
  /// Under its product's name for it, if it has a product.
  var value: ProductValue
  /// The section that it is for; nil if it is in no form that Orrery knows.
  var product: String?
  /// Why it does not apply.
  var obstacle: String?
  /// What the user should know although it applies.
  var remark: String?
  /// Whether it stands in a Spring file without a prefix, and so is for any product that has its name.
  var isBare: Bool = false
  /// Whether it is a default of Spring, which any file replaces.
  var isImplied: Bool = false

  /// A value that is not known is an obstacle, unless only its presence matters.
  init(_ value: ProductValue, for product: RealProduct?, unless obstacle: String? = nil) {
    let isOpen: Bool =
      Placeholders.remain(in: value.text)
      && !["transactional.id", "group.instance.id"].contains(value.name)
    let open: String = "none of your files gives its placeholder a value"
    self.value = value
    self.product = product?.name
    self.obstacle = obstacle ?? (isOpen && product != nil ? open : nil)
  }

  /// One that `isComplete` runs the product, and so has its default where it sets nothing.
  typealias Service = (name: String, isComplete: Bool, assignments: [Assignment])

  /// The model has one set of settings, so the first service that sets one decides.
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
          + "and the model takes the value of \(winner.place)"
        return result
      }
    }
  }

  private var key: String? { obstacle == nil ? product.map { "\($0) \(value.name)" } : nil }
}
