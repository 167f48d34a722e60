import Determinism
import ProtocolKit

/// A violation that one seed shows, with the signature that groups alike ones.
public struct Finding: Hashable, Sendable {
  /// The property that was violated.
  public let property: String
  /// How it was violated, in one sentence with roles instead of names.
  public let kind: String
  /// How it was violated this time.
  public let detail: String
  /// The fault that went beyond what the system promises to survive, if one did.
  public let breach: String?
  /// The seed that shows it.
  public let seed: UInt64
  /// `F-` and eight hexadecimal digits; equal for findings with the same likely cause.
  ///
  /// A hash of scenario, property, kind and whether the contract was kept; never of seeds, times, values or hosts.
  public let signature: String
  /// The storage of `subject`.
  @Boxed private(set) var storedSubject: FindingSubject?

  /// Why the seed does not repeat the run; nil if it does, or if that was not tried.
  package internal(set) var replayObstacle: ReplayObstacle?

  /// True if its run has another finding first, which stories and shrinking are about.
  ///
  /// False if it has been put first in place of that one, and nil if it was judged first.
  package internal(set) var isFurther: Bool?

  /// Whether the control run of `orrery test` has shown it, and so no seed does.
  package internal(set) var isOfControlRun: Bool = false
  /// Whether it has come in laps of `orrery test`, so that only the run of its cause shows it.
  package internal(set) var isOfLaps: Bool = false

  /// The last setting in the name of a scenario whose runs end at the first impossible answer.
  public static let earlyStop = "check.early_stop=true"

  /// With a signature after it, the last setting in the name of a scenario that puts that finding first.
  package static let focus: String = "check.focus="

  /// Creates a finding of a scenario.
  public init(
    scenario: String, property: String, kind: String, detail: String, seed: UInt64,
    breach: String? = nil
  ) {
    self.init(
      scenario: scenario, property: property, kind: kind, detail: detail, seed: seed,
      breach: breach, subject: nil)
  }

  /// Creates a finding that carries the facts behind its sentences.
  init(
    scenario: String, property: String, kind: String, detail: String, seed: UInt64,
    breach: String?, subject: FindingSubject?
  ) {
    _storedSubject = Boxed(wrappedValue: subject)
    self.breach = breach
    self.property = property
    self.kind = kind
    self.detail = detail
    self.seed = seed
    signature = Self.signature(of: [property, kind], isOutside: breach != nil, in: scenario)
  }

  private static func signature(of words: [String], isOutside: Bool, in scenario: String) -> String
  {
    var digest = Digest()
    let scenario: String = withoutFocus(scenario)
    // When a run is stopped says nothing about what is wrong with it.
    let stop = earlyStop
    digest.absorb(scenario.hasSuffix(stop) ? String(scenario.dropLast(stop.count + 1)) : scenario)
    for word in words { digest.absorb(word) }
    if isOutside { digest.absorb("outside") }
    return "F-\(digest.description.prefix(8))"
  }

  /// The signature that it would have with another kind, to compare it with a stored finding.
  package func signature(withKind kind: String, in scenario: String) -> String {
    Self.signature(of: [property, kind], isOutside: breach != nil, in: scenario)
  }

  /// A scenario's name or reference without that setting, which changes neither a run nor a signature.
  package static func withoutFocus(_ name: String) -> String {
    guard let last = name.lastIndex(where: { $0 == "?" || $0 == "&" }),
      name[last...].dropFirst().hasPrefix(focus)
    else { return name }
    return String(name[..<last])
  }

  /// The property that real servers violate if they cannot be started.
  package static let startProperty: String = "cluster-starts"
  /// The property that a test program violates if it fails or hangs.
  package static let testProperty: String = "test-passes"
  /// The property that an invalid history of a test program violates.
  package static let historyProperty: String = "history"

  /// Whether it is an error in the set-up of real servers, about which a rerun would tell nothing.
  package var isFailedStart: Bool { property == Self.startProperty }

  /// Whether it is the violation of a property in a certain way, whatever the names and values are.
  ///
  /// The kind of a failed test that names no error stands for any failure of that test, and that of lost data without
  /// a cause for any cause.
  public func shows(_ property: String, by kind: String) -> Bool {
    guard self.property == property else { return false }
    return self.kind == kind || kindWithoutCause == kind
      || subject.map { ReleasedTestFinding.isKind(kind, of: $0) } == true
  }

  /// Whether `check.focus` means this finding by a signature.
  ///
  /// Where an earlier release has kept a failed test without its error, the signature names that test.
  package func isNamed(by focus: String, in scenario: String) -> Bool {
    if let kindWithoutCause, signature(withKind: kindWithoutCause, in: scenario) == focus {
      return true
    }
    guard focus != signature, let subject, var test = subject.test else {
      return focus == signature
    }
    test.error = nil
    return signature(withKind: subject.kind(of: test.symptom), in: scenario) == focus
  }
}

extension Finding: Codable {
  private enum CodingKeys: String, CodingKey {
    case property, kind, detail, breach, seed, signature, subject, replayObstacle, isFurther
    case isOfControlRun, isOfLaps
  }

  /// Reads a finding, also one that a release without subjects has stored.
  public init(from decoder: any Decoder) throws {
    let fields: KeyedDecodingContainer<CodingKeys> = try decoder.container(keyedBy: CodingKeys.self)
    property = try fields.decode(String.self, forKey: .property)
    kind = try fields.decode(String.self, forKey: .kind)
    detail = try fields.decode(String.self, forKey: .detail)
    breach = try fields.decodeIfPresent(String.self, forKey: .breach)
    seed = try fields.decode(UInt64.self, forKey: .seed)
    signature = try fields.decode(String.self, forKey: .signature)
    replayObstacle = try fields.decodeIfPresent(ReplayObstacle.self, forKey: .replayObstacle)
    isFurther = try fields.decodeIfPresent(Bool.self, forKey: .isFurther)
    isOfControlRun = try fields.decodeIfPresent(Bool.self, forKey: .isOfControlRun) ?? false
    isOfLaps = try fields.decodeIfPresent(Bool.self, forKey: .isOfLaps) ?? false
    let stored: FindingSubject? = try fields.decodeIfPresent(FindingSubject.self, forKey: .subject)
    let released: ReleasedTestFinding? =
      stored == nil ? ReleasedTestFinding(property: property, kind: kind, detail: detail) : nil
    _storedSubject = Boxed(wrappedValue: stored ?? released?.subject)
  }

  /// Writes the fields that have a value.
  public func encode(to encoder: any Encoder) throws {
    var fields: KeyedEncodingContainer<CodingKeys> = encoder.container(keyedBy: CodingKeys.self)
    try fields.encode(property, forKey: .property)
    try fields.encode(kind, forKey: .kind)
    try fields.encode(detail, forKey: .detail)
    try fields.encodeIfPresent(breach, forKey: .breach)
    try fields.encode(seed, forKey: .seed)
    try fields.encode(signature, forKey: .signature)
    try fields.encodeIfPresent(subject, forKey: .subject)
    try fields.encodeIfPresent(replayObstacle, forKey: .replayObstacle)
    try fields.encodeIfPresent(isFurther, forKey: .isFurther)
    if isOfControlRun { try fields.encode(true, forKey: .isOfControlRun) }
    if isOfLaps { try fields.encode(true, forKey: .isOfLaps) }
  }
}
