import OrreryBase
import OrreryPlatform
import OrreryUserFiles
package import Text

/// How a product's own configuration files include others.
enum IncludeStyle: Sendable {
  /// `include`, `include_if_exists` and `include_dir`, and then `postgresql.auto.conf`.
  case postgres
  /// `postgresql.custom_conf`, a file of PostgreSQL that Patroni's own parameters override.
  case patroni
  /// `include` with a pattern, and then `conf.d/*.conf`.
  case rabbitMQ
  /// `include "name"`, also with `file`, `classpath` and `required`.
  case hocon

  static let postgresDirectives: [String] = ["include", "include_if_exists", "include_dir"]

  /// The syntax of the files in which a directive counts.
  fileprivate var syntax: FileSyntax {
    switch self {
    case .postgres, .rabbitMQ: .conf
    case .patroni: .yaml
    case .hocon: .hocon
    }
  }
}

extension Includes {
  /// The file that `ALTER SYSTEM` writes into the data directory, which PostgreSQL reads after all others.
  private static let alteredFile: String = "postgresql.auto.conf"

  /// Returns the settings of a product's own files and of those that they include, in the order in which it reads them.
  ///
  /// A file that an earlier one has included is not read again.
  package mutating func values(
    in files: [SourceText], of product: RealProduct, reading read: FileReader
  ) throws(ScenarioError) -> [ProductValue] {
    let isLast: (SourceText) -> Bool = { $0.file.fileName == Self.alteredFile }
    var values: [ProductValue] = []
    for file in files.filter({ !isLast($0) }) + files.filter(isLast) where !hasIncluded(file.file) {
      let syntax: FileSyntax = FileSyntax(of: file) ?? product.syntax
      let style: IncludeStyle? = product.includes?.syntax == syntax ? product.includes : nil
      values += try self.values(in: file, as: syntax, style: style, below: [], reading: read)
    }
    let known: [String] = files.map { Self.identity(of: $0.file) }
    for file in files {
      for path in Self.paths(readAfter: file.file, among: files, setting: values, by: product)
      where !hasIncluded(path) && !known.contains(Self.identity(of: path)) {
        let start: ProductValue = SettingsLine.all(in: file)[0].whole(named: product.name)
        values += try self.values(
          in: try read(path, start), as: .conf, style: product.includes, below: [], reading: read)
      }
    }
    return values
  }

  /// The files beside a product's main file that the product reads although nothing names them.
  private static func paths(
    readAfter path: String, among files: [SourceText], setting values: [ProductValue],
    by product: RealProduct
  ) -> [String] {
    if product.includes == .rabbitMQ, path.fileName == "rabbitmq.conf" {
      return paths(matching: "*.conf", in: path.folderPrefix + "conf.d") ?? []
    }
    guard product.includes == .postgres, path.fileName == "postgresql.conf",
      !values.contains(where: { $0.name == "data_directory" }),
      !files.contains(where: { $0.file.fileName == alteredFile })
    else { return [] }
    return [path.folderPrefix + alteredFile].filter(UserPath.isFile)
  }

  private mutating func values(
    in file: SourceText, as syntax: FileSyntax, style: IncludeStyle?, below parents: [String],
    reading read: FileReader
  ) throws(ScenarioError) -> [ProductValue] {
    let chain: [String] = parents + [file.file]
    var values: [ProductValue] = []
    for value in try syntax.values(in: file) {
      guard let style, let files = try files(of: value, style: style, below: chain, reading: read)
      else {
        values.append(value)
        continue
      }
      for file in files {
        switch style {
        case .postgres, .rabbitMQ:
          values += try self.values(in: file, as: .conf, style: style, below: chain, reading: read)
        case .patroni:
          let base: [ProductValue] = try self.values(
            in: file, as: .conf, style: .postgres, below: chain, reading: read)
          values = base.map { $0.translated("postgresql.parameters." + $0.name) } + values
        case .hocon:
          let own: FileSyntax = file.file.hasSuffix(".properties") ? .properties : .hocon
          // The keys go below the object in which the directive stands.
          let prefix: Substring = value.name.dropLast("include".count)
          values += try self.values(in: file, as: own, style: style, below: chain, reading: read)
            .map { $0.renamed(prefix + $0.name) }
        }
      }
    }
    return values
  }

  /// Returns the files that a line includes; nil if it is an ordinary setting.
  private mutating func files(
    of value: ProductValue, style: IncludeStyle, below chain: [String], reading read: FileReader
  ) throws(ScenarioError) -> [SourceText]? {
    switch (style, value.name) {
    case (.postgres, "include"), (.postgres, "include_if_exists"),
      (.patroni, "postgresql.custom_conf"):
      return try files(
        [value.text], of: value, isOptional: value.name == "include_if_exists", below: chain,
        reading: read)
    case (.postgres, "include_dir"):
      return try files(
        matching: "*.conf", in: value.text, of: value, isOptional: false, below: chain,
        reading: read)
    case (.rabbitMQ, "include") where value.text.contains("*"):
      return try files(
        matching: value.text.fileName,
        in: value.text.contains("/") ? value.text.folderPrefix : "./",
        of: value, isOptional: true, below: chain, reading: read)
    case (.rabbitMQ, "include"):
      return try files([value.text], of: value, isOptional: true, below: chain, reading: read)
    case (.hocon, _) where value.isHOCONInclude:
      return try hoconFiles(of: value.renamed("include"), below: chain, reading: read)
    default:
      return nil
    }
  }

  /// Looks for the file beside the including one, since the application's class path is not known.
  ///
  /// Only a plain `file(…)` may be missing: any other form would go on to search that class path.
  private mutating func hoconFiles(
    of directive: ProductValue, below chain: [String], reading read: FileReader
  ) throws(ScenarioError) -> [SourceText] {
    let quoted: Substring? = directive.text.firstMatch(of: /\(\s*"([^"]*)"/)?.1
    var name: String = quoted.map(String.init) ?? directive.text
    guard !name.contains("://"), !directive.text.contains("url(") else {
      throw directive.failure("names a URL, which Orrery does not read", hint: "include a copy")
    }
    if directive.text.contains("classpath(") { name.trimPrefix("/") }
    // Without an ending, all three formats are read, and the last one wins.
    let endings: [String] = [".properties", ".json", ".conf"]
    let names: [String] =
      endings.contains(where: name.hasSuffix) ? [name] : endings.map { name + $0 }
    let isOptional: Bool = directive.text.hasPrefix("file(")
    return try files(
      names.reversed(), of: directive, isOptional: isOptional, below: chain, reading: read
    ).reversed()
  }
}

extension SettingsLine {
  fileprivate func whole(named name: String) -> ProductValue {
    value(text, named: name, meaning: String(text))
  }
}

extension ProductValue {
  /// Whether this is HOCON's directive, and not a key of the same name, which `=` or `:` would follow.
  fileprivate var isHOCONInclude: Bool {
    guard name == "include" || name.hasSuffix(".include"), let file = span.origin else {
      return false
    }
    return SettingsLine.all(in: file)[span.start.line - 1].text
      .contains(/(?:^|[\s{,])include\s+(?:"|[a-z]+\()/)
  }
}
