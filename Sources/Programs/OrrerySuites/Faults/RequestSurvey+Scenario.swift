import Determinism
package import OrreryCapture
package import Text

/// The keys `requests` and `courses` of `clients.ordinary_tests`, which hold hashes and no text of a request.
extension RequestSurvey {
  package init(_ section: inout StrictObject) throws(ScenarioError) {
    self.init()
    requests =
      try section.optional("requests")?.list { (value) throws(ScenarioError) in
        try value.object { (own) throws(ScenarioError) in
          Request(
            shape: try own.required("shape").integer(in: 0...UInt32.max),
            site: try own.required("site").integer(in: 0...UInt32.max),
            effect: try own.required("effect").choice(of: "effect"),
            faults: try own.required("faults").list { (name) throws(ScenarioError) in
              try name.choice(of: "fault")
            })
        }
      } ?? []
    let known: Range<Int> = requests.indices
    courses =
      try section.optional("courses")?.list { (value) throws(ScenarioError) in
        try value.object { (own) throws(ScenarioError) in
          let (name, length): (String, Nanoseconds) = (
            try own.required("test").string(), try own.required("length").duration()
          )
          let list: StrictValue = try own.required("requests")
          let places: [Int] = try list.string().split(separator: " ").map { Int($0) ?? -1 }
          guard places.allSatisfy(known.contains) else {
            throw list.failure("a course lists places in requests", hint: #"as in "0 1 1 2""#)
          }
          return Course(of: name, length: length.count, requests: places)
        }
      } ?? []
  }

  package var members: [(key: String, value: JSON5Value)] {
    let all: [JSON5Value] = requests.map {
      .object(of: [
        ("shape", .integer($0.shape)), ("site", .integer($0.site)),
        ("effect", .text($0.effect.rawValue)),
        ("faults", .list($0.faults.map { .text($0.rawValue) })),
      ])
    }
    let ofTests: [JSON5Value] = courses.map {
      .object(of: [
        ("test", .text($0.test)), ("length", .text(DurationText.format(Nanoseconds($0.length)))),
        ("requests", .text($0.requests.map(String.init).joined(separator: " "))),
      ])
    }
    return all.isEmpty ? [] : [("requests", .list(all)), ("courses", .list(ofTests))]
  }
}
