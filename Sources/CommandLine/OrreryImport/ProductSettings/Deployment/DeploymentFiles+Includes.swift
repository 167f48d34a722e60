import OrreryBase
import OrreryUserFiles
import Text

/// Follows `spring.config.import`, and Compose's `include` and `extends`.
extension DeploymentFiles {
  /// Puts the documents that each of Spring's documents imports right after it, so that they override it.
  mutating func followImports(reading read: Includes.FileReader) {
    var all: [SpringApplication.Document] = []
    for document in springDocuments {
      all += imports(of: document, below: [document.path], reading: read)
    }
    // A file that is both listed and imported counts where it is imported.
    springDocuments = all.filter { $0.isImported || !includes.hasIncluded($0.path) }
    let clients: [RealProduct] = [
      .kafkaProducer, .kafkaConsumer, .rabbitMQClient, .cassandraDriver,
    ]
    unread += includes.skipped.flatMap { file in clients.map { ($0.name, file) } }
  }

  /// Returns a document, followed by those that it imports.
  private mutating func imports(
    of document: SpringApplication.Document, below chain: [String],
    reading read: Includes.FileReader
  ) -> [SpringApplication.Document] {
    guard document.platform == nil else { return [document] }
    var documents: [SpringApplication.Document] = [document]
    for directive in document.values where directive.name.hasPrefix("spring.config.import") {
      for location in directive.text.split(separator: /[,;]/).map(\.withoutBlanks)
      where !location.isEmpty {
        do throws(ScenarioError) {
          for (file, syntax, profile) in try files(
            at: location, of: directive, below: chain, reading: read)
          {
            for values in try syntax.documents(in: file) {
              documents += imports(
                of: document.importing(values, for: profile), below: chain + [file.file],
                reading: read)
            }
          }
        } catch {
          // It matters only if the document's profile is active.
          documents[0].refusal = documents[0].refusal ?? error
        }
      }
    }
    return documents
  }

  /// Returns the files at a location such as `optional:file:.env[.properties]`, and their variants for profiles.
  ///
  /// The application's class path and working directory are not known, so the importing file's folder stands for both.
  private mutating func files(
    at location: Substring, of directive: ProductValue, below chain: [String],
    reading read: Includes.FileReader
  ) throws(ScenarioError) -> [(file: SourceText, syntax: FileSyntax, profile: String?)] {
    let isOptional: Bool = location.hasPrefix("optional:")
    let place: Substring = location.trimmingPrefix("optional:")
    guard let match = place.wholeMatch(of: /(?:classpath:\/?|file:)?([^:\[]+)(?:\[(\.\w+)\])?/)
    else {
      guard !isOptional else {
        try includes.miss(String(place), of: directive, isOptional: true)
        return []
      }
      throw directive.failure(
        "names \(place), which Orrery cannot read",
        hint: "import a file with those settings instead")
    }
    let name: String = String(match.1)
    // Spring imports each file once, so a circle is no error.
    let target: String = Includes.identity(of: try Includes.path(of: name, in: directive))
    guard !chain.map(Includes.identity(of:)).contains(target) else { return [] }
    let names: [String] =
      name.hasSuffix("/")
      ? ["yaml", "yml", "properties"].map { "\(name)application.\($0)" } : [name]
    var files: [(file: SourceText, syntax: FileSyntax, profile: String?)] = []
    for file in try includes.files(
      names, of: directive, isOptional: isOptional, below: chain, reading: read)
    {
      let syntax: FileSyntax = (match.2 ?? file.file[...]).hasSuffix("ml") ? .yaml : .properties
      files.append((file, syntax, nil))
      guard let parts = file.file.fileName.wholeMatch(of: /(.+)(\.\w+)/) else { continue }
      let pattern: String = "\(parts.1)-*\(parts.2)"
      for path in Includes.paths(matching: pattern, in: file.file.folderPrefix) ?? [] {
        let profile: Substring = path.fileName.dropFirst(parts.1.count + 1).dropLast(parts.2.count)
        files.append((try read(path, directive), syntax, String(profile)))
      }
    }
    return files
  }

  /// Returns the documents of the Compose files that a document includes, followed by itself.
  mutating func withIncluded(
    _ document: YAMLNode, below chain: [String], reading read: Includes.FileReader
  ) throws(ScenarioError) -> [YAMLNode] {
    var documents: [YAMLNode] = []
    for item in (document["include"]?.items ?? []).flatMap({ ($0["path"] ?? $0).items }) {
      for file in try includes.files(
        [item.value.text], of: item.value.renamed("include"), isOptional: false, below: chain,
        reading: read)
      {
        companions.append(file.file.folderPrefix + ".env")
        for node in try YAMLParser.documents(in: file) {
          documents += try withIncluded(node, below: chain + [file.file], reading: read)
        }
      }
    }
    return documents + [document]
  }

  /// Returns the services that a Compose service extends, the most basic first, followed by itself.
  mutating func withBases(
    _ service: YAMLNode, among siblings: [(key: String, value: YAMLNode)],
    reading read: Includes.FileReader
  ) throws(ScenarioError) -> [YAMLNode] {
    var (chain, others): ([YAMLNode], [(key: String, value: YAMLNode)]) = ([service], siblings)
    while chain.count < Self.longestExtendsChain, let base = chain[0]["extends"] {
      let name: YAMLNode = base["service"] ?? base
      if let path = base["file"]?.value.renamed("extends") {
        others = []
        // A file may name itself, so there is no chain of files to check.
        for file in try includes.files(
          [path.text], of: path, isOptional: false, below: [], reading: read)
        {
          others += try YAMLParser.documents(in: file).flatMap { Container.services(in: $0) ?? [] }
        }
        guard others.contains(where: { $0.key == name.text }) else {
          throw path.failure("names \(path.text), which has no service \(name.value.text)")
        }
      }
      guard let next = others.first(where: { $0.key == name.text }) else { break }
      chain.insert(next.value, at: 0)
    }
    return chain
  }

  /// The most Compose services that are followed through their `extends` keys, so that a cycle ends.
  private static let longestExtendsChain: Int = 16
}
