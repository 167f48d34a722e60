#if os(Linux)
/// How the log of system calls shows one argument of a call.
enum ArgumentFormat: Sendable {
  case int, long, bits, mode, address
  case descriptor, signal, clock, openFlags
  /// A process or thread ID, which is shown as the virtual one.
  case identifier
  case path
  /// A null-terminated array of strings, such as `argv`.
  case words
  /// Data that a call sends; the next argument has the buffer's length, or the number of vectors.
  case sent, sentVectors, sentMessage
  case socketAddress, timeSpec, timeValue, timerSetting, interest
  case futexOperation, futexValue, futexTimeout
  /// Data that a call returns, which is shown once the call has ended.
  case received, receivedVectors, receivedMessage
  case returnedAddress, returnedTime, status, pollRequests, events
}
#endif
