#if os(Linux)
/// The numbers of Linux's system calls.
package enum CallNumbers {
  package static let byName: [Substring: Int] = Dictionary(
    uniqueKeysWithValues: "\(own)\n\(common)".split(separator: "\n").flatMap { line in
      let words: [Substring] = line.split(separator: " ")
      guard let first = Int(words[0]) else { preconditionFailure("a line begins with a number") }
      return zip(words.dropFirst(), first...)
    })

  /// The system calls whose numbers are the same on all architectures.
  ///
  /// Each line has the number of its first call; the others follow without a gap.
  private static let common: String = """
    424 pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount
    430 fsopen fsconfig fsmount fspick pidfd_open clone3 close_range openat2 pidfd_getfd
    439 faccessat2 process_madvise epoll_pwait2 mount_setattr quotactl_fd landlock_create_ruleset
    445 landlock_add_rule landlock_restrict_self memfd_secret process_mrelease futex_waitv
    450 set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait
    456 futex_requeue statmount listmount lsm_get_self_attr lsm_set_self_attr lsm_list_modules
    462 mseal setxattrat getxattrat listxattrat removexattrat open_tree_attr file_getattr
    469 file_setattr listns rseq_slice_yield
    """
}
#endif
