// For LD_PRELOAD: kills the process group at its Nth write to a path that contains a text. The file
// $KILL_AT_WRITE has "N TEXT". strace cannot do this, because it counts for each thread.
#define _GNU_SOURCE
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// Lets strace attach in a container, where root lacks CAP_SYS_PTRACE.
__attribute__((constructor)) static void admit_tracers(void) { prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY); }

static void count(const char *path) {
  // These are on a tmpfs in a cluster.
  if (strstr(path, "/.locks") || strstr(path, "/repo/rsync")) return;
  const char *order = getenv("KILL_AT_WRITE");
  FILE *file = fopen(order, "r");
  if (!file) return;
  long nth;
  char text[256], counter[4096];
  int counts = fscanf(file, "%ld %255s", &nth, text) == 2 && strstr(path, text);
  fclose(file);
  if (!counts) return;
  // The size of this file is the count of all threads and processes.
  snprintf(counter, sizeof counter, "%s.count", order);
  int fd = open(counter, O_WRONLY | O_APPEND | O_CREAT, 0600);
  if (write(fd, ".", 1) == 1 && lseek(fd, 0, SEEK_CUR) >= nth) kill(0, SIGKILL);
  close(fd);
}

static int counted(int result, const char *path) {
  if (result == 0) count(path);
  return result;
}

int mkdir(const char *path, mode_t mode) { return counted(syscall(SYS_mkdir, path, mode), path); }
int unlink(const char *path) { return counted(syscall(SYS_unlink, path), path); }
int rename(const char *from, const char *to) { return counted(syscall(SYS_rename, from, to), from); }

// Krill renames its temporary files without the C library, but syncs them afterwards.
int fsync(int fd) {
  char link[64], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (readlink(link, path, sizeof path - 1) > 0 && !strstr(path, "/.tmp/")) count(path);
  return syscall(SYS_fsync, fd);
}
