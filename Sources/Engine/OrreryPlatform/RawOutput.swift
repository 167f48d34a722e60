/// The result of writing a whole text to a descriptor.
package enum WriteOutcome: Equatable {
  case complete
  /// The reader has closed the stream.
  case closed
  /// The operating system's error code.
  case failed(Int32)
}

/// Writes to descriptors without buffering, however many pieces the system makes of it.
package enum RawOutput {
  package static func write(_ text: String, to descriptor: Int32) -> WriteOutcome {
    write(Array(text.utf8), to: descriptor)
  }

  package static func write(_ bytes: [UInt8], to descriptor: Int32) -> WriteOutcome {
    var written = 0
    while written < bytes.count {
      let count = bytes[written...].withUnsafeBytes {
        OrreryPlatform.write(descriptor, $0.baseAddress, $0.count)
      }
      if count >= 0 {
        written += count
        continue
      }
      switch errno {
      case EINTR: continue
      case EAGAIN:
        var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        poll(&request, 1, 1_000)
      case EPIPE: return .closed
      default: return .failed(errno)
      }
    }
    return .complete
  }
}
