#if os(Linux)
import Determinism

/// One thing that a program has done to its disk.
package struct DiskOperation {
  package enum Kind: UInt64 {
    case append, overwrite, resize, create, rename, remove, setAttribute, beginSync, endSync
  }

  package let kind: Kind
  /// Empty for a sync of a directory or of everything.
  package let name: String
  var crossesPage: Bool = false

  /// A hash that the repetitions of an operation share, also on the next segment of a log or temporary file.
  package func signature(dirtyFiles: Int) -> UInt64 {
    var digest: Digest = Digest(of: Self.stem(of: name))
    digest.absorb(kind.rawValue)
    digest.absorb(crossesPage ? 1 : 0, UInt64(min(dirtyFiles, 3)))
    return digest.value
  }

  /// The letters of a path, without the words that look counted or random.
  static func stem(of path: String) -> [UInt8] {
    var stem: [UInt8] = []
    for component in path.utf8.split(separator: UInt8(ascii: "/")) {
      for word in component.split(whereSeparator: { !$0.isDigit && !$0.isLetter }) {
        // What follows may be random and yet look like a word.
        guard !word.starts(with: "tmp".utf8) else {
          stem += "tmp".utf8
          break
        }
        stem += letters(of: Array(word))
      }
    }
    return stem
  }

  /// A word without its trailing number; nothing if it is hexadecimal, or mixes cases or letters and digits.
  private static func letters(of word: [UInt8]) -> ArraySlice<UInt8> {
    let letters: ArraySlice<UInt8> = word.prefix(while: \.isLetter)
    let tail: ArraySlice<UInt8> = letters.dropFirst()
    let isHexadecimal: Bool = word.count > 3 && letters.allSatisfy { $0 | 32 <= UInt8(ascii: "f") }
    let isMixed: Bool =
      word[letters.endIndex...].contains(where: \.isLetter)
      || tail.contains(where: \.isUppercase) && !letters.allSatisfy(\.isUppercase)
    return isHexadecimal || isMixed ? [] : letters
  }
}

extension UInt8 {
  fileprivate var isDigit: Bool { self >= UInt8(ascii: "0") && self <= UInt8(ascii: "9") }
  fileprivate var isUppercase: Bool { self >= UInt8(ascii: "A") && self <= UInt8(ascii: "Z") }
  fileprivate var isLetter: Bool { (self & ~32).isUppercase }
}
#endif
