#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

extension CallTable {
  static let readingAndWriting: Section = Section(
    title: "Reading and writing",
    rows: [
      SystemCall(
        "read", [.descriptor, .received, .long], probe: "reads_and_writes",
        all: .partial { TransferCalls($0).read($0[0], into: .buffer($0.buffer(1))) },
        note: readNote),
      SystemCall(
        "readv", [.descriptor, .receivedVectors, .int], probe: "reads_and_writes",
        all: .partial { TransferCalls($0).read($0[0], into: .vectors($0[1], count: $0[2])) },
        note: readNote),
      SystemCall(
        "pread64", [.descriptor, .received, .long, .long], probe: "reads_and_writes",
        all: .simulated {
          TransferCalls($0).read($0[0], into: .buffer($0.buffer(1)), at: $0[3] as Int)
        }),
      SystemCall(
        "preadv", [.descriptor, .receivedVectors, .int, .long], probe: "every_way_to_read_proc",
        servers: .simulated {
          TransferCalls($0).read($0[0], into: .vectors($0[1], count: $0[2]), at: $0[3] as Int)
        }),
      SystemCall(
        "preadv2", [.descriptor, .receivedVectors, .int, .long, .long, .bits],
        probe: "every_way_to_read_proc",
        servers: transferWithFlags(isWrite: false), note: flagsNote),
      SystemCall(
        "write", [.descriptor, .sent, .long], probe: "reads_and_writes",
        all: .simulated { TransferCalls($0).write($0[0], from: .buffer($0.buffer(1))) }),
      SystemCall(
        "writev", [.descriptor, .sentVectors, .int], probe: "reads_and_writes",
        all: .simulated { TransferCalls($0).write($0[0], from: .vectors($0[1], count: $0[2])) }),
      SystemCall(
        "pwrite64", [.descriptor, .sent, .long, .long], probe: "writes_at_offsets",
        servers: .simulated {
          TransferCalls($0).write($0[0], from: .buffer($0.buffer(1)), at: $0[3] as Int)
        }),
      SystemCall(
        "pwritev", [.descriptor, .sentVectors, .int, .long], probe: "writes_at_offsets",
        servers: .simulated {
          TransferCalls($0).write($0[0], from: .vectors($0[1], count: $0[2]), at: $0[3] as Int)
        }),
      SystemCall(
        "pwritev2", [.descriptor, .sentVectors, .int, .long, .long, .bits],
        probe: "writes_at_offsets",
        servers: transferWithFlags(isWrite: true), note: flagsNote),
      SystemCall(
        "sendfile", [.descriptor, .descriptor, .address, .long], probe: "send_file",
        nodes: .refused(with: EINVAL),
        servers: .partial {
          CopyCalls($0).sendFile(to: $0[0], from: $0[1], offset: $0[2], count: $0[3])
        }, note: copyNote),
      SystemCall(
        "splice", [.descriptor, .address, .descriptor, .address, .long, .bits], probe: "splices",
        nodes: .refused(with: EINVAL),
        servers: .partial {
          CopyCalls($0).splice(from: ($0[0], $0[1]), to: ($0[2], $0[3]), count: $0[4], flags: $0[5])
        }, note: copyNote),
      SystemCall(
        "tee", [.descriptor, .descriptor, .long, .bits], probe: "splices",
        nodes: .refused(with: EINVAL),
        servers: .partial {
          CopyCalls($0).splice(
            from: ($0[0], .null), to: ($0[1], .null), count: $0[2], flags: $0[3], keepsSource: true)
        }, note: copyNote),
      SystemCall(
        "copy_file_range", [.descriptor, .address, .descriptor, .address, .long, .bits],
        probe: "copies_of_ranges", nodes: .refused(with: EXDEV),
        servers: .partial {
          CopyCalls($0).copyRange(
            from: ($0[0], $0[1]), to: ($0[2], $0[3]), count: $0[4], flags: $0[5])
        }, note: "A server can copy between any two file systems, at most 64 MiB in one call."),
    ]
      + SystemCall.refused("vmsplice", with: ENOSYS, note: "It would bypass the simulated pipes.")
      + SystemCall.native("lseek readahead fadvise64", unrestored: nil)
      + [
        SystemCall(
          "io_uring_setup", [.int, .address], all: ringSetup,
          note: "The supervisor would see neither its I/O nor its waits.")
      ]
      + SystemCall.native(
        "io_uring_enter io_uring_register", unrestored: nil,
        note: "They are of no use where their setup call is refused.") + asynchronous)

  private static let asynchronous: [SystemCall] = [
    SystemCall(
      "io_setup", [.int, .address], probe: "asynchronous_io",
      servers: .partial { AsyncCalls($0).setUp(capacity: $0[0], into: $0[1]) },
      note: "A context has no ring in memory, so libraries get its events by `io_getevents`."),
    SystemCall(
      "io_destroy", [.address], probe: "asynchronous_io",
      servers: .simulated { AsyncCalls($0).destroy($0[0]) }),
    SystemCall(
      "io_submit", [.address, .long, .address], probe: "asynchronous_io",
      servers: .partial { AsyncCalls($0).submit(to: $0[0], count: $0[1], list: $0[2]) },
      note:
        "It reads, writes and syncs regular files, in the order of the requests. Polls are refused."
    ),
    SystemCall(
      "io_getevents", [.address, .long, .long, .address, .timeSpec], probe: "asynchronous_io",
      servers: .simulated(.poll) {
        AsyncCalls($0).awaitEvents(
          of: $0[0], between: $0[1], and: $0[2], into: $0[3], timeout: $0[4])
      }),
    SystemCall(
      "io_cancel", [.address, .address, .address], probe: "asynchronous_io",
      servers: .simulated { _ in .failure(EINVAL) },
      note: "As on Linux, no request for a regular file can be cancelled."),
    SystemCall(
      "io_pgetevents", [], probe: "calls_that_a_kernel_may_lack", servers: .missing(with: ENOSYS),
      note: "Programs fall back on `io_getevents`."),
  ]

