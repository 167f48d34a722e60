import Text

@testable import OrreryCommands
@testable import OrreryImport

/// What some files come to for a product.
struct DeploymentReading {
  /// The last value of each modelled name.
  let values: [String: String]
  let warnings: [String]

  init(_ files: KeyValuePairs<String, String>, for product: RealProduct) throws {
    let deployment = try DeploymentFiles(
      files.map { SourceText($1, file: $0) }, reading: ScenarioFile.includedFile)
    let reading = deployment.reading(for: product, in: product.protocols[0])
    let names = product.names(for: product.protocols[0])
    values = (reading.implied + reading.values).filter { names.contains($0.name) }
      .reduce(into: [:]) { $0[$1.name] = $1.text }
    warnings = reading.warnings
  }
}
