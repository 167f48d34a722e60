// Each job of `explore` runs on a stack of its own, so that it can be suspended between two of its instructions.
#include "Internal.h"

#if defined(__linux__) && defined(__x86_64__)
#define HAS_FIBERS 1

/// Room for the thread-local variables of one library of the runtime.
enum { MOST_LOCALS = sizeof((OrreryWorld){0}.locals[0]) };

/// It lies at the top of its stack.
struct OrreryFiber {
  /// The stack pointer of whichever does not run: the fiber, or its scheduler.
  void *other;
  char *bottom;
  OrreryWorld *world;
  OrreryStop stop;
  /// The lock or the semaphore for which it waits.
  void *lock, *semaphore;
  /// Whether that wait has a timeout; whether the job uses its thread's variables; whether it is changing executors.
  bool is_timed, is_pinned, is_switching;
  /// The instruction at which it has trapped.
  uintptr_t trap;
  /// The innermost frame when it stopped, and the top of the stack if that was in a library.
  uintptr_t *frame, *interrupted;
  char locals[2][MOST_LOCALS];
  OrreryFiber *next;
};

typedef struct {
  unsigned char *start, *end;
} Code;

static inline bool contains(Code code, const void *address) {
  return (const void *)code.start <= address && address < (const void *)code.end;
}

extern _Thread_local OrreryFiber *orrery_fiber;
extern Code orrery_program_code, orrery_runtime_code, orrery_foundation_code;
/// Whether every use of a `Mutex` in the program reaches the hooks.
extern bool orrery_sees_mutexes;

void orrery_suspend(OrreryStop stop);
/// A place at which another job may run.
void orrery_point(OrreryStop stop);
/// Lets the locks of a job that has ended stay locked.
void orrery_orphan_locks(OrreryFiber *fiber);
/// Tells the watchdog that this thread has begun or ended a job.
void orrery_beat(bool is_in_job);
/// Takes a semaphore, letting suspended jobs go on meanwhile; false if none of them can release it.
bool orrery_await_semaphore(void *semaphore, bool is_timed);
bool orrery_divert_mutexes(Code code, void *const slow_paths[3]);

/// The caller's frame, if that is on the same stack.
static inline uintptr_t *outer_frame(OrreryFiber *fiber, uintptr_t *frame) {
  // The frames of async functions have a flag in the upper bits.
  uintptr_t *outer = (uintptr_t *)(*frame << 8 >> 8);
  return outer > frame && (void *)(outer + 2) <= (void *)fiber ? outer : NULL;
}
#endif
