import Text

extension ProductScenario {
  /// Returns the settings in a product's section that Orrery does not model, except those that another product has read
  /// from the same file.
  package func unmodelled(in translation: Translation) -> [ProductValue] {
    let used: [SourceSpan] = sections.flatMap(\.translation.entries).compactMap(\.value?.span)
    return translation.unmodelled.filter { !used.contains($0.span) }
  }

  /// All warnings and notes about how the products' settings were read, one for each line of output.
  package var warnings: [String] {
    let general: [String] = sections.flatMap { product, translation in
      let names: [String] = unmodelled(in: translation).filter {
        likelyMistake(about: $0, in: product) == nil
      }
      .map(\.name)
      let list: String =
        "\(source.file): warning: these settings of \(product.name) are not modelled, and have no effect: "
        + names.joined(separator: ", ")
      let remarks: [String] = translation.entries.compactMap { entry in
        guard let value = entry.value, !value.isDefault, let remark = entry.remark else {
          return nil
        }
        return "\(value.location): warning: \(value.name): \(remark)"
      }
      return (names.isEmpty ? [] : [list]) + remarks
    }
    return general + unapplied + replacements
  }

  /// A warning for each name that looks like a modelled setting but is not applied, or not applied everywhere.
  package var unapplied: [String] {
    let mistakes: [String] = sections.flatMap { product, translation in
      unmodelled(in: translation).compactMap { value in
        likelyMistake(about: value, in: product).map { Self.warning(about: value, because: $0) }
      }
    }
    var seen: Set<String> = []
    return (mistakes + deployments.flatMap(\.warnings) + unlisted).filter {
      seen.insert($0).inserted
    }
  }

  private static func warning(about value: ProductValue, because reason: String) -> String {
    "\(value.location): warning: \(value.nameAsWritten) is not applied: \(reason)"
  }

  /// Returns a hint at what the user meant by a setting that a product does not model; nil if it resembles no modelled
  /// one.
  private func likelyMistake(about value: ProductValue, in product: RealProduct) -> String? {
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

  /// Warnings about settings that belong to one product but stand in a file that only another product's section lists.
  private var unlisted: [String] {
    zip(sections, deployments).flatMap { section, own in
      let names: [String] = section.translation.entries.flatMap(\.names)
      let foreign: [DeploymentFiles] = deployments.map(\.files).filter {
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
