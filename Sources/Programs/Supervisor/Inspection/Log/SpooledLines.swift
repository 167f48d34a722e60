import OrreryPlatform

/// A sequence of lines kept in an unnamed temporary file, since the log of a run can have millions of system calls.
///
/// All lines are added before the first is read, and one reader reads at a time.
package final class SpooledLines: Sequence {
  private let file: UnsafeMutablePointer<FILE>

  /// Creates the temporary file; nil if that fails.
  package init?() {
    guard let file = tmpfile() else { return nil }
    self.file = file
  }

  deinit { fclose(file) }

  /// Whether every line so far has reached the file.
  package var isComplete: Bool { fflush(file) == 0 && ferror(file) == 0 }

  package func add(_ line: String) {
    var line: String = line + "\n"
    line.withUTF8 { _ = fwrite($0.baseAddress, 1, $0.count, file) }
  }

  package func makeIterator() -> AnyIterator<String> {
    rewind(file)
    return AnyIterator { [self] in
      var (text, room): (UnsafeMutablePointer<CChar>?, Int) = (nil, 0)
      defer { free(text) }
      let count: Int = getline(&text, &room, file)
      guard count > 0 else { return nil }
      return String(decoding: UnsafeRawBufferPointer(start: text, count: count - 1), as: UTF8.self)
    }
  }
}
