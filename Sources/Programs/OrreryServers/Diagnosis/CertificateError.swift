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
    let date: String = options.date.hasTimeOfDay ? "\(options.date.time)" : options.date.time.day
    let expires: Bool = options.programs.contains { $0.service?.expiry != nil }
    let isOfWorkspace: Bool = options.programs.last?.layout.workspace != nil
    return "\(node) reported a certificate that \(reason): the nodes' date is \(date), "
      + "which system.options.date sets" + (isOfWorkspace ? ", or --date of orrery test" : "")
      + (expires ? ", and a mock has certificate_expires" : "")
  }
}
