// Runs a command with the limits of a platform: restrict linux|docker|docker-20|docker-no-landlock|dev-container|ubuntu root|user COMMAND...
// It must start with all capabilities, in namespaces of its own (see `platforms.ts`).
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <grp.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <net/if.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define CHECK(call) ((call) == 0 ? (void)0 : err(125, #call))
#define NAMESPACES (CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET)
#define NO_RANDOMIZE 0x40000
#define NOBODY 65534
// Docker's default capabilities, as in `CapBnd` of a container.
#define CONTAINER_CAPABILITIES 0xa80425fbL

// A call fails with `error` if its first argument has one of `bits`, or always if there are none.
struct rule { int call, error; unsigned bits; };

// The calls that Docker's default profile leaves out and that the tracer or its programs could try.
static const struct rule DOCKER[] = {
  { SYS_unshare, EPERM }, { SYS_setns, EPERM }, { SYS_clone, EPERM, NAMESPACES }, { SYS_clone3, ENOSYS },
  { SYS_mount, EPERM }, { SYS_umount2, EPERM }, { SYS_pivot_root, EPERM }, { SYS_fsopen, EPERM },
  { SYS_open_tree, EPERM }, { SYS_sethostname, EPERM }, { SYS_pidfd_getfd, EPERM }, { SYS_kcmp, EPERM },
  { SYS_process_madvise, EPERM }, { SYS_perf_event_open, EPERM }, { SYS_io_uring_setup, EPERM },
  { SYS_userfaultfd, EPERM }, { SYS_bpf, EPERM }, { SYS_keyctl, EPERM }, { SYS_personality, EPERM, NO_RANDOMIZE },
};

static const struct rule DOCKER_20[] = { { SYS_process_vm_readv, EPERM }, { SYS_process_vm_writev, EPERM } };

// AppArmor lets a user create a user namespace, and denies every capability in it.
static const struct rule UBUNTU[] = {
  { SYS_mount, EACCES }, { SYS_fsopen, EPERM }, { SYS_open_tree, EPERM }, { SYS_setns, EPERM },
  { SYS_chroot, EPERM }, { SYS_sethostname, EPERM },
};

// Filters add up, so each rule gets one of its own.
static void enforce(const struct rule *rules, int count) {
  for (const struct rule *rule = rules; rule < rules + count; rule++) {
    struct sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ, rule->call, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 16),
      BPF_JUMP(BPF_JMP | BPF_JSET, rule->bits, 0, rule->bits != 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | rule->error),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    CHECK(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){ COUNT(code), code }));
  }
}

int main(int count, char **arguments) {
  if (count < 4) errx(125, "usage: restrict PLATFORM USER COMMAND...");
  const char *platform = arguments[1];
  int is_docker = strncmp(platform, "docker", 6) == 0, is_ubuntu = strcmp(platform, "ubuntu") == 0;

  struct ifreq loopback = { .ifr_name = "lo", .ifr_flags = IFF_UP };
  CHECK(ioctl(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), SIOCSIFFLAGS, &loopback));
  if (is_docker || strcmp(platform, "dev-container") == 0) {
    // While a part of /proc is covered, as in every container, a user namespace cannot mount another.
    CHECK(mount("/proc/sys", "/proc/sys", NULL, MS_BIND, NULL));
    CHECK(mount(NULL, "/proc/sys", NULL, MS_BIND | MS_REMOUNT | MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL));
    long kept = CONTAINER_CAPABILITIES | (is_docker ? 0 : 1 << CAP_SYS_PTRACE);
    for (int capability = 0; capability < 64; capability++)
      if (!(kept >> capability & 1)) prctl(PR_CAPBSET_DROP, capability);
  }
  if (is_docker) enforce(DOCKER, COUNT(DOCKER));
  if (strcmp(platform, "docker-20") == 0) enforce(DOCKER_20, COUNT(DOCKER_20));
  if (strstr(platform, "-no-landlock")) enforce(&(struct rule){ SYS_landlock_create_ruleset, ENOSYS }, 1);
  if (is_ubuntu) enforce(UBUNTU, COUNT(UBUNTU));
  CHECK(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0));
  if (strcmp(arguments[2], "user") == 0 && getuid() == 0) {
    CHECK(setgroups(0, NULL));
    CHECK(setgid(NOBODY));
    CHECK(setuid(NOBODY));
  }
  execvp(arguments[3], arguments + 3);
  err(127, "%s", arguments[3]);
}
