import Determinism
import Exploration
package import OrreryRunners
import OrreryTCP
import ProtocolKit
package import Supervisor
import Text

/// The machine that a seed has drawn: a value for each of its variations, with a sentence that states it.
package struct VariedMachine: Sendable {
  /// Zones east and west, with and without summer time, and one with a half hour.
  private static let zones: [String] = [
    "America/Los_Angeles", "Pacific/Auckland", "Europe/Berlin", "Asia/Kolkata", "America/New_York",
    "Asia/Tokyo",
    "Europe/London",
  ]
  private static let processorCounts: [Int] = [2, 8, 3, 4, 6, 5, 7]
  /// What the computing between two readings of the clock may take on a slow machine.
  private static let readingCosts: [Nanoseconds] = [
    .microseconds(700), .microseconds(100), .microseconds(10),
  ]
  /// The lengths of a jiffy in kernels with 100 and 250 ticks a second, by which Linux dates files.
  private static let fileTicks: [Nanoseconds] = [.milliseconds(10), .milliseconds(4)]
  /// One order in so many is the reverse, which swaps every pair of tests; the others are shuffles.
  private static let reversedOneIn: UInt64 = 8
  private static let mostShuffleSeeds: UInt64 = 99_999
  /// How long before `latest_date` the clock starts at the latest, so that the run is over by then.
  private static let roomForRun: Int = 3_600

  package let round: VariationRound
  /// The variations that the run has, each with a clause that states its value.
  package private(set) var drawn: [(variation: Variation, words: String)] = []
  package private(set) var suite: SuitePlan = SuitePlan()
  package private(set) var conditions: MachineConditions
  /// The ordinary tests that may get faults; nil for all.
  package private(set) var faultedTests: [String]?
  /// The focus whose selection the run has; nil if it has all tests, or those that were asked for.
  package private(set) var focus: SuiteFocus?
  /// The seed of the start that the run shares with others; nil if it has its own.
  package var sharedSeed: UInt64? { conditions.sharesStart ? round.sharedSeed : nil }
  /// When the clock starts, to the second.
  package var start: CalendarTime {
    CalendarTime(
      seconds: date.time.seconds + Int(conditions.dateShift.count / Nanoseconds.seconds(1).count))
  }

  private let date: StartDate
  private let latestDate: CalendarTime?
  /// The variations that mean something to the scenario's programs.
  private let applicable: [Variation]

  init(of draws: MachineDraws, by choice: VariationChoice, seed: UInt64) {
    let (variations, programs): (VariationOptions, MachineDraws.Programs) = (
      draws.variations, draws.programs
    )
    round = draws.round(of: seed)
    (date, latestDate) = (programs.date, variations.latestDate)
    applicable = Variation.allCases.filter { !$0.isOfCampaign }.filter {
      $0 == .speed
        ? programs.hasTests && programs.hasSlowNodes
        : programs.hasTests || $0 != .order && $0 != .packages
    }
    conditions = MachineConditions(load: MachineConditions.Load(budget: variations.stallBudget))
    if round.isOverloaded, choice.allowsOverload { conditions.load.overload = variations.overload }
    conditions.stalls = choice.stalls ?? (round.isCalm ? [] : nil)
    conditions.steadySources = Variation.randomSources.filter { !choice.varied.contains($0) }
    // The clock also passes seconds when the time of day is left as it is, so that a rerun can tell the two apart.
    if variations.choice.varied.contains(.timeOfDay) || choice.stalls != nil, !date.hasTimeOfDay {
      conditions.load.tickRound = round.turn(of: .timeOfDay)
    }
    (conditions.pausesAtTests, faultedTests) = (programs.hasOrdinaryTests, choice.faultedTests)
    suite.selection = choice.tests.map(TestName.init(selector:))
    (suite.laps, conditions.firstLap) = (choice.laps?.count ?? 1, choice.laps?.lowerBound)
    if choice.varied.contains(.focus), let found = draws.focus(round) {
      adopt(found, selecting: choice.tests == variations.choice.tests)
    }
    for variation in applicable
    where choice.varied.contains(variation) && (variation.isRandomSource || !conditions.sharesStart)
    {
      guard variation != .processors || programs.hasOneProcessor,
        let turn = round.turn(of: variation),
        let words = set(variation, turn: turn, by: round.draw(for: variation))
      else { continue }
      drawn.append((variation, words))
    }
    conditions.dateShift = conditions.dateShift + choice.clockOffset
    if !choice.keepsUptime { conditions.uptimeShift = conditions.uptimeShift + choice.clockOffset }
    conditions.suiteFolder = String(SuitePlan.folder.dropFirst(NodePaths.output.count + 1))
    conditions.suiteFiles = suite.files.map { MachineConditions.File(name: $0.name, text: $0.text) }
  }

  /// Makes the run a focused one; nothing in its conditions may then differ from the other seeds of its start.
  private mutating func adopt(_ found: SuiteFocus, selecting: Bool) {
    (conditions.sharesStart, conditions.load.tickRound) = (true, nil)
    if selecting, !found.selection.isEmpty { (focus, suite.selection) = (found, found.selection) }
    drawn.append((.focus, "the run is focused on the tests with threads or timers"))
  }

  /// Gives a variation the value whose turn it is, and returns the clause for that; nil if it has to stay as it is.
  private mutating func set(_ variation: Variation, turn: UInt64, by draw: Draw) -> String? {
    switch variation {
    case .order: return setOrder(turn: turn, by: draw)
    case .packages:
      suite.runsPackagesAtOnce = true
      return "the packages run at the same time"
    case .listings:
      conditions.listingKey = draw.bits
      return "a directory lists its entries in another order than that of their names"
    case .date: return setDay(turn: turn)
    case .timeOfDay: return setTimeOfDay(turn: turn, by: draw)
    case .timeZone:
      conditions.timeZone = Self.zones[cycling: turn]
      return "the time zone is \(Self.zones[cycling: turn])"
    case .processors:
      conditions.processors = Self.processorCounts[cycling: turn]
      return "the machine has \(Self.processorCounts[cycling: turn]) processors"
    case .ports:
      conditions.sockets.drawsPorts = true
      return "a free port is chosen at random, and may be the one that was just released"
    case .shortTransfers:
      conditions.sockets.shortensTransfers = true
      return
        "a short read or write on a socket, which POSIX allows and Linux's loopback seldom gives"
    case .speed:
      conditions.readingCost = Self.readingCosts[cycling: turn]
      let cost: String = DurationText.describe(Self.readingCosts[cycling: turn])
      return "the machine is slow (about \(cost) between two readings of the clock)"
    case .fileTimes:
      conditions.fileTick = Self.fileTicks[cycling: turn]
      return
        "the times of files advance in steps of \(DurationText.describe(Self.fileTicks[cycling: turn]))"
    case .hashSeeds: return "the hash seed, which decides the iteration order of maps and sets"
    case .randomBytes: return "random numbers that the test does not seed"
    case .addresses: return "the addresses of objects in memory"
    case .schedule: return "the order in which threads and processes run"
    case .focus, .laps: return nil
    }
  }

  private mutating func setOrder(turn: UInt64, by draw: Draw) -> String {
    let isReversed: Bool = turn % Self.reversedOneIn == 0
    suite.order =
      isReversed ? .reversed : .hashed(seed: UInt32(1 + draw.below(Self.mostShuffleSeeds)))
    return "the tests run in another order"
  }

  private var latestStart: CalendarTime? {
    latestDate.map { CalendarTime(seconds: $0.seconds - Self.roomForRun) }
  }

  private mutating func setDay(turn: UInt64) -> String? {
    // The time of day may add up to a day.
    guard !date.hasTimeOfDay,
      let (day, edge) = CalendarEdges.day(
        after: date.time, until: latestStart?.adding(days: -1), turn: turn)
    else { return nil }
    conditions.dateShift = .seconds(Int64(day.start.seconds - date.time.seconds))
    return "the date is \(day.words) (\(edge))"
  }

  private mutating func setTimeOfDay(turn: UInt64, by draw: Draw) -> String? {
    guard !date.hasTimeOfDay, start.adding(days: 1).seconds <= latestStart?.seconds ?? .max else {
      return nil
    }
    let (time, edge): (Nanoseconds, String?) = CalendarEdges.timeOfDay(turn: turn, by: draw)
    conditions.dateShift = conditions.dateShift + time
    // Whole seconds leave the rounding of timers as it is.
    conditions.uptimeShift = .seconds(
      Int64(draw.purpose(2).below(UInt64(CalendarTime.secondsPerDay))))
    return "the clock starts at \(start.description.suffix(9).dropLast()) UTC"
      + (edge.map { " (\($0))" } ?? "")
  }

  /// The names under which a campaign counts variations, so that it can say which ones no run has had.
  package var reach: (expected: [String], met: [String]) {
    // Most commands have no packages.
    // Under faults, nothing else is meant to vary.
    var expected: [String] = applicable.filter { $0 != .packages && !conditions.pausesAtTests }.map(
      \.rawValue)
    if let latestDate, !expected.isEmpty, CalendarEdges.areLimited(after: date.time, by: latestDate)
    {
      expected.append("dates after \(latestDate.day)")
    }
    let met: [String] = drawn.filter { $0.variation != .focus }.map(\.variation.rawValue)
    return (expected.map { ReachTally.variation + $0 }, met.map { ReachTally.variation + $0 })
  }
}

extension Array {
  fileprivate subscript(cycling turn: UInt64) -> Element { self[Int(turn % UInt64(count))] }
}
