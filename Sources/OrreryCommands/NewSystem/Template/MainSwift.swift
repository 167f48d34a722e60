// Written by scripts/embed-example.

extension SystemTemplate {
  /// `Sources/own-system/Main.swift` of the example.
  static let mainSwift = File(
    path: "Sources/own-system/Main.swift",
    text: #"""
      import OrreryCommands
      import OrreryKit

      let systems: [System] = [.primaryBackup]

      /// Every verb of orrery, over the system of this package.
      @main struct Main {
        static func main() async {
          await OrreryMain.run(systems: systems)
        }
      }

      """#)
}
