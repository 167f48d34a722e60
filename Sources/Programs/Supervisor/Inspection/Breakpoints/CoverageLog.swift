import OrreryLinux
import OrreryPlatform

/// Writes the functions that a worker's runs reach to a file, from which `FunctionCoverage` collects them.
///
/// Only functions that none of the worker's runs has reached get a breakpoint.
package final class CoverageLog {
  private let path: String
  private var missing: [ObjectIdentifier: Set<Int>] = [:]

  /// Creates the log of the functions that this worker process reaches; nil unless the parent process, which hands out
  /// the runs, collects coverage.
  package init?() {
    guard let folder = UserEnvironment.value(of: FunctionCoverage.variable) else { return nil }
    path = "\(folder)/\(getpid())"
  }

  #if os(Linux)
  /// The offsets, in no order, of a binary's functions that no run in this worker process has reached, without those of
  /// runtimes and standard libraries.
  func unreached(in table: FunctionTable) -> [Int] {
    guard !table.own.isEmpty else { return [] }
    if let known = missing[ObjectIdentifier(table)] { return Array(known) }
    append(table.own, of: table, as: FunctionCoverage.known)
    missing[ObjectIdentifier(table)] = Set(table.own.map(\.offset))
    return table.own.map(\.offset)
  }

  func reach(_ function: CodeFunction, of table: FunctionTable) {
    guard missing[ObjectIdentifier(table)]?.remove(function.offset) != nil else { return }
    append([function], of: table, as: FunctionCoverage.reached)
  }

  /// Appends a line for each function to this worker process's coverage file, unbuffered, since the process may be
  /// killed at any time.
  ///
  /// `kind` is each line's first byte, which says whether the function merely exists or was reached.
  private func append(_ functions: [CodeFunction], of table: FunctionTable, as kind: UInt8) {
    guard let file = Descriptor.open(path, flags: O_WRONLY | O_CREAT | O_APPEND) else {
      return
    }
    let lines: [[UInt8]] = functions.map {
      [kind]
        + "\($0.package ?? "")\t\($0.source.isEmpty ? table.name : $0.source)\t\($0.line)\t\($0.name)\n"
        .utf8
    }
    file.put(Array(lines.joined()), at: 0)
  }
  #endif
}
