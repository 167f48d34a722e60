import OrreryLinux
import OrreryPlatform

/// Writes the functions that a worker's runs reach to a file, from which `FunctionCoverage` collects them.
///
/// Only functions that none of the worker's runs has reached get a breakpoint.
package final class CoverageLog {
  private let path: String
  private var missing: [ObjectIdentifier: Set<Int>] = [:]

  /// Creates the worker's log; nil unless the campaign that has started the worker collects coverage.
  package init?() {
    guard let folder = UserEnvironment.value(of: FunctionCoverage.variable) else { return nil }
    path = "\(folder)/\(getpid())"
  }

  #if os(Linux)
  /// The offsets of a file's own functions that no run of this worker has reached, in no order.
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

  /// Appends a line for each function to the worker's file, unbuffered, since a worker may be killed at any time.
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
