import OrreryPlatform

/// The values that a tool reads from a file of the user's while a variable is unset, and that setting it would hide.
package enum StoredVariables {
  /// The lines `NAME=value` that `go env -w` has written.
  private static let ofGo: [String] = {
    let value = { (name: String) -> String? in
      UserEnvironment.value(of: name).flatMap { $0.isEmpty ? nil : $0 }
    }
    let folder: String? = value("XDG_CONFIG_HOME") ?? value("HOME").map { $0 + "/.config" }
    guard let path = value("GOENV") ?? folder.map({ $0 + "/go/env" }), path != "off",
      let data = FileManager.default.contents(atPath: path)
    else { return [] }
    return String(decoding: data, as: UTF8.self).split(separator: "\n").map(String.init)
  }()

  /// Returns the stored value of a variable; nil if it has none.
  package static func value(of name: String) -> String? {
    ofGo.last { $0.variableName == name }.map { String($0.dropFirst(name.count + 1)) }
  }
}
