import Determinism
import OrreryPlatform
import Terminal

extension Program {
  /// The version and a digest of the program's file, which differ after every change of the code.
  static let fingerprint: String =
    "\(OrreryMain.version)+\(Digest(of: (try? ScenarioFile.read(OwnProcess.executable)) ?? []))"
}
