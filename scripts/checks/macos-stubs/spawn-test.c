// orrery_spawn as it is built where nothing is supervised: a child that cannot start must say why.
#include "CSupervisor.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

/// Whether a shell that exits with 7 ends so, or else fails in the expected call with ENOENT.
static int behaves(const char *path, const char *directory, const char *expected) {
  char *words[] = {"sh", "-c", "exit 7", 0}, *environment[] = {0};
  int streams[] = {0, 1, 2}, status = 0;
  const char *step;
  int child = orrery_spawn(path, words, environment, directory, streams, 0, 0, 0, 0, &step);
  int is_right = expected ? step && !strcmp(step, expected) && child == -ENOENT
                          : !step && waitpid(child, &status, 0) == child && WEXITSTATUS(status) == 7;
  if (!is_right) fprintf(stderr, "%s in %s: %d from %s\n", path, directory, child, step ? step : "no call");
  return is_right;
}

int main(void) {
  return !(behaves("/bin/sh", "/", 0) & behaves("/no/such/program", "/", "execve") &
           behaves("/bin/sh", "/no/such/folder", "chdir"));
}