  /// The handling of `io_uring_setup`, which always fails, and is reported unless it is only a trial by libuv.
  ///
  /// After it has made an epoll instance, libuv (and so Node) tries rings of 64 and 256 entries, and needs neither.
  private static let ringSetup: SystemCall.Handling = SystemCall.Handling(
    support: .refused,
    action: .trap(.immediate) { call in
      let entries: UInt32 = call[0]
      let isTrial: Bool =
        [64, 256].contains(entries) && call.process.files.all.values.last is EpollFile
      return isTrial ? .failure(ENOSYS) : call.kernel.refuse(call.name, with: ENOSYS)
    })

  private static func transferWithFlags(isWrite: Bool) -> SystemCall.Handling {
    .partial {
      TransferCalls($0).transfer(
        .vectors($0[1], count: $0[2]), of: $0[0], at: $0[3], flags: $0[5], isWrite: isWrite)
    }
  }

  private static let flagsNote: String =
    "Flags other than `RWF_HIPRI`, `DSYNC`, `SYNC` and `APPEND` fail, but a file can be read with `NOWAIT`."

  private static let copyNote: String =
    "With a socket of datagrams they fail with `EINVAL`, after which programs read and write. "
    + "Only `sendfile` to TCP waits until all is sent; the others return what fits at once."

  private static let readNote: String =
    "`/dev/urandom` is seeded. A signalfd gives one signal at a time."

  static let polling: Section = Section(
    title: "Waiting for descriptors",
    rows: [
      SystemCall(
        "poll", [.pollRequests, .int, .int], probe: "selects_and_polls",
        all: .simulated { PollCalls($0).poll($0[0], count: $0[1], timeout: .milliseconds($0[2])) }),
      SystemCall(
        "ppoll", [.pollRequests, .int, .timeSpec, .address], probe: "selects_and_polls",
        all: .partial {
          PollCalls($0).poll($0[0], count: $0[1], timeout: .span($0[2]), mask: $0[3])
        },
        note: "The time left is not written back."),
      SystemCall(
        "select", [.int, .address, .address, .address, .timeValue], probe: "selects_and_polls",
        all: .partial { PollCalls($0).select(sets(of: $0), timeout: $0[4] as Pointer<TimeValue>) },
        note: "A negative timeout counts as zero."),
      SystemCall(
        "pselect6", [.int, .address, .address, .address, .timeSpec, .address],
        probe: "selects_and_polls",
        all: .simulated {
          PollCalls($0).select(sets(of: $0), timeout: $0[4] as Pointer<TimeSpec>, mask: $0[5])
        }),
      SystemCall(
        "epoll_create", [.int], probe: "older_forms_of_calls",
        servers: .simulated(.immediate) { PollCalls($0).createEpoll() },
        note: "A server's instance also watches its simulated sockets."),
      SystemCall(
        "epoll_create1", [.bits], probe: "epoll_modes",
        servers: .simulated(.immediate) { PollCalls($0).createEpoll() },
        note: "A server's instance also watches its simulated sockets."),
      SystemCall(
        "epoll_ctl", [.descriptor, .int, .descriptor, .interest], probe: "epoll_waits",
        all: .simulated {
          PollCalls($0).changeInterest(of: $0[0], operation: $0[1], in: $0[2], to: $0[3])
        }),
      SystemCall(
        "epoll_wait", [.descriptor, .events, .int, .int], probe: "epoll_waits",
        all: .partial {
          PollCalls($0).awaitEvents(
            of: $0[0], into: $0[1], atMost: $0[2], timeout: .milliseconds($0[3]))
        }, note: epollNote),
      SystemCall(
        "epoll_pwait", [.descriptor, .events, .int, .int, .address], probe: "epoll_waits",
        all: .partial {
          PollCalls($0).awaitEvents(
            of: $0[0], into: $0[1], atMost: $0[2], timeout: .milliseconds($0[3]), mask: $0[4])
        }, note: epollNote),
      SystemCall(
        "epoll_pwait2", [.descriptor, .events, .int, .timeSpec, .address], probe: "epoll_waits",
        all: .partial {
          PollCalls($0).awaitEvents(
            of: $0[0], into: $0[1], atMost: $0[2], timeout: .span($0[3]), mask: $0[4])
        }, note: epollNote),
    ])

  private static let epollNote: String =
    "A server's instance watches another instance by level, even with `EPOLLET`. "
    + "While nothing is ready, a descriptor that is no epoll instance is no error."

  private static func sets(of call: CallContext) -> PollCalls.Sets {
    PollCalls.Sets(bound: call[0], reading: call[1], writing: call[2], exceptional: call[3])
  }
}
#endif
