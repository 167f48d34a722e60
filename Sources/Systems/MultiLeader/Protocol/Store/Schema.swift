import Determinism
import ProtocolKit

/// How replicas keep what clients ask for, and what becomes of changes that did not know of each other.
struct Schema: Hashable, Sendable {
  /// What becomes of concurrent changes.
  enum Conflicts: String, Hashable, Sendable, CaseIterable {
    /// What a key holds is one value, and the latest write survives.
    case lastWriteWins = "last-write-wins"
    /// What a key holds is one value; concurrent ones stay side by side until the application unites them.
    case siblings
    /// Each type merges in its own way.
    case crdt
  }

  /// What is kept under a key, as far as it matters for how an application unites siblings.
  enum Kind: Hashable, Sendable {
    /// One value; siblings are shown side by side.
    case register
    /// Elements; siblings are united.
    case collection
    /// A number; of siblings the highest counts, because no replica can tell what they have in common.
    case number
  }

  /// What becomes of concurrent changes.
  var conflicts = Conflicts.lastWriteWins
  /// What is kept under the keys.
  var kind = Kind.register
  /// What a number is before its first change.
  var initial: Int64 = 0
  /// How many keys are accounts.
  var accounts: UInt64 = 0
}

/// What clients are shown.
extension Schema {
  /// What a key holds, as clients are shown it.
  func contents(of value: StoredValue?) -> [Int64] {
    switch value {
    case nil: kind == .number ? [initial] : []
    case .latest(let latest): latest.contents
    case .tagged(let tagged): united(tagged.entries.values)
    case .counter(let counter): [initial + counter.total]
    case .text(let text): text.contents
    }
  }

  /// What the application makes of siblings.
  func united(_ siblings: some Sequence<[Int64]>) -> [Int64] {
    let elements = siblings.flatMap { $0 }
    guard kind != .number else { return [elements.max() ?? initial] }
    var seen = SortedMap<Int64, Bool>()
    return elements.filter { element in
      defer { seen[element] = true }
      return seen[element] == nil
    }
  }
}

/// What becomes of requests.
extension Schema {
  /// What an action does to a store, the same for every replica; nil if it is refused.
  func updates(
    for action: Action, in store: Store, planting defects: MultiLeaderDefects
  ) -> [KeyedUpdate]? {
    switch action {
    case .read, .readAccounts: return []
    case .edit(let key, let edit):
      return update(for: edit, of: store[key], planting: defects)
        .map { [KeyedUpdate(key: key, update: $0)] }
    case .transfer(let source, let target, let amount):
      // This leader's balance: another one may be spending the same money.
      guard let balance = contents(of: store[source]).first, balance >= amount else { return nil }
      return [(source, -amount), (target, amount)].compactMap { key, amount in
        update(for: .increment(amount), of: store[key], planting: defects)
          .map { KeyedUpdate(key: key, update: $0) }
      }
    }
  }

  private func update(
    for edit: Edit, of value: StoredValue?, planting defects: MultiLeaderDefects
  ) -> Update? {
    if case .claim = edit, !contents(of: value).isEmpty { return nil }
    switch conflicts {
    case .lastWriteWins: return .write(edit.applied(to: contents(of: value)))
    case .siblings: return replacement(of: value, by: edit.applied(to: contents(of: value)))
    case .crdt: return typedUpdate(for: edit, of: value, planting: defects)
    }
  }

  /// The update that puts new contents in the place of all siblings that are here.
  private func replacement(of value: StoredValue?, by contents: [Int64]) -> Update {
    .replace(value.tags { _ in true }, by: contents.isEmpty ? nil : contents)
  }

  private func typedUpdate(
    for edit: Edit, of value: StoredValue?, planting defects: MultiLeaderDefects
  ) -> Update? {
    var text = SharedText()
    if case .text(let present)? = value { text = present }
    switch edit {
    case .write, .claim: return replacement(of: value, by: edit.applied(to: []))
    case .add(let element): return .replace(value.tags { $0 == [element] }, by: [element])
    case .remove(let element):
      if let letter = text.letter(with: element) { return .erase(letter) }
      let seen = value.tags { $0 == [element] }
      return seen.isEmpty ? nil : .replace(seen, by: nil)
    case .insert(let element, let side, let neighbour):
      return .insert(element, at: text.place(side, of: neighbour, planting: defects))
    case .increment(let amount): return .count(amount)
    }
  }
}

extension StoredValue? {
  /// The names of the values that are side by side here and fit.
  fileprivate func tags(where fits: ([Int64]) -> Bool) -> [Dot] {
    guard case .tagged(let tagged)? = self else { return [] }
    return tagged.entries.filter { fits($0.value) }.map { $0.key }
  }
}

extension Edit {
  /// What whole contents are after the edit.
  fileprivate func applied(to contents: [Int64]) -> [Int64] {
    switch self {
    case .write(let value): return value.map { [$0] } ?? []
    case .claim(let value): return [value]
    case .add(let element): return contents + [element]
    case .remove(let element): return contents.filter { $0 != element }
    case .insert(let element, let side, let neighbour):
      let place = contents.firstIndex { $0 == neighbour }
      var contents = contents
      contents.insert(
        element, at: place.map { side == .left ? $0 : $0 + 1 } ?? contents.count)
      return contents
    case .increment(let amount): return [(contents.first ?? 0) + amount]
    }
  }
}
