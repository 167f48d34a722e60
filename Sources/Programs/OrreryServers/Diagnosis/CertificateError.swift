import OrrerySuites
import ProtocolKit
import Supervisor
import Text

/// A line in which a program rejects a certificate for its dates; few users know which date a node has.
struct CertificateError {
  /// Those of OpenSSL, Go, Node, Java, rustls, GnuTLS, Erlang and .NET, reduced to their letters.
  private static let phrases: [String] = [
    "notyetvalid", "notvalidyet", "notyetactivated", "notyetbeenactivated", "nottimevalid",
    "validitycheckfailed", "certificatehasexpired", "certificateexpired", "certhasexpired",
    "certexpired", "expiredcertificate",
  ]

  private let node: NodeID
  /// PHP and libpq do not say why a verification has failed.
  let isCertain: Bool

  init?(in line: String, of node: NodeID) {
    guard line.has("ert") || line.has("CERT_") else { return nil }
    let bytes: [UInt8] = line.utf8.map { $0 | 0x20 }.filter { (0x61...0x7a).contains($0) }
    let letters: String = String(decoding: bytes, as: UTF8.self)
    guard letters.has("cert") else { return nil }
    (self.node, isCertain) = (node, Self.phrases.contains(where: letters.has))
    let hasReason: Bool = line.has("verify failed: ") || line.has("verify failed (")
    guard isCertain || line.has("certificate verify failed") && !hasReason else { return nil }
  }

  func hint(under options: ServerOptions) -> String {
    let reason: String =
      isCertain ? "is expired or not yet valid" : "is invalid, perhaps by its dates"
    let start: CalendarTime = options.machine?.start ?? options.date.time
    let date: String = options.date.hasTimeOfDay ? "\(start)" : start.day
    let expires: Bool = options.programs.contains { $0.service?.expiry != nil }
    let isOfWorkspace: Bool = options.programs.last?.layout.workspace != nil
    let setting: String =
      "system.options.date sets" + (isOfWorkspace ? ", or --date of orrery test" : "")
    return "\(node) reported a certificate that \(reason): the nodes' date is \(date), which "
      + (start.day == options.date.time.day ? setting : "the seed has drawn")
      + (expires ? ", and a mock has certificate_expires" : "")
  }
}

extension CertificateError {
  /// Why a failure with such a report shows nothing about the tests; nil unless the seed's date may be its only cause.
  ///
  /// Any certificate expires some day. The runs that keep the scenario's day still find what a program does wrong.
  static func doubt(about report: [String], of node: NodeID, under options: ServerOptions)
    -> String?
  {
    guard let day = options.machine?.start.day, day != options.date.time.day,
      !options.programs.contains(where: { $0.service?.expiry != nil }),
      report.contains(where: { CertificateError(in: $0, of: node) != nil })
    else { return nil }
    return "\(node) rejected a certificate after Orrery had moved the date to \(day), "
      + "by which it may have expired; keep the day with --pin date"
  }
}
