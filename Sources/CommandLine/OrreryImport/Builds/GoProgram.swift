import OrreryBase
import OrreryImages
import Text

/// A program that a Dockerfile makes with `go build`.
struct GoProgram {
  /// The options of `go build` that take a value.
  private static let valued: [String] = [
    "-o", "-ldflags", "-gcflags", "-tags", "-mod", "-installsuffix", "-buildmode",
  ]

  /// The name of the executable; nil if the name of the module decides it.
  let name: String?
  /// The build tags, and then the packages or files.
  let arguments: [String]
  /// The folder of this machine that holds what the build's working folder does.
  let folder: String

  /// The builds among the words of a `RUN` instruction.
  static func all(in words: [String], from folder: String) -> [GoProgram] {
    words.split { ["&&", "||", ";"].contains($0) }.compactMap { command in
      guard let start = command.firstRange(of: ["go", "build"])?.upperBound else { return nil }
      let own: [String] = command[start...].flatMap { word in
        valued.first { word.hasPrefix($0 + "=") }.map {
          [$0, String(word.dropFirst($0.count + 1))]
        }
          ?? [word]
      }
      let pairs: [(before: String, word: String)] = Array(zip([""] + own, own))
      let packages: [String] = pairs.filter { !valued.contains($0) && !$1.hasPrefix("-") }.map(
        \.word)
      let tags: [String] = pairs.filter { $0.before == "-tags" }.flatMap { [$0, $1] }
      let output: String? = pairs.last { $0.before == "-o" }?.word ?? packages.first
      let name: String? = output?.fileName.replacing(/\.go$/, with: "")
      return GoProgram(name: name == "." ? nil : name, arguments: tags + packages, folder: folder)
    }
  }
}
