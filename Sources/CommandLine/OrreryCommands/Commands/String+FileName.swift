import Determinism
import OrreryBase

extension String {
  /// A scenario's name or reference; if it is long, its last component and a hash of the whole.
  ///
  /// A file name has at most 255 bytes, and overrides such as those of the pytest plugin exceed that.
  var fitForFileName: String {
    guard utf8.count > 160 else { return self }
    let name: String = prefix { $0 != "?" }.fileName
    let hash: Substring = Digest(of: Array(utf8)).description.prefix(8)
    return "\(String(name.unicodeScalars.prefix(36).map(Character.init)))-\(hash)"
  }
}
