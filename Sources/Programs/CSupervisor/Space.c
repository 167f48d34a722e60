// Namespaces that outlast a program, and the mounts in them. A process with threads cannot enter a user namespace,
// so a child does each step, with its parent's memory and descriptors: async-signal-safe calls only.
#define _GNU_SOURCE
#include "CSupervisor.h"
#include <errno.h>

#ifdef __linux__
#include <fcntl.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

/// What a child is to do, and the call that failed in it, with its errno.
struct errand {
  const char *(*work)(const struct errand *);
  const struct orrery_space *space;
  const struct orrery_mount *entry;
  const char *user_map, *group_map, *path, *options;
  struct orrery_space *made;
  const uint32_t *addresses;
  int address_count, *network;
  const char *step;
  int code;
};

int orrery_enter(const struct orrery_space *space) {
  return setns(space->user, CLONE_NEWUSER) || setns(space->mounts, CLONE_NEWNS) ? -1 : 0;
}

/// `mount` would follow both links. A link that has gone since it was seen needs no cover.
static int cover_link(const struct orrery_mount *entry) {
  int tree = syscall(/* open_tree */ 428, AT_FDCWD, entry->source, /* OPEN_TREE_CLONE */ 1 | AT_SYMLINK_NOFOLLOW);
  if (tree < 0) return -1;
  syscall(/* move_mount */ 429, tree, "", AT_FDCWD, entry->target, /* MOVE_MOUNT_F_EMPTY_PATH */ 4);
  return close(tree);
}

int orrery_attach(const struct orrery_mount *entry) {
  unsigned long read_only[4] = {/* MOUNT_ATTR_RDONLY */ 1};
  switch (entry->kind) {
  case orrery_temporary: return mount("tmpfs", entry->target, "tmpfs", 0, entry->source);
  case orrery_overlay: return mount("overlay", entry->target, "overlay", 0, entry->source);
  case orrery_processes: return mount("proc", entry->target, "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, 0);
  case orrery_terminals: return mount("devpts", entry->target, "devpts", 0, "newinstance,ptmxmode=0666");
  case orrery_link: return cover_link(entry);
  case orrery_new_folder: return (mkdir(entry->target, 0755) && errno != EEXIST) ? -1 : chmod(entry->target, 0755);
  case orrery_mount_point: return mkdir(entry->target, 0755) ? -(errno != EEXIST) : chmod(entry->target, 0755);
  case orrery_new_file: return mknod(entry->target, S_IFREG | 0644, 0);
  default: break;
  }
  if (mount(entry->source, entry->target, 0, MS_BIND | MS_REC, 0)) return -1;
  if (entry->kind == orrery_writable) return 0;
  int flags = entry->kind == orrery_sealed ? 0 : /* AT_RECURSIVE */ 0x8000;
  return syscall(/* mount_setattr */ 442, AT_FDCWD, entry->target, flags, read_only, 32);
}

static int put(const char *path, const char *text) {
  int number = open(path, O_WRONLY | O_CLOEXEC);
  if (number < 0) return -1;
  int failed = write(number, text, strlen(text)) < 0, code = errno;
  close(number);
  return errno = code, failed;
}

static const char *make_space(const struct errand *errand) {
  if (errand->space && orrery_enter(errand->space)) return "setns";
  if (unshare(CLONE_NEWUSER | CLONE_NEWNS)) return "unshare";
  if (put("/proc/self/setgroups", "deny") || put("/proc/self/uid_map", errand->user_map) ||
      put("/proc/self/gid_map", errand->group_map))
    return "uid_map";
  if (mount(0, "/", 0, MS_REC | MS_PRIVATE, 0) || mount("tmpfs", errand->path, "tmpfs", 0, errand->options))
    return "mount";
  if ((errand->made->user = open("/proc/self/ns/user", O_RDONLY | O_CLOEXEC)) < 0) return "open";
  if ((errand->made->mounts = open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC)) < 0) return "open";
  return (errand->made->folder = open(errand->path, O_RDONLY | O_CLOEXEC)) < 0 ? "open" : 0;
}

