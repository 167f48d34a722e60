#if os(Linux)
/// `iocb`, a request of Linux's asynchronous I/O.
package struct AsyncRequest: BitwiseCopyable {
  /// The operations of a request, with the values of Linux's `IOCB_CMD_` constants.
  package enum Operation: UInt16 {
    case read = 0, write = 1, sync = 2, syncData = 3, readVectors = 7, writeVectors = 8
  }

  package let data: UInt64
  let key: UInt32
  /// The request's `RWF_` flags, as `pwritev2` takes them.
  package let transferFlags: Int32
  package let operation: UInt16
  let priority: Int16
  package let descriptor: Int32
  package let buffer: Int
  /// The number of bytes to transfer, or of vectors for the vectored operations.
  package let count: Int
  package let offset: Int
  let reserved: UInt64
  let flags: UInt32
  let counter: Int32

  /// The eventfd that is signalled when the request completes; nil without `IOCB_FLAG_RESFD`.
  package var notified: Int32? { flags & 1 == 0 ? nil : counter }
}

/// Linux's `io_event`, the result of one request of asynchronous I/O.
package struct AsyncEvent: BitwiseCopyable {
  let data: UInt64
  let request: Int
  let result: Int
  var more: Int = 0

  package init(of request: AsyncRequest, at address: Int, result: Int) {
    (data, self.request, self.result) = (request.data, address, result)
  }
}
#endif
