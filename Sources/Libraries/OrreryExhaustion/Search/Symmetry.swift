import Determinism
import ProtocolKit

/// The renamings of interchangeable nodes, and what each makes of every interned value.
///
/// No value is ever rewritten. The image of what a step yields is what the renamed step yields: the image of its input
/// in the image of its local state. A value that is reached in two ways must get the same images both times. While that
/// holds, each renaming is an automorphism of all that was explored, so one state of each orbit stands for the others
/// (Ip and Dill, *Better Verification Through Symmetry*, 1996). Where it fails, the search ends without a verdict.
struct Symmetry {
  private static let mostRenamings: Int = 720

  /// For each renaming, the identity first, what becomes of each node.
  private let permutations: [[Int]]
  /// For each renaming and node, the node whose place it takes.
  private let origins: ContiguousArray<Int>
  private(set) var locals: Orbits
  private(set) var letters: Orbits
  private(set) var ghosts: Orbits
  private(set) var histories: Orbits
  /// For each step that was matched, its image under each renaming.
  private var stepImages: [[ID]] = []
  /// The lists of machines that local states have under all renamings, and the list of each local state.
  private var views: Numbering<[ID?]> = Numbering()
  private var viewsOfLocals: PairTable = PairTable()

  var renamings: Range<Int> { permutations.indices }

  /// Nil if no two nodes are interchangeable.
  init?(groups: [[NodeID]], nodeCount: Int, serverCount: Int) throws(ModelError) {
    let groups: [[Int]] = groups.map { $0.map(\.denseIndex).sorted() }
    let members: [Int] = groups.flatMap(\.self)
    if let stranger = members.first(where: { $0 >= nodeCount }) {
      throw ModelError("a symmetry names \(NodeID(stranger)), which is no node of the model")
    }
    guard Set(members).count == members.count,
      groups.allSatisfy({ Set($0.map { $0 < serverCount }).count < 2 })
    else {
      throw ModelError(
        "groups of symmetric nodes must be disjoint, and each of servers or of clients")
    }
    let swaps: [[Int]] = groups.flatMap { zip($0, $0.dropFirst()) }.map { first, second in
      (0..<nodeCount).map { $0 == first ? second : $0 == second ? first : $0 }
    }
    guard !swaps.isEmpty else { return nil }
    let group: PermutationGroup = try PermutationGroup(
      generatedBy: swaps, atMost: Self.mostRenamings)
    permutations = group.elements
    origins = ContiguousArray(
      group.elements.flatMap { images in images.indices.sorted { images[$0] < images[$1] } })
    (locals, letters, ghosts, histories) = (
      Orbits(group), Orbits(group), Orbits(group), Orbits(group)
    )
    for node in 0..<nodeCount { _ = locals.adopt(permutations.map { ID($0[node]) }) }
    _ = ghosts.adopt(permutations.map { _ in 0 })
    _ = histories.adopt(permutations.map { _ in 0 })
  }

  static func refusal(because subject: String) -> Halt { .inconclusive(doubt(about: subject)) }

  static func doubt(about subject: String) -> String {
    "the symmetry could not be confirmed: \(subject) depends on which node is which; search without it"
  }

  /// A number for all that closures can see of a local state and of its images.
  ///
  /// The machine alone does not tell: beside other timers or another journal, it may have other images.
  mutating func view(of local: ID, in table: StepTable) -> ID {
    if let known = viewsOfLocals[local, 0] { return known }
    let machines: [ID?] = renamings.map { table.machines[Int(locals.image(of: local, under: $0))] }
    let view: ID = views.number(of: machines)
    viewsOfLocals.insert(view, for: local, and: 0)
    return view
  }

  /// The local state at a node in the image of a state.
  @inline(__always)
  func local(at node: Int, in state: Words, under renaming: Int, nodeCount: Int) -> ID {
    locals.image(of: state[Layout.locals + origins[renaming * nodeCount + node]], under: renaming)
  }

  /// Finds the images of the outcomes of an input, and of all that they yield.
  @inline(__always)
  mutating func match(_ steps: Range<ID>, of input: Input, at local: ID, in table: inout StepTable)
    throws(Halt)
  {
    if Int(steps.lowerBound) < stepImages.count, !stepImages[Int(steps.lowerBound)].isEmpty {
      return
    }
    try matchAnew(steps, of: input, at: local, in: &table)
  }

