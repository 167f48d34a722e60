#if os(Linux)
/// An open regular file that is not on the simulated disk, or a device such as `/dev/null`; reads and writes never
/// block.
final class PlainFile: OpenFile {
  func write(_ access: FileAccess, in call: CallContext) -> Treatment {
    // It is noted beforehand, which spares every write a second stop.
    if call.kernel.host != nil { AttributeCalls(call).noteWrite(through: access.number) }
    return .execute
  }

  func take(_ bytes: [UInt8], at end: CopyEnd, in call: CallContext) -> Treatment {
    Treatment.answer(end.offer(bytes)).onSuccess { _ in
      AttributeCalls(call).noteWrite(through: end.number)
    }
  }

  func sync(through number: Int32, withInode: Bool, in call: CallContext) -> Treatment {
    call.host.localState.hasFiles = true
    LayerCalls(call).noteData(at: call.location(of: number), isSynced: true)
    LayerCalls(call).adopt(call.location(of: number), isSynced: true)
    return .answer(0)
  }
}
#endif
