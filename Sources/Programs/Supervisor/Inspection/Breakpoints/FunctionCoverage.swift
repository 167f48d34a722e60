import OrreryPlatform

/// Collects which functions of the tested programs a campaign's workers reach, through files in a temporary folder.
package final class FunctionCoverage {
  package struct Function {
    package let package: String
    /// The function's source file; if that is unknown, this is the name of its binary and the line number is zero.
    package let source: String
    package let line: Int
    package let name: String
    /// The names of the batches of runs, such as those with and without faults, in which the function was reached.
    package let groups: [String]
  }

  static let variable: String = "ORRERY_COVERAGE_FOLDER"
  /// The two values of the first byte of a line in a worker process's coverage file, which say whether a function
  /// merely exists or was reached.
  ///
  /// The function's package, source file, line and name follow, separated by tabs.
  static let (known, reached): (UInt8, UInt8) = (UInt8(ascii: "-"), UInt8(ascii: "+"))

  private let folders: WorkingDirectories
  private var groups: [(name: String, folder: String)] = []

  package init() throws(ProgramFailure) {
    folders = try WorkingDirectories()
  }

  /// Makes the worker processes that start from now on report their coverage under the name `group`, so that batches of
  /// runs, such as those with and without faults, can be compared.
  package func begin(group: String) {
    groups.append((group, folders.directory(of: group)))
    setenv(Self.variable, groups[groups.count - 1].folder, 1)
  }

  /// Stops collecting, and returns every function of the programs that have run, in the order of packages and files.
  package func end() -> [Function] {
    unsetenv(Self.variable)
    var all: [String: [String]] = [:]
    for (group, folder) in groups {
      for name in (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [] {
        let bytes: [UInt8] =
          FileManager.default.contents(atPath: "\(folder)/\(name)").map(Array.init) ?? []
        // A worker that was killed may have left half a line.
        for line in bytes.split(separator: 10, omittingEmptySubsequences: false).dropLast() {
          all[String(decoding: line.dropFirst(), as: UTF8.self), default: []] +=
            line.first == Self.reached ? [group] : []
        }
      }
    }
    return all.sorted { $0.key < $1.key }.compactMap { text, groups in
      let fields: [String] = text.utf8.split(separator: 9).compactMap { String($0) }
      guard fields.count == 4, let line = Int(fields[2]) else { return nil }
      return Function(
        package: fields[0], source: fields[1], line: line, name: fields[3], groups: groups)
    }
  }
}
