import Determinism
import Histories
import OrreryCapture
import OrreryDrivers
import ProtocolKit
import Text

/// The assertions that programs make with Antithesis's SDKs, from the lines of their local output.
struct Assertions: Sendable {
  private static let most: Int = 10_000
  private static let mostViolated: Int = 100
  /// The property for what has no message of its own.
  private static let property: String = "assertions"

  /// By their messages.
  private var known: SortedMap<String, Caveats.Claim.Kind> = SortedMap()
  /// The first violation of each message; the run goes on, so that a known one hides no other.
  private var violations: [Caveats.Claim] = []
  /// Why some assertion may have gone unjudged.
  var doubt: String?
  private let secrets: Secrets

  init(hiding secrets: Secrets = Secrets()) { self.secrets = secrets }

  var claims: [Caveats.Claim] {
    let others: [Caveats.Claim] = known.map { Caveats.Claim($0, kind: $1) }
    return violations + others.filter { !isViolated($0.name) }
      + (doubt.map { [Caveats.Claim(Self.property, kind: .undecided($0))] } ?? [])
  }

  /// Takes in a line; returns the marks that its assertions reach.
  mutating func add(_ text: String, of node: NodeID, at now: Instant) -> [String] {
    let line: AssertionLine = AssertionLine(text)
    var (marks, isRead): ([String], Bool) = ([], !line.hasDebris)
    for entry in line.entries.map(masking) {
      if entry.isViolated {
        add(violated: entry, named: entry.name ?? Self.property, of: node, at: now)
        continue
      }
      guard let name = entry.name, entry.isComplete else {
        isRead = false
        continue
      }
      if add(entry, named: name) { marks.append(name) }
    }
    if !isRead, doubt == nil {
      let start: String = String(decoding: secrets.masking(text).utf8.dropLast(), as: UTF8.self)
        .clipped(to: 200)
      doubt = "\(node) wrote an assertion that is cut off or cannot be read: [\(start)]"
    }
    return marks
  }

  /// Takes in the beginning of a line, if it shows that an assertion is violated, and which.
  mutating func look(atUnended text: String, of node: NodeID, at now: Instant) {
    for entry in AssertionLine(text).entries.map(masking) where entry.isViolated {
      if let name = entry.name { add(violated: entry, named: name, of: node, at: now) }
    }
  }

  private func isViolated(_ name: String) -> Bool { violations.contains { $0.name == name } }

  private mutating func add(
    violated entry: AssertionLine.Entry, named name: String, of node: NodeID, at now: Instant
  ) {
    guard !isViolated(name) else { return }
    guard violations.count < Self.mostViolated else {
      return doubt = doubt ?? "more than \(Self.mostViolated) different ones are violated"
    }
    violations.append(Caveats.Claim(entry.violation(named: name, by: node), at: now))
  }

  private func masking(_ entry: AssertionLine.Entry) -> AssertionLine.Entry {
    guard !secrets.isEmpty else { return entry }
    var members: [(key: String, value: JSON)] = entry.fields.members ?? []
    // Details are only shown, and their keys and numbers may be secrets too.
    for (place, member) in members.enumerated()
    where member.key == "details" && member.value.members?.isEmpty == false {
      members[place].value = .text(member.value.line)
    }
    let fields: JSON = JSON.object(members).masking(secrets, except: ["assert_type"])
    return AssertionLine.Entry(fields: fields, isWhole: entry.isWhole)
  }

  /// Whether it reaches a mark.
  ///
  /// A line without a hit comes from the catalog, which lists what may never run.
  private mutating func add(_ entry: AssertionLine.Entry, named name: String) -> Bool {
    let (isHit, mustHit): (Bool, Bool) = (entry["hit"] == true, entry["must_hit"] == true)
    let isPlace: Bool = entry.type == "reachability"
    guard entry.type != "sometimes", !isPlace || !mustHit else {
      record(.goal, as: name)
      return isHit && (isPlace || entry["condition"] == true)
    }
    let more: Int = isHit || isPlace ? 1 : 0
    switch known[name] {
    case .owed(let count): record(.owed(count + more), as: name)
    case .held(let count): record(mustHit ? .owed(count + more) : .held(count + more), as: name)
    default: record(mustHit ? .owed(more) : .held(more), as: name)
    }
    return false
  }

  private mutating func record(_ kind: Caveats.Claim.Kind, as name: String) {
    guard known.count < Self.most || known.contains(key: name) else {
      return doubt = doubt ?? "more than \(Self.most) have different messages"
    }
    known[name] = kind
  }
}

extension AssertionLine.Entry {
  /// Nil unless the member is true or false.
  fileprivate subscript(key: String) -> Bool? { fields[key].flatMap { Bool($0.line) } }

  fileprivate var name: String? {
    (fields["message"]?.string ?? fields["id"]?.string)?.clipped(to: 200)
  }

  fileprivate var type: String? { fields["assert_type"]?.string }

  fileprivate var isViolated: Bool {
    guard self["hit"] == true else { return false }
    guard type == "reachability" else { return type == "always" && self["condition"] == false }
    return self["must_hit"] == false || isWhole && fields["must_hit"] == nil
  }

  /// Whether it has all that its verdict needs, and nothing was cut off behind which another may have stood.
  fileprivate var isComplete: Bool {
    guard isWhole, let isHit = self["hit"] else { return false }
    guard type != "reachability" else { return !isHit || self["must_hit"] != nil }
    return ["always", "sometimes"].contains(type) && (!isHit || self["condition"] != nil)
  }

  fileprivate func violation(named name: String, by node: NodeID) -> InvariantViolation {
    let file: String? = fields["location"]?["file"]?.string
    let line: String = fields["location"]?["begin_line"]?.integer.map { ":\($0)" } ?? ""
    let place: String = file.map { " in \($0.clipped(to: 200))\(line)" } ?? ""
    let details: String? =
      fields["details"]?.members?.isEmpty == false
      ? fields["details"]?.line : fields["details"]?.string
    return InvariantViolation(
      property: name,
      kind: type == "always" ? "an assertion is false" : "unreachable code is reached",
      detail: "at \(node)\(place)\(details.map { ", with \($0.clipped(to: 500))" } ?? "")"
    ).observed(at: node)
  }
}