  private mutating func matchAnew(
    _ steps: Range<ID>, of input: Input, at local: ID, in table: inout StepTable
  ) throws(Halt) {
    let handling: Handling? = table.details[Int(steps.lowerBound)].handling
    let subject: String = handling.map { table.words(for: $0.call, at: $0.before) } ?? "a crash"
    var images: [[ID]] = steps.map { _ in [] }
    for renaming in renamings {
      var renamed: Input = input
      if input.kind == .letter { renamed.number = letters.image(of: input.number, under: renaming) }
      var open: [ID] = Array(
        try table.outcomes(of: renamed, at: locals.image(of: local, under: renaming)))
      guard open.count == steps.count else { throw Self.refusal(because: subject) }
      for (place, step) in steps.enumerated() {
        // A choice among peers has other digits after a renaming.
        guard
          let found = open.firstIndex(where: { fits($0, step: step, under: renaming, in: table) })
        else { throw Self.refusal(because: subject) }
        images[place].append(open.remove(at: found))
      }
    }
    stepImages += repeatElement([], count: table.steps.count - stepImages.count)
    for (step, images) in zip(steps, images) {
      let mail: [[ID]] = zip(renamings, images).map { sent(by: $1, under: $0, in: table) }
      guard locals.adopt(images.map { table.steps[Int($0)].local }),
        mail[0].indices.allSatisfy({ place in letters.adopt(mail.map { $0[place] }) })
      else { throw Self.refusal(because: subject) }
      stepImages[Int(step)] = images
    }
  }

  /// The letters of a renamed step, ordered by the nodes that their recipients are the images of.
  private func sent(by step: ID, under renaming: Int, in table: StepTable) -> [ID] {
    let first: Int = renaming * permutations[0].count
    let origin = { (letter: ID) in origins[first + table.routes[Int(letter)].recipient] }
    return table.letters(of: step).sorted { origin($0) < origin($1) }
  }

  /// Whether a step can be the image of another, by all that is known so far.
  private func fits(_ image: ID, step: ID, under renaming: Int, in table: StepTable) -> Bool {
    let (old, new) = (table.steps[Int(step)], table.steps[Int(image)])
    let mail = (
      old: sent(by: step, under: 0, in: table), new: sent(by: image, under: renaming, in: table)
    )
    return !new.isViolation && old.hasClientEvents == new.hasClientEvents
      && table.outlines[Int(old.local)] == table.outlines[Int(new.local)]
      && locals.allows(new.local, for: old.local, under: renaming)
      && mail.old.elementsEqual(mail.new) { old, new in
        let recipient: Int = permutations[renaming][table.routes[Int(old)].recipient]
        return table.routes[Int(new)].recipient == recipient
          && letters.allows(new, for: old, under: renaming)
      }
  }

  mutating func match(ghost: ID, from old: ID, after step: ID, in table: StepTable) throws(Halt) {
    let images: [ID] = zip(renamings, stepImages[Int(step)]).compactMap { renaming, image in
      renaming == 0 ? ghost : try? table.ghost(ghosts.image(of: old, under: renaming), after: image)
    }
    guard images.count == renamings.count, ghosts.adopt(images) else {
      throw Self.refusal(because: "the state of the rules")
    }
  }

  mutating func match(
    history: ID, from old: ID, after step: ID, in all: inout HistoryTable, table: StepTable
  ) throws(Halt) {
    let images: [ID] = zip(renamings, stepImages[Int(step)]).compactMap { renaming, image in
      try? all.history(histories.image(of: old, under: renaming), after: table.details[Int(image)])
    }
    guard images.count == renamings.count, histories.adopt(images) else {
      throw Self.refusal(because: "the history")
    }
  }
}

extension Search {
  /// A state with its nodes renamed.
  func image(of state: Words, under renaming: Int) -> Words {
    guard let symmetry else { return state }
    var image: Words = []
    image.reserveCapacity(state.count)
    image.append(state[Layout.budget])
    image.append(symmetry.ghosts.image(of: state[Layout.ghost], under: renaming))
    image.append(symmetry.histories.image(of: state[Layout.history], under: renaming))
    for node in 0..<nodeCount {
      image.append(symmetry.local(at: node, in: state, under: renaming, nodeCount: nodeCount))
    }
    for letter in state[firstLetter...] {
      post(symmetry.letters.image(of: letter, under: renaming), into: &image)
    }
    return image
  }

  /// Replaces a state by the least of its images: by their local states first, which rule out most renamings cheaply.
  @inline(__always)
  func canonicalize(_ state: inout Words) {
    if isSymmetric, hasStarted(state) { state = leastImage(of: state) }
  }

  private func leastImage(of state: Words) -> Words {
    guard let symmetry else { return state }
    var least: Words = state
    for renaming in symmetry.renamings.dropFirst() {
      var order: Int = 0
      for node in 0..<nodeCount where order == 0 {
        let local: ID = symmetry.local(at: node, in: state, under: renaming, nodeCount: nodeCount)
        order = Int(local) - Int(least[Layout.locals + node])
      }
      guard order <= 0 else { continue }
      let image: Words = image(of: state, under: renaming)
      if order < 0 || image.lexicographicallyPrecedes(least) { least = image }
    }
    return least
  }
}
