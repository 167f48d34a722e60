/// Small texts in the notations of tools for one kind of object, or for transactions.
extension ReaderAudit {
  static let log = [
    """
    :nemesis\t:info\t:start\tnil
    0\t:invoke\t:read\tnil
    1\t:invoke\t:cas\t[1 0]
    0\t:ok\t:read\t3
    1\t:info\t:cas\t[1 0]\tindeterminate: timeout
    """,
    """
    2026-01-02 03:04:05,678{GMT}\tINFO\t[main] jepsen.util: Relative time begins now
    2026-01-02 03:04:05,679{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t"a"
    2026-01-02 03:04:05,680{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:write\t"a"
    """,
  ]

  static let go = [
    """
    [{"ClientId":0,"Input":{"Op":"put","Key":"x","Value":"a"},"Call":1,"Output":null,"Return":5},
    {"ClientId":1,"Input":{"Op":"cas","From":1,"To":2},"Call":2,"Output":{"Ok":true},"Return":6}]
    """,
    """
    {"ClientId":0,"Input":{"Op":0,"Key":"x"},"Call":1,"Output":{"Value":"b"},"Return":5}
    {"ClientId":1,"Input":"read","Call":3,"Output":7,"Return":9223372036854775807}
    """,
  ]

  static let violin = [
    """
    # @object atomic-stack
    [1] call push(7)
    [2] call pop
    [1] return
    [2] return 7
    [1] call pop
    [1] return empty
    """,
    "[1] call enq a\n[1] return\n[2] call deq\n[2] return a",
  ]

  static let polylin = [
    "# stack\npush 5 1 3\npop 5 2 4\npeek -1 5 6", "# set\ninsert 2 1 0 4\ncontains 2 0 1 5",
  ]

  static let fptlin = [
    "# queue\n0 1 5 ENQ 10\n1 2 6 DEQ 10\n0 7 8 PEEK -1", "# rmw\n0 1 9 READ_MODIFY_WRITE 0 2",
    "# priorityqueue\n0 insert 2 0 4\n1 poll 2 5 6", "# semaphore\n0 0 2 INCR 1\n1 0 4 DECR 1",
  ]

  static let awdit = ["w 1 5\nr 2 0\n-----\nr 1 5\n=====\nw 2 7", "r 1 0\n=====\n=====\nw 1 -3\n"]

  static let plume = [
    "w(1,5,0,1)\nr(2,0,0,1)\nr(1,5,1,2)\nw(2,7,1,-1)", "r(1,0,7,3)\nw(1,0,7,4)",
  ]
}
