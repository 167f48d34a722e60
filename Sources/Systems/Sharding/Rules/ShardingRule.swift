import ProtocolKit

/// What the placement service promises.
enum PlacementRule: Int, RuleName {
  case mapValid, fewestMoves, changeWithCause, pendingMaps, scriptDone

  var rule: Rule {
    switch self {
    case .mapValid:
      Rule(
        "shard-map-valid",
        "maps are consecutive, give each slot to one member, and spread slots as the scheme says",
        because: "Groups derive their migrations from the difference of two maps.")
    case .fewestMoves:
      Rule(
        "shard-fewest-moves", "a map moves only what its change of members or its split requires",
        because: "Each move copies data and makes its keys unavailable meanwhile.")
    case .changeWithCause:
      Rule(
        "shard-change-with-cause",
        "a map follows a step of the script that is due, a requested change or an oversized range",
        because: "A placement service that moves data at will breaks no other rule.")
    case .pendingMaps:
      Rule(
        "shard-pending-maps", "no map is more than max_pending_maps ahead of the slowest group",
        because: "The service drops older maps, and a group cannot skip one.")
    case .scriptDone:
      Rule(
        "shard-changes-done",
        "after the heal, scripted changes are made and oversized ranges split",
        because: "An operator who adds a group expects it to take load.")
    }
  }
}

/// What the shard groups promise.
enum GroupRule: Int, RuleName {
  case mapsInOrder, singleOwner, frozen, transferComplete, installedFirst, releasedLast
  case ownerServes, exactlyOnce, rowsMatch, indexMatches, indexAcknowledged
  case migrationsFinish, indexConverges

  var rule: Rule {
    switch self {
    case .mapsInOrder:
      Rule(
        "shard-maps-in-order",
        "a group adopts the published maps one by one, each when it awaits no more data",
        because: "A group that skips a map disagrees with the others about who has the data.")
    case .singleOwner:
      Rule(
        "shard-single-owner", "at most one group serves a slot at any time",
        because: "Two owners of a key accept writes that the other never sees.")
    case .frozen:
      Rule(
        "shard-frozen-before-copy", "the source stops serving slots in the entry that copies them",
        because: "A write after the copy never reaches the destination.")
    case .transferComplete:
      Rule(
        "shard-transfer-complete",
        "a transfer has exactly the rows, sessions, index entries and pending updates of its slots",
        because: """
          The source deletes them afterwards. Without its session, a retry is applied again; without \
          its pending updates, the global index stays stale.
          """)
    case .installedFirst:
      Rule(
        "shard-installed-before-serving", "the destination serves slots once it has installed them",
        because: "Before that it would answer that their keys do not exist.")
    case .releasedLast:
      Rule(
        "shard-released-after-install",
        "the source deletes frozen data only when the destination has committed it",
        because: "Until then the source has the only durable copy.")
    case .ownerServes:
      Rule(
        "shard-owner-serves",
        "a group answers for the slots that it serves, and refuses all others",
        because: "Routers have stale maps. Only the group knows whether it owns a key.")
    case .exactlyOnce:
      Rule(
        "shard-exactly-once",
        "a write takes effect once, and every reply gives the outcome that its log entry had",
        because: "Clients retry, and the retry may reach another group than the first attempt.")
    case .rowsMatch:
      Rule(
        "shard-rows-match", "a group holds the latest committed rows of its slots, and no others",
        because: "Migrations must be invisible in the data.")
    case .indexMatches:
      Rule(
        "shard-index-matches",
        "a local index equals its rows; a global one has each entry's latest delivered update",
        because: "A search trusts the index and does not look at the rows.")
    case .indexAcknowledged:
      Rule(
        "shard-index-acknowledged", "an index update stays queued until the index has committed it",
        because: "Nothing else would repair the entry.")
    case .migrationsFinish:
      Rule(
        "shard-migrations-finish",
        "after the heal, every group adopts every map, and installs and releases its transfers",
        because: "Slots in transit are unavailable, and frozen copies take space.")
    case .indexConverges:
      Rule(
        "shard-index-converges", "after the heal, the global index equals the rows",
        because: "An asynchronous index may lag, but not indefinitely.")
    }
  }
}

/// What clients are promised.
enum ResultRule: Int, RuleName {
  case read, scan, search, write, answered

  var rule: Rule {
    switch self {
    case .read:
      Rule(
        "shard-read-current", "a read returns what its key held at some time during the read",
        because: "It must not matter which group answers.")
    case .scan:
      Rule(
        "shard-scan-complete",
        "a scan returns each key of its range once, in order, as it was at some time during the scan",
        because: "A missing or doubled row looks like data, not like an error.")
    case .search:
      Rule(
        "shard-search-complete",
        "a search returns each key once, in order, as the index had it at some time during the search",
        because: "A missing or doubled row looks like data, not like an error.")
    case .write:
      Rule(
        "shard-write-committed", "a client is told the outcome that its write had in a log",
        because: "Routers stand between the two, and must not mix up their operations.")
    case .answered:
      Rule(
        "shard-operations-finish", "after the heal, every operation of a live client is answered",
        because: "One unreachable slot would otherwise hide behind the progress of the others.")
    }
  }
}
