#if os(Linux)
/// How the call log shows one argument.
enum ArgumentFormat: Sendable {
  case int, long, bits, mode, address
  case descriptor, signal, clock, openFlags
  /// A process or thread ID, which is shown as the virtual one.
  case identifier
  case path
  /// A list of strings that a null pointer ends.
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
