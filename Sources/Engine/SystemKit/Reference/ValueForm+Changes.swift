import Text

extension ValueForm {
  /// This form with the key at a path of objects changed; a key that is missing is added.
  func changing(_ path: [String], by change: (inout Key) -> Void) -> ValueForm {
    guard case .object(var keys) = self, let name = path.first else { return self }
    let place: Int = keys.firstIndex { $0.name == name } ?? keys.count
    if place == keys.count { keys.append(ValueForm.anything.key(named: name)) }
    if path.count == 1 {
      change(&keys[place])
    } else {
      keys[place].form = keys[place].form.changing(Array(path.dropFirst()), by: change)
    }
    return .object(keys)
  }

  func setting(_ name: String, to form: ValueForm) -> ValueForm {
    changing([name]) { $0.form = form }
  }

  func makingOptional(_ path: String...) -> ValueForm {
    changing(path) { $0.isRequired = false }
  }
}