static int raise_interface(int link, const char *name) {
  struct ifreq request = {.ifr_flags = IFF_UP};
  strcpy(request.ifr_name, name);
  return ioctl(link, SIOCSIFFLAGS, &request);
}

/// Brings the loopback up, and gives it each address under a label of its own.
///
/// The last is that of the tests, which have an `eth0` in a simulated run. Here that is a bridge without ports, if the
/// kernel has bridges.
static int raise_interfaces(int link, const uint32_t *addresses, int count) {
  if (raise_interface(link, "lo")) return -1;
  int has_ethernet = !ioctl(link, SIOCBRADDBR, (char[IFNAMSIZ]){"eth0"}) && !raise_interface(link, "eth0");
  for (int place = 0; place < count; place++) {
    struct ifreq request = {.ifr_name = {'l', 'o', ':', 'a' + place / 26, 'a' + place % 26}};
    if (has_ethernet && place == count - 1) strcpy(request.ifr_name, "eth0");
    struct sockaddr_in *address = (struct sockaddr_in *)&request.ifr_addr;
    *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(addresses[place])}};
    if (ioctl(link, SIOCSIFADDR, &request)) return -1;
    // With its usual mask, the loopback would answer for a whole network.
    address->sin_addr.s_addr = INADDR_NONE;
    if (ioctl(link, SIOCSIFNETMASK, &request)) return -1;
  }
  return 0;
}

static const char *make_network(const struct errand *errand) {
  if (setns(errand->space->user, CLONE_NEWUSER)) return "setns";
  if (unshare(CLONE_NEWNET)) return "unshare";
  // A simulated node may listen on any port. Where this fails, a program that does so says why it cannot.
  put("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
  int link = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (link < 0) return "socket";
  int failed = raise_interfaces(link, errand->addresses, errand->address_count), code = errno;
  close(link);
  if (failed) return errno = code, "ioctl";
  return (*errand->network = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC)) < 0 ? "open" : 0;
}

static const char *mount_in(const struct errand *errand) {
  return orrery_enter(errand->space) ? "setns" : orrery_attach(errand->entry) ? "mount" : 0;
}

static int begin(void *argument) {
  struct errand *errand = argument;
  errand->step = errand->work(errand);
  errand->code = errand->step ? errno : 0;
  return 0;
}

/// The parent's thread rests until the child has ended, which sends no signal.
static int run(struct errand *errand) {
  _Alignas(16) char stack[32 << 10];
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  errand->step = "clone", errand->code = EINTR;
  pid_t child = clone(begin, stack + sizeof stack, CLONE_VM | CLONE_VFORK | CLONE_FILES, errand);
  if (child < 0) errand->code = errno;
  else waitpid(child, 0, __WALL);
  pthread_sigmask(SIG_SETMASK, &before, 0);
  return errand->code;
}

int orrery_make_space(const struct orrery_space *outer, const char *user_map, const char *group_map, const char *path,
                      const char *options, struct orrery_space *made, const char **step) {
  struct errand errand = {make_space, outer, 0, user_map, group_map, path, options, made};
  *made = (struct orrery_space){-1, -1, -1};
  int code = run(&errand);
  *step = errand.step;
  return code;
}

int orrery_make_network(const struct orrery_space *outer, const uint32_t *addresses, int count, int *made,
                        const char **step) {
  struct errand errand = {make_network, outer, .addresses = addresses, .address_count = count, .network = made};
  *made = -1;
  int code = run(&errand);
  *step = errand.step;
  return code;
}

int orrery_mount_in(const struct orrery_space *space, const struct orrery_mount *entry) {
  return run(&(struct errand){mount_in, space, entry});
}

int orrery_make_opaque(const char *path) { return lsetxattr(path, "user.overlay.opaque", "y", 1, 0); }

void orrery_copy_opacity(const char *source, const char *target) {
  char value;
  if (lgetxattr(source, "user.overlay.opaque", &value, 1) == 1) lsetxattr(target, "user.overlay.opaque", &value, 1, 0);
}
#endif
