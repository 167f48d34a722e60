import ProtocolKit

/// What the placement service promises.
enum PlacementRule: Int, RuleName {
  case mapValid, fewestMoves, changeWithCause, pendingMaps, scriptDone

  var rule: Rule {
    switch self {
    case .mapValid:
      Rule(
        "shard-map-valid",
        """
        maps are numbered consecutively, and each assigns every slot to exactly one of its \
        groups, as the partitioning scheme prescribes
        """,
        because: "Groups derive their migrations from the difference of two maps.")
    case .fewestMoves:
      Rule(
        "shard-fewest-moves",
        """
        a new map moves only the slots that must move because a group has joined or left, or a \
        range has split
        """,
        because: "Each move copies data and makes its keys unavailable meanwhile.")
    case .changeWithCause:
      Rule(
        "shard-change-with-cause",
        """
        a new map is published only for a scripted step that is due, a random join or leave \
        (rebalance_every), or the split of an oversized range
        """,
        because: "A placement service that moves data at will breaks no other rule.")
    case .pendingMaps:
      Rule(
        "shard-pending-maps",
        "the placement service is never more than max_pending_maps maps ahead of the slowest group",
        because: "The service drops older maps, and a group cannot skip one.")
    case .scriptDone:
      Rule(
        "shard-changes-done",
        "after the faults heal, every scripted change is made, and every oversized range is split",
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
        """
        a group adopts the published maps in order, and takes the next one only after it has \
        received all the data that the previous one assigned to it
        """,
        because: "A group that skips a map disagrees with the others about who has the data.")
    case .singleOwner:
      Rule(
        "shard-single-owner", "at most one group serves a slot at any time",
        because: "Two owners of a key accept writes that the other never sees.")
    case .frozen:
      Rule(
        "shard-frozen-before-copy",
        """
        in a migration, the old owner stops serving the slots in the same log entry in which it \
        copies their data
        """,
        because: "A write after the copy never reaches the destination.")
    case .transferComplete:
      Rule(
        "shard-transfer-complete",
        """
        a migration carries exactly the rows, client sessions, index entries and pending index \
        updates of the slots that move
        """,
        because: """
          The source deletes them afterwards. Without its session, a retry is applied again; without \
          its pending updates, the global index stays stale.
          """)
    case .installedFirst:
      Rule(
        "shard-installed-before-serving",
        """
        in a migration, the new owner serves the slots as soon as it has installed their data, \
        and no earlier
        """,
        because: "Before that it would answer that their keys do not exist.")
    case .releasedLast:
      Rule(
        "shard-released-after-install",
        """
        in a migration, the old owner deletes its copy of the data only after the new owner has \
        committed it
        """,
        because: "Until then the source has the only durable copy.")
    case .ownerServes:
      Rule(
        "shard-owner-serves",
        """
        a group answers requests for the slots that it currently serves, and refuses all other \
        requests
        """,
        because: "Routers have stale maps. Only the group knows whether it owns a key.")
    case .exactlyOnce:
      Rule(
        "shard-exactly-once",
        """
        a write takes effect once, even if it is retried, and every reply reports the result of \
        its committed log entry
        """,
        because: "Clients retry, and the retry may reach another group than the first attempt.")
    case .rowsMatch:
      Rule(
        "shard-rows-match", "a group holds the latest committed rows of its slots, and no others",
        because: "Migrations must be invisible in the data.")
    case .indexMatches:
      Rule(
        "shard-index-matches",
        """
        a local index matches the rows of its group; each entry of a global index reflects the \
        newest update that has reached it
        """,
        because: "A search trusts the index and does not look at the rows.")
    case .indexAcknowledged:
      Rule(
        "shard-index-acknowledged", "an index update stays queued until the index has committed it",
        because: "Nothing else would repair the entry.")
    case .migrationsFinish:
      Rule(
        "shard-migrations-finish",
        """
        after the faults heal, every group adopts every map and every migration finishes: the \
        new owner installs the data, and the old owner deletes its copy
        """,
        because: "Slots in transit are unavailable, and frozen copies take space.")
    case .indexConverges:
      Rule(
        "shard-index-converges",
        "after the faults heal, the global index catches up with the rows",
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
        """
        a scan returns each key of its range once, in order, with a value that the key had at \
        some time during the scan
        """,
        because: "A missing or doubled row looks like data, not like an error.")
    case .search:
      Rule(
        "shard-search-complete",
        """
        a search returns its keys in order and without duplicates, and includes or omits each \
        key as the index did at some time during the search
        """,
        because: "A missing or doubled row looks like data, not like an error.")
    case .write:
      Rule(
        "shard-write-committed",
        """
        the result that a client gets for a write is the result that this write had when its \
        group committed it
        """,
        because: "Routers stand between the two, and must not mix up their operations.")
    case .answered:
      Rule(
        "shard-operations-finish",
        "after the faults heal, every operation of a live client is answered",
        because: "One unreachable slot would otherwise hide behind the progress of the others.")
    }
  }
}
