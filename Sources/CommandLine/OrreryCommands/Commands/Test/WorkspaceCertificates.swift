import OrreryLinux
import OrreryPlatform
import Supervisor
import Text

/// Finds out when the certificates in the current folder expire, so that no seed draws a later date.
enum WorkspaceCertificates {
  /// The folders of tools, builds and dependencies, whose certificates are not those of the tests.
  private static let ignoredFolders: [String] =
    [".git", "node_modules", "site-packages", "vendor", "target", ".build"] + StateFolder.names
  /// The endings of files that may hold certificates in binary form.
  private static let binaryEndings: [String] = [".der", ".cer", ".crt", ".jks"]
  /// Any other file is read only if its path has one of these words.
  private static let signs: [String] = [".pem", "cert", "tls", "ssl", "test", "spec", "fixture"]
  private static let largestFile: Int = 256 << 10
  /// A file with more certificates is a bundle of public authorities, of which some always expire soon.
  private static let mostInFile: Int = 20
  private static let (opening, closing): (String, String) = (
    "-----BEGIN CERTIFICATE-----", "-----END"
  )
  /// The tags of ASN.1's two types of time, each with its length.
  private static let (shortTime, longTime): ([UInt8], [UInt8]) = ([0x17, 13], [0x18, 15])

  /// When the first of the certificates expires that are still valid at a time; nil if there is none.
  static func firstExpiry(after time: CalendarTime) -> CalendarTime? {
    var (pending, expiries): ([String], [CalendarTime]) = (["."], [])
    while let folder = pending.popLast() {
      for name in (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [] {
        var status: stat = stat()
        let path: String = "\(folder)/\(name)"
        guard lstat(path, &status) == 0 else { continue }
        if status.isDirectory, !ignoredFolders.contains(name) { pending.append(path) }
        if status.isRegular, status.st_size <= largestFile {
          expiries += self.expiries(inFileAt: path)
        }
      }
    }
    return expiries.filter { $0.seconds > time.seconds }.min { $0.seconds < $1.seconds }
  }

  private static func expiries(inFileAt path: String) -> [CalendarTime] {
    let isBinary: Bool = binaryEndings.contains(where: path.hasSuffix)
    guard isBinary || signs.contains(where: path.lowercased().has),
      let data = FileManager.default.contents(atPath: path)
    else { return [] }
    var found: [CalendarTime] = isBinary ? expiries(in: [UInt8](data)) : []
    var rest: String = String(decoding: data, as: UTF8.self)
    while found.count <= mostInFile, let next = rest.after(opening) {
      // In source code the lines stand in quotes, and may end in an escaped line break.
      let letters: [UInt8] = (next.before(closing) ?? "").replacing("\\n", with: "").split(
        whereSeparator: \.isNewline
      )
      .flatMap {
        $0.split { !($0.isASCII && ($0.isLetter || $0.isNumber || "+/".contains($0))) }.max {
          $0.count < $1.count
        }?.utf8.map(\.self) ?? []
      }
      let bytes: Data? = Data(base64Encoded: Data(letters.prefix(letters.count / 4 * 4)))
      found += bytes.map { expiries(in: [UInt8]($0)) }?.prefix(1) ?? []
      rest = next
    }
    return found.count <= mostInFile ? found : []
  }

  /// The ends of the periods of validity in DER data, each of which is a sequence of two times.
  static func expiries(in bytes: [UInt8]) -> [CalendarTime] {
    bytes.indices.compactMap { index in
      guard bytes[index] == 0x30, let first = time(in: bytes.dropFirst(index + 2)) else {
        return nil
      }
      return time(in: bytes.dropFirst(index + 2 + first.size))?.value
    }
  }

  /// The time at the start of some DER data, and its size; the value is nil for a year beyond those of a scenario.
  private static func time(in bytes: ArraySlice<UInt8>) -> (value: CalendarTime?, size: Int)? {
    guard let head = [shortTime, longTime].first(where: { bytes.starts(with: $0) }) else {
      return nil
    }
    let digits: [Character] = Array(
      String(decoding: bytes.dropFirst(2).prefix(Int(head[1]) - 1), as: UTF8.self))
    guard digits.count == Int(head[1]) - 1, digits.allSatisfy(\.isNumber) else { return nil }
    let all: [Character] =
      (head == longTime ? [] : digits[0] < "5" ? ["2", "0"] : ["1", "9"]) + digits
    let pairs: [String] = stride(from: 0, to: all.count, by: 2).map { String(all[$0...($0 + 1)]) }
    let text: String =
      "\(pairs[0])\(pairs[1])-\(pairs[2])-\(pairs[3])T\(pairs[4...].joined(separator: ":"))Z"
    return (CalendarTime(text), Int(head[1]) + 2)
  }
}
