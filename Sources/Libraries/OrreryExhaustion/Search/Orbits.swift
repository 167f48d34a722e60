/// A group of permutations of the nodes, with its multiplication table; the identity is element zero.
struct PermutationGroup {
  /// The images of the nodes under each element.
  let elements: [[Int]]
  /// The generators are the elements from one on.
  let generatorCount: Int
  /// At `a * elements.count + b`, the element that does `b` and then `a`.
  let products: ContiguousArray<UInt16>

  init(generatedBy generators: [[Int]], atMost limit: Int) throws(ModelError) {
    var elements: [[Int]] = [Array(generators[0].indices)]
    var numbers: [[Int]: Int] = [elements[0]: 0]
    // For each element its products with the generators, and the first such product that it was.
    var (successors, sources): ([[Int]], [(element: Int, generator: Int)]) = ([], [])
    while successors.count < elements.count {
      let element: Int = successors.count
      successors.append(
        generators.indices.map { generator in
          let product: [Int] = elements[element].map { generators[generator][$0] }
          if let known = numbers[product] { return known }
          numbers[product] = elements.count
          elements.append(product)
          sources.append((element, generator))
          return elements.count - 1
        })
      guard elements.count <= limit else {
        throw ModelError("a symmetry may have at most \(limit) renamings, as six nodes have")
      }
    }
    var products: ContiguousArray<UInt16> = ContiguousArray(0..<UInt16(elements.count))
    for (element, generator) in sources {
      for other in elements.indices {
        products.append(
          UInt16(successors[Int(products[element * elements.count + other])][generator]))
      }
    }
    (self.elements, generatorCount, self.products) = (elements, generators.count, products)
  }
}

/// How a group acts on the interned values of one kind, as far as that is known.
struct Orbits {
  /// Where the orbit of a value begins in `members`, and which element makes the value of the first member.
  private struct Place {
    let orbit: UInt32
    let element: UInt16
  }

  private let order: Int
  private let generatorCount: Int
  private let products: ContiguousArray<UInt16>
  private var places: ContiguousArray<Place?> = []
  private var members: ContiguousArray<ID> = []

  init(_ group: PermutationGroup) {
    (order, generatorCount, products) = (group.elements.count, group.generatorCount, group.products)
  }

  @inline(__always)
  func image(of value: ID, under element: Int) -> ID {
    guard let place = places[Int(value)] else {
      preconditionFailure("what is in a state has its images")
    }
    return members[Int(place.orbit) + Int(products[element * order + Int(place.element)])]
  }

  private func isKnown(_ value: ID) -> Bool {
    Int(value) < places.count && places[Int(value)] != nil
  }

  /// Whether nothing speaks against one value being the image of another.
  func allows(_ other: ID, for value: ID, under element: Int) -> Bool {
    isKnown(value) ? image(of: value, under: element) == other : !isKnown(other)
  }

  /// Learns the images of the first of these values under all elements; false if no action of the group has them.
  mutating func adopt(_ images: [ID]) -> Bool {
    guard images.indices.allSatisfy({ allows(images[$0], for: images[0], under: $0) }) else {
      return false
    }
    guard !isKnown(images[0]) else { return true }
    for (element, value) in images.enumerated() where !isKnown(value) {
      places += repeatElement(nil, count: max(0, Int(value) + 1 - places.count))
      places[Int(value)] = Place(orbit: UInt32(members.count), element: UInt16(element))
    }
    members += images
    // Equal images must stay equal under every element, for which the generators suffice.
    return (1...generatorCount).allSatisfy { generator in
      images.indices.allSatisfy {
        image(of: images[$0], under: generator) == images[Int(products[generator * order + $0])]
      }
    }
  }
}
