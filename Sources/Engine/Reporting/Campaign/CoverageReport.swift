import Terminal

/// Which functions of real servers a campaign has reached.
package struct CoverageReport {
  package struct Function {
    let package: String
    let name: String
    let place: (file: String, line: Int)
    let isReached: Bool
    /// Whether the campaign has reached it and the runs without faults have not.
    let needsFaults: Bool

    package init(
      _ name: String, in package: String, at place: (file: String, line: Int), isReached: Bool,
      isReachedWithoutFaults: Bool
    ) {
      (self.name, self.package, self.place, self.isReached) = (name, package, place, isReached)
      needsFaults = isReached && !isReachedWithoutFaults
    }
  }

  private static let mostRows: Int = 10

  private let functions: [Function]
  private let runsWithoutFaults: Int

  package init(_ functions: [Function], runsWithoutFaults: Int) {
    (self.functions, self.runsWithoutFaults) = (functions, runsWithoutFaults)
  }

  /// Those with the most functions reached come first.
  private var packages: [(name: String, reached: Int, all: [Function])] {
    Dictionary(grouping: functions, by: \.package).map { ($0, $1.count(where: \.isReached), $1) }
      .sorted { ($1.reached, $0.name) < ($0.reached, $1.name) }
  }

  package var summary: String {
    guard !functions.isEmpty else {
      return "none are known: the programs are stripped, interpreted or run on a virtual machine"
    }
    let (reached, faulty) = (
      functions.count(where: \.isReached), functions.count(where: \.needsFaults)
    )
    return "\(TextLayout.grouped(reached)) of \(TextLayout.grouped(functions.count)) reached; "
      + "\(TextLayout.grouped(faulty)) only under faults, against "
      + "\(TextLayout.counted(runsWithoutFaults, noun: "run")) without; inlined calls are not seen"
  }

  /// The first packages, as lines of at most some width.
  package func table(width: Int) -> [String] {
    guard case let packages = packages, !packages.isEmpty else { return [] }
    let room: Int = max(12, width - 28)
    let rows: [String] = packages.prefix(Self.mostRows).map { name, reached, all in
      let counts: [String] = zip(
        [reached, all.count, all.count(where: \.needsFaults)], [7, 7, 12]
      ).map {
        TextLayout.paddedLeft(TextLayout.grouped($0), to: $1)
      }
      return
        "\(counts.joined())  \(PrintableText(name.count > room ? "..." + name.suffix(room - 3) : name))"
    }
    let more: Int = packages.count - rows.count
    return ["reached     of  fault-only  package"] + rows
      + [(more > 0 ? "and \(more) more; " : "") + "--output and --lcov name each function"]
  }

  var html: String {
    let sections: [String] = packages.map { name, reached, all in
      let lists: [String] = [
        ("Not reached", all.filter { !$0.isReached }),
        ("Only under faults", all.filter(\.needsFaults)),
        ("Also without faults", all.filter { $0.isReached && !$0.needsFaults }),
      ].filter { !$1.isEmpty }.map { title, some in
        "\(title): "
          + some.map { $0.name.trimmingPrefix(name + ".") }.sorted().joined(separator: ", ")
      }
      let title: String = HTMLPage.escaped("\(name): \(reached) of \(all.count)")
      return "<details><summary>\(title)</summary>\(HTMLPage.paragraphs(lists))</details>"
    }
    return HTMLPage.section(
      "Functions", content: HTMLPage.paragraphs([summary]) + sections.joined(separator: "\n"))
  }

  /// An LCOV tracefile; a function's first line stands for it, or its ordinal if its source is not known.
  package var lcov: String {
    Dictionary(grouping: functions, by: \.place.file).sorted { $0.key < $1.key }.map { file, all in
      let numbers: [Int] = zip(all, 1...).map { $0.place.line > 0 ? $0.place.line : $1 }
      let hits: [Int] = all.map { $0.isReached ? 1 : 0 }
      let names: [String] = all.map { $0.name.replacing(",", with: ";") }
      let byLine: [Int: Int] = Dictionary(zip(numbers, hits), uniquingKeysWith: max)
      var lines: [String] = ["SF:\(file)"] + zip(numbers, names).map { "FN:\($0),\($1)" }
      lines += zip(hits, names).map { "FNDA:\($0),\($1)" }
      lines += ["FNF:\(all.count)", "FNH:\(hits.reduce(0, +))"]
      lines += byLine.sorted { $0.key < $1.key }.map { "DA:\($0),\($1)" }
      lines += ["LF:\(byLine.count)", "LH:\(byLine.values.reduce(0, +))", "end_of_record\n"]
      return lines.joined(separator: "\n")
    }.joined()
  }
}
