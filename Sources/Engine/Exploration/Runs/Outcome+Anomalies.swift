public import ProtocolKit

/// Lost, duplicated and reordered data that the settings allow.
extension Outcome {
  /// The first anomaly of a kind that one setting has allowed in a run.
  struct Allowance: Codable, Hashable, Sendable {
    let kind: DataAnomaly
    let setting: String?
    let text: String
    /// The `text` without the clause that names the setting; nil in files of release 0.5.0 or earlier.
    var textWithoutSetting: String?
  }

  /// The anomalies of a kind, each with the setting that allows it and the option that makes it a failure.
  public func allowed(_ kind: DataAnomaly) -> [String] {
    kind == .loss ? losses : (allowances ?? []).filter { $0.kind == kind }.map(\.text)
  }

  /// Describes the first allowed anomaly of a kind without naming the setting that allows it.
  package func firstAllowedWithoutSetting(_ kind: DataAnomaly) -> String? {
    allowances?.first { $0.kind == kind }?.textWithoutSetting
  }

  /// Those of all kinds, losses first.
  public var allowedAnomalies: [String] { DataAnomaly.allCases.flatMap(allowed) }

  /// The settings that have allowed the anomalies of a kind.
  func settings(allowing kind: DataAnomaly) -> [String] {
    (allowances ?? []).filter { $0.kind == kind }.compactMap(\.setting)
  }
}

extension DataAnswer.Question {
  /// Nil for stale reads, which no run counts where the settings allow them.
  package var anomaly: DataAnomaly? {
    switch self {
    case .lost: .loss
    case .duplicated: .duplication
    case .reordered: .reordering
    case .stale: nil
    }
  }
}

extension Outcome {
  /// What went wrong for the drivers of real servers; nil if nothing did.
  package var clientTroubles: ClientTroubles? { clients }
}

extension Finding {
  /// The facts from which `kind` and `detail` were rendered; nil unless the finding is about external programs.
  package var subject: FindingSubject? { storedSubject }
}
