import Text

extension ProductScenario {
  /// The settings that a section does not model, without those that another has read from the same file.
  func unused(in translation: Translation) -> [ProductValue] {
    let used: [SourceSpan] = sections.flatMap(\.translation.entries).compactMap(\.value?.span)
    return translation.unmodelled.filter { !used.contains($0.span) }
  }

  /// All that a user should know about how the settings were read.
  var warnings: [String] {
    let general: [String] = sections.flatMap { product, translation in
      let names: [String] = unused(in: translation).filter { doubt(about: $0, in: product) == nil }
        .map(\.name)
      let list: String =
        "\(source.file): warning: these settings of \(product.name) are not modelled, and have no effect: "
        + names.joined(separator: ", ")
      let remarks: [String] = translation.entries.compactMap { entry in
        guard let value = entry.value, !value.isDefault, let remark = entry.remark else {
          return nil
        }
        return "\(value.place): warning: \(value.name): \(remark)"
      }
      return (names.isEmpty ? [] : [list]) + remarks
    }
    return general + unapplied + replacements
  }

  /// One sentence for each name that looks like a modelled setting and is not applied, or not everywhere.
  var unapplied: [String] {
    let doubts: [String] = sections.flatMap { product, translation in
      unused(in: translation).compactMap { value in
        doubt(about: value, in: product).map { Self.warning(about: value, because: $0) }
      }
    }
    var seen: Set<String> = []
    return (doubts + deployments.flatMap(\.warnings) + unlisted).filter { seen.insert($0).inserted }
  }

  private static func warning(about value: ProductValue, because reason: String) -> String {
    "\(value.place): warning: \(value.nameAsWritten) is not applied: \(reason)"
  }

  /// What the user may have meant by a setting that a product does not model; nil if it looks like no other.
  private func doubt(about value: ProductValue, in product: RealProduct) -> String? {
    let likenesses: [(owner: String, name: String)] = sections.compactMap { owner, translation in
      Resemblance(among: translation.entries.flatMap(\.names)).name(like: value.name).map {
        (owner.name, $0)
      }
    }
    if let same = likenesses.first(where: { $0.name == value.name }) {
      return value.writtenName == nil
        ? "\(same.owner) has it: name it or its file in that section"
        : "it is modelled for \(same.owner), not for \(product.name)"
    }
    if let own = likenesses.first(where: { $0.owner == product.name }) {
      return "did you mean \"\(own.name)\"?"
    }
    return likenesses.first.map { "did you mean \"\($0.name)\" of \($0.owner)?" }
  }

  /// What a file of one section sets for another, which does not name that file.
  private var unlisted: [String] {
    zip(sections, deployments).flatMap { section, own in
      let names: [String] = section.translation.entries.flatMap(\.names)
      let foreign: [Deployment] = deployments.map(\.files).filter {
        !Set($0.paths).isSubset(of: own.files.paths)
      }
      return foreign.flatMap {
        $0.reading(for: section.product, in: section.translation.protocolName).values
      }
      .filter { names.contains($0.name) && !own.files.paths.contains($0.span.origin?.file ?? "") }
      .map {
        Self.warning(about: $0, because: "add its file to the files of \(section.product.name)")
      }
    }
  }
}
