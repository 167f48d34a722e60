/// The faults that a changed run leaves out, by their places in its plan, as `--without` writes them: `0-2,5`.
struct FaultList: CustomStringConvertible {
  /// In ascending order.
  let places: [Int]

  init(_ places: [Int]) { self.places = Set(places).sorted() }

  /// Nil unless the text names only places below `count`.
  init?(_ text: String, among count: Int) {
    var places: [Int] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let ends: [Int?] = part.split(separator: "-", omittingEmptySubsequences: false).map {
        Int($0)
      }
      guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1], first <= last,
        last < count
      else { return nil }
      places += first...last
    }
    self.init(places)
  }

  var description: String {
    var spans: [ClosedRange<Int>] = []
    for place in places {
      let first: Int = spans.last?.upperBound == place - 1 ? spans.removeLast().lowerBound : place
      spans.append(first...place)
    }
    return spans.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
      .joined(separator: ",")
  }
}
