import OrreryLinux
import OrreryPlatform
import Supervisor
import Text

/// Finds out when the certificates in the current folder expire, so that no run has a later date.
///
/// A file is known by its content, since a project may give it any name.
struct WorkspaceCertificates {
  /// The folders of tools, builds and dependencies, whose certificates are not those of the tests.
  private static let ignoredFolders: [String] =
    [".git", "node_modules", "site-packages", "vendor", "target", ".build"] + StateFolder.names
  /// How files in binary form begin: DER with a long sequence, and Java's key stores JKS and JCEKS.
  private static let binaryStarts: [[UInt8]] = [
    [0x30, 0x82], [0x30, 0x81], [0x30, 0x80], [0xfe, 0xed, 0xfe, 0xed], [0xce, 0xce, 0xce, 0xce],
  ]
  /// The version of PKCS #12, which follows the length of its outer sequence, and the tag of its content.
  private static let sealedVersion: [UInt8] = [0x02, 0x01, 0x03, 0x30]
  /// For how long a certificate whose dates are encrypted is trusted to last: the first day, and a run at its end.
  private static let daysOfSealed: Int = 2
  private static let largestFile: Int = 256 << 10
  /// A file with more certificates is a bundle of public authorities, of which some always expire soon.
  private static let mostInFile: Int = 20
  private static let (opening, closing): (String, String) = (
    "-----BEGIN CERTIFICATE-----", "-----END"
  )
  /// The tags of ASN.1's two types of time, each with its length.
  private static let (shortTime, longTime): ([UInt8], [UInt8]) = ([0x17, 13], [0x18, 15])

  private var expiries: [CalendarTime] = []
  /// Whether there is a store in PKCS #12, which mostly encrypts its certificates.
  private var hasSealed: Bool = false

  init() {
    var pending: [String] = ["."]
    while let folder = pending.popLast() {
      for name in (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [] {
        var status: stat = stat()
        let path: String = "\(folder)/\(name)"
        guard lstat(path, &status) == 0 else { continue }
        if status.isDirectory, !Self.ignoredFolders.contains(name) { pending.append(path) }
        guard status.isRegular, status.st_size <= Self.largestFile,
          let data = FileManager.default.contents(atPath: path)
        else { continue }
        add(file: [UInt8](data))
      }
    }
  }

  /// When the first of the certificates expires that are still valid at a time; nil if there is none.
  func firstExpiry(after time: CalendarTime) -> CalendarTime? {
    let assumed: [CalendarTime] = hasSealed ? [time.adding(days: Self.daysOfSealed)] : []
    return (expiries + assumed).filter { $0.seconds > time.seconds }.min { $0.seconds < $1.seconds }
  }

  private mutating func add(file bytes: [UInt8]) {
    let isBinary: Bool = Self.binaryStarts.contains { bytes.starts(with: $0) }
    let found: [CalendarTime] = isBinary ? Self.expiries(in: bytes) : Self.expiries(inText: bytes)
    if found.count <= Self.mostInFile { expiries += found }
    guard isBinary, found.isEmpty else { return }
    // The second byte says how many more the length has.
    hasSealed =
      hasSealed || bytes.dropFirst(2 + Int(bytes[1] & 0x7f)).starts(with: Self.sealedVersion)
  }

  private static func expiries(inText bytes: [UInt8]) -> [CalendarTime] {
    // Most files have none, and the C library tells that fastest.
    let text: [CChar] = bytes.withUnsafeBytes { Array($0.bindMemory(to: CChar.self)) } + [0]
    let isThere: Bool = text.withUnsafeBufferPointer { (all: UnsafeBufferPointer<CChar>) -> Bool in
      all.baseAddress.map { strstr($0, opening) != nil } ?? false
    }
    guard isThere else { return [] }
    var found: [CalendarTime] = []
    var rest: String = String(decoding: bytes, as: UTF8.self)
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
      let data: Data? = Data(base64Encoded: Data(letters.prefix(letters.count / 4 * 4)))
      found += data.map { expiries(in: [UInt8]($0)) }?.prefix(1) ?? []
      rest = next
    }
    return found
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
