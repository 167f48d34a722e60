/// A field of an extension that a message carries only when it is not zero, as if it were optional.
///
/// Runs without the extension keep their digests, and the message keeps its size.
@propertyWrapper
struct OmittedIfZero<Value: FixedWidthInteger & Sendable>: Hashable, Sendable, CustomReflectable {
  var wrappedValue: Value

  var customMirror: Mirror {
    Mirror(self, unlabeledChildren: wrappedValue == 0 ? [] : [wrappedValue])
  }
}
