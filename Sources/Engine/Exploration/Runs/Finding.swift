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
  /// For a failed test with an error, the signature of that test without one, as releases up to 0.4.0 computed it.
  package let formerSignature: String?
  /// For a failed test, the other signatures that releases up to 0.5.0 gave it; see `FailedTest.releasedSymptoms`.
  package let releasedSignatures: [String]
  /// The storage of `subject`.
  @Boxed private(set) var storedSubject: FindingSubject?

  /// Why the seed does not repeat the run; nil if it does, or if that was not tried.
  public internal(set) var replayObstacle: ReplayObstacle?

  /// True if its run has another finding first, which stories and shrinking are about.
  ///
  /// False if it has been put first in place of that one, and nil if it was judged first.
  package internal(set) var isFurther: Bool?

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
    var digest = Digest()
    let scenario: String = Self.withoutFocus(scenario)
    // When a run is stopped says nothing about what is wrong with it.
    let stop = Self.earlyStop
    digest.absorb(scenario.hasSuffix(stop) ? String(scenario.dropLast(stop.count + 1)) : scenario)
    digest.absorb(property)
    let sign = { (kind: String) -> String in
      var digest: Digest = digest
      digest.absorb(kind)
      if breach != nil { digest.absorb("outside") }
      return "F-\(digest.description.prefix(8))"
    }
    signature = sign(kind)
    formerSignature = subject?.kindWithoutError.map(sign)
    releasedSignatures = subject?.releasedKinds.map(sign) ?? []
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
  /// The kind of a failed test that names no error stands for any failure of that test.
  public func shows(_ property: String, by kind: String) -> Bool {
    guard self.property == property else { return false }
    return self.kind == kind || subject?.kindWithoutError == kind
      || subject?.releasedKinds.contains(kind) == true
  }

  /// Every signature under which this or an earlier release may have stored the finding.
  private var allSignatures: [String] {
    [signature] + [formerSignature].compactMap(\.self) + releasedSignatures
  }

  /// Whether one of some known findings stands for this one.
  ///
  /// Each entry is a signature, which an earlier release may have stored, or one of `entries(forKnown:test:suite:)`.
  package func isAmong(_ known: [String]) -> Bool {
    if allSignatures.contains(where: known.contains) { return true }
    guard let test = subject?.test else { return false }
    let own: [String] = [signature] + [formerSignature].compactMap(\.self)
    // A test that was known before it had namesakes is the first of its name in the same suite.
    let unqualified: [String] = test.occurrence == 1 ? releasedSignatures : []
    return own.contains { known.contains(Self.entry($0, of: [test.name])) }
      || unqualified.contains { known.contains(Self.entry($0, of: [test.name, test.suite ?? ""])) }
  }

  /// The entries by which `isAmong` knows a stored finding.
  ///
  /// If the stored finding names its test, the entries stand for that test only, whatever others share a signature.
  package static func entries(forKnown signature: String, test: String?, suite: String?) -> [String]
  {
    guard let test else { return [signature] }
    return [entry(signature, of: [test]), entry(signature, of: [test, suite ?? ""])]
  }

  private static func entry(_ signature: String, of names: [String]) -> String {
    ([signature] + names).joined(separator: "\n")
  }
}

extension Finding: Codable {
  private enum CodingKeys: String, CodingKey {
    case property, kind, detail, breach, seed, signature, formerSignature, releasedSignatures
    case subject, replayObstacle, isFurther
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
    releasedSignatures =
      try fields.decodeIfPresent([String].self, forKey: .releasedSignatures) ?? []
    replayObstacle = try fields.decodeIfPresent(ReplayObstacle.self, forKey: .replayObstacle)
    isFurther = try fields.decodeIfPresent(Bool.self, forKey: .isFurther)
    let stored: FindingSubject? = try fields.decodeIfPresent(FindingSubject.self, forKey: .subject)
    let released: ReleasedTestFinding? =
      stored == nil ? ReleasedTestFinding(property: property, kind: kind, detail: detail) : nil
    formerSignature =
      released?.hasWrongFormerSignature == true
      ? nil : try fields.decodeIfPresent(String.self, forKey: .formerSignature)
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
    try fields.encodeIfPresent(formerSignature, forKey: .formerSignature)
    if !releasedSignatures.isEmpty {
      try fields.encode(releasedSignatures, forKey: .releasedSignatures)
    }
    try fields.encodeIfPresent(subject, forKey: .subject)
    try fields.encodeIfPresent(replayObstacle, forKey: .replayObstacle)
    try fields.encodeIfPresent(isFurther, forKey: .isFurther)
  }
}

extension FindingSubject {
  /// The kind that the failed test would have without its error; nil if there is no test or no error.
  fileprivate var kindWithoutError: String? {
    test.flatMap { $0.error == nil ? nil : kind(of: $0.symptomWithoutError) }
  }

  /// The other kinds that releases up to 0.5.0 gave the failed test.
  fileprivate var releasedKinds: [String] { test?.releasedSymptoms.map(kind(of:)) ?? [] }
}
