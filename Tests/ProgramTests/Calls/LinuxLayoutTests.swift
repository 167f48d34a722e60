#if os(Linux) && arch(x86_64)
  import Foundation
  import Testing

  @testable import OrreryLinux
  @testable import Supervisor

  /// The supervisor's structs and constants are those of the C headers; the C compiler is the judge.
  struct LinuxLayoutTests {
    private static let headers = """
      dirent.h errno.h fcntl.h linux/audit.h linux/futex.h linux/magic.h netinet/in.h poll.h
      signal.h stddef.h sys/epoll.h sys/ioctl.h sys/resource.h sys/signalfd.h sys/socket.h sys/stat.h
      sys/sysinfo.h sys/time.h sys/times.h sys/uio.h sys/user.h sys/utsname.h sys/vfs.h sys/wait.h
      stdio.h time.h asm/termbits.h
      """

    private func expectInC(_ claims: [String]) throws {
      let bench = try Workbench(withScenarios: false)
      let includes = Self.headers.split(whereSeparator: \.isWhitespace).map { "#include <\($0)>\n" }
      let assertions = claims.map { "_Static_assert(\($0), \"\($0)\");\n" }
      try bench.write((includes + assertions).joined(), to: "claims.c")
      let result = try bench.shell("${CC:-clang} -D_GNU_SOURCE -fsyntax-only claims.c")
      #expect(result.code == 0, "\(result.errors)")
    }

    private func layout<Value>(
      of type: Value.Type, as name: String, _ fields: KeyValuePairs<String, PartialKeyPath<Value>>
    ) -> [String] {
      ["sizeof(\(name)) == \(MemoryLayout<Value>.size)"]
        + fields.map { "offsetof(\(name), \($0)) == \(MemoryLayout.offset(of: $1) ?? -1)" }
    }

    @Test func `the structs of time and of the machine`() throws {
      try expectInC(
        [
          layout(of: TimeSpec.self, as: "struct timespec", ["tv_nsec": \.fraction]),
          layout(of: TimeValue.self, as: "struct timeval", ["tv_usec": \.fraction]),
          layout(of: TimerSetting<TimeSpec>.self, as: "struct itimerspec", ["it_value": \.value]),
          layout(of: TimerSetting<TimeValue>.self, as: "struct itimerval", ["it_value": \.value]),
          layout(of: ZoneOffset.self, as: "struct timezone", [:]),
          layout(of: TerminalSettings.self, as: "struct termios", ["c_cc": \.characters]),
          layout(of: ResourceUsage.self, as: "struct rusage", ["ru_utime": \.userTime]),
          layout(of: ProcessTimes.self, as: "struct tms", ["tms_utime": \.user]),
          layout(
            of: SystemInfo.self, as: "struct sysinfo",
            [
              "totalram": \.totalMemory, "freeram": \.freeMemory, "procs": \.processes,
              "mem_unit": \.memoryUnit,
            ]),
          layout(
            of: KernelNames.self, as: "struct utsname",
            ["nodename": \.host, "release": \.release, "machine": \.machine]),
          layout(
            of: Registers.self, as: "struct user_regs_struct",
            ["rax": \.result, "orig_rax": \.call, "rip": \.instruction, "rsp": \.stack]),
        ].flatMap(\.self))
    }

    @Test func `the structs of files and sockets`() throws {
      try expectInC(
        [
          layout(of: IOVector.self, as: "struct iovec", ["iov_len": \.length]),
          layout(
            of: FileSystemStatus.self, as: "struct statfs",
            ["f_bavail": \.availableBlocks, "f_namelen": \.longestName, "f_flags": \.flags]),
          ["offsetof(struct dirent64, d_name) == \(MemoryLayout<DirectoryEntry>.size)"],
          layout(of: EpollEvent.self, as: "struct epoll_event", ["data": \.data]),
          layout(
            of: SocketAddress.self, as: "struct sockaddr_in",
            ["sin_port": \.port, "sin_addr": \.address]),
          layout(
            of: MessageHeader.self, as: "struct msghdr",
            [
              "msg_namelen": \.nameLength, "msg_iov": \.vectors, "msg_iovlen": \.vectorCount,
              "msg_controllen": \.controlLength, "msg_flags": \.flags,
            ]),
          layout(of: PeerCredentials.self, as: "struct ucred", ["pid": \.process]),
        ].flatMap(\.self))
    }

    @Test func `the structs of signals`() throws {
      try expectInC(
        [
          layout(
            of: SignalInfo.self, as: "siginfo_t",
            [
              "si_code": \.code, "si_pid": \.sender, "si_overrun": \.userOrOverrun,
              "si_value": \.value,
              "si_status": \.value, "si_utime": \.childUserTime, "si_stime": \.childSystemTime,
            ]),
          layout(
            of: SignalRecord.self, as: "struct signalfd_siginfo",
            [
              "ssi_pid": \.sender, "ssi_tid": \.timer, "ssi_overrun": \.overrun,
              "ssi_status": \.status,
              "ssi_int": \.integer, "ssi_ptr": \.pointer,
            ]),
          layout(
            of: SignalEvent.self, as: "struct sigevent",
            ["sigev_signo": \.signal, "sigev_notify": \.notification, "_sigev_un._tid": \.thread]),
        ].flatMap(\.self))
    }

    @Test func `the constants`() throws {
      let values: KeyValuePairs<String, any BinaryInteger> = [
        "_NSIG - 1": Linux.lastSignal, "__WALL": Linux.allChildren, "P_PID": Linux.oneChild,
        "TIMER_ABSTIME": Linux.absoluteTime, "ITIMER_REAL": Linux.realTimer,
        "O_TMPFILE & ~O_DIRECTORY": Linux.temporaryFile, "RENAME_NOREPLACE": Linux.noReplace,
        "FALLOC_FL_KEEP_SIZE": Linux.keepSize, "UIO_MAXIOV": Linux.mostVectors,
        "SOCK_STREAM": Linux.stream, "SOCK_DGRAM": Linux.datagram, "IPPROTO_TCP": Linux.tcp,
        "IPPROTO_UDP": Linux.udp, "IPPROTO_IPV6": Linux.ipv6, "EPOLL_CTL_ADD": Linux.addInterest,
        "EPOLL_CTL_DEL": Linux.removeInterest, "EPOLL_CTL_MOD": Linux.changeInterest,
        "TIOCOUTQ": Linux.Request.countUnsent.rawValue,
        "FIONREAD": Linux.Request.countUnread.rawValue,
        "FIONBIO": Linux.Request.setNonBlocking.rawValue, "UTIME_NOW": FileTimes.now,
        "UTIME_OMIT": FileTimes.omitted, "EXT4_SUPER_MAGIC": FileSystemStatus.ext4,
        "SI_TIMER": SignalInfo.ofTimer, "SI_TKILL": SignalInfo.ofThreadKill,
        "SIGEV_NONE": SignalEvent.silent, "SIGEV_THREAD_ID": SignalEvent.toThread,
        "O_DIRECT": Architecture.directFlag, "AUDIT_ARCH_X86_64": Architecture.auditIdentifier,
      ]
      // The last futex operation is newer than the oldest headers that must do.
      let lists =
        [ConstantNames.errors, ConstantNames.signals, ConstantNames.clocks].map(\.names)
        + [ConstantNames.futexOperations.names.dropLast()]
      let named = lists.flatMap { $0.enumerated().filter { $1 != "-" }.map { "\($1) == \($0)" } }
      try expectInC(values.map { "(\($0)) == \($1)" } + named)
    }
  }
#endif
