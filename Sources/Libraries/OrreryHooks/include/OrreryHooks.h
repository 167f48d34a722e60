// Hooks into the Swift runtime and the C library. Each passes through unless its thread is in a simulation.
#ifndef ORRERY_HOOKS_H
#define ORRERY_HOOKS_H

#include <stdbool.h>
#include <stdint.h>

#pragma clang assume_nonnull begin

/// A reference to an executor as the runtime passes it. Both words are zero for the concurrent pool, and the
/// second is zero for an actor without a custom executor.
typedef struct {
  void *_Nullable identity;
  uintptr_t implementation;
} OrreryExecutor;

/// The stack of a job.
typedef struct OrreryFiber OrreryFiber;

/// Why a job has stopped. A blocked one waits for another job, and a stuck one has blocked the thread itself.
typedef enum {
  orrery_at_end, orrery_at_lock, orrery_at_unlock, orrery_at_continuation, orrery_at_handler, orrery_blocked, orrery_stuck
} OrreryStop;

/// After so many seconds a job that blocks its thread is stuck.
#define ORRERY_PATIENCE 5

/// The program's own locks have scheduling points, and so have its shared ones: queues and read-write locks. A job
/// is not preempted while it holds a shared lock, or one of a library other than the concurrency runtime.
typedef enum {
  orrery_own_lock, orrery_task_lock, orrery_shared_lock, orrery_library_lock,
  /// A task's lock, where the runtime would not take it without Orrery.
  orrery_added_lock,
} OrreryLockKind;

typedef struct {
  void *address;
  /// Null if its job has ended without unlocking it.
  OrreryFiber *_Nullable owner;
  OrreryLockKind kind;
  void (*_Nullable release)(void *);
} OrreryLock;

/// What the hooks know of the simulation on their thread.
typedef struct {
  void *_Nullable scheduler;
  /// Nanoseconds.
  int64_t monotonic, wall;
  OrreryExecutor main;
  /// Whether an actor's queue is being run, in which tasks from outside may wait too.
  bool is_in_actor_queue;
  /// How work first left the simulation. Other threads set it, so use `orrery_escape` and `orrery_escaped`.
  const char *_Nullable escape;
  /// Whether jobs are suspended at locks, and whether the scheduler wants to hear of freed memory.
  bool preempts, has_lock_order;
  /// The locks that its jobs hold, the oldest first; a recursive one may be there several times.
  OrreryLock *_Nullable locks;
  long lock_count, lock_capacity;
  /// How many of its jobs are suspended, and how many of those wait for nothing.
  long suspended, preempted;
  /// The thread-local variables of the runtime outside its jobs.
  char locals[2][64];
  bool has_locals;
} OrreryWorld;

/// The scheduler's side of the hooks.
typedef struct {
  /// Returns the task executor of a task that is about to be created.
  OrreryExecutor (*will_create)(void *scheduler, const char *_Nullable name, OrreryExecutor initial);
  /// Calls a function from a task that has only the test's task-local values; false if there is no such task.
  bool (*call_as_test)(void *scheduler, void (*function)(void *), void *argument);
  /// Whether the current task is from outside the simulation.
  bool (*is_outside)(void *scheduler);
  void (*did_create)(void *scheduler, void *task);
  /// Returns the executor to which the current task really switches.
  OrreryExecutor (*will_switch)(void *scheduler, void *frame, OrreryExecutor target);
  /// Returns what `orrery_watch_completion` returned for the task with this task executor. Any thread calls it.
  void *_Nonnull (*_Nonnull will_complete)(void *executor);
  void (*run_immediately)(void *scheduler, void *task, OrreryExecutor target);
  /// False if the job is not the simulation's.
  bool (*enqueue_global)(void *scheduler, void *job);
  uint64_t (*random)(void *scheduler);
  bool (*should_preempt)(void *scheduler, OrreryStop stop);
  /// Called only while some job holds a lock.
  void (*will_lock)(void *scheduler, void *address, OrreryLockKind kind);
  void (*will_free)(void *scheduler, void *start, long size);
  void (*did_trap)(void *scheduler);
} OrreryCallbacks;

/// Installs the hooks, once. False if the runtime has a layout that they were not written for.
bool orrery_install(OrreryCallbacks callbacks);

/// Makes a simulation, or none, that of this thread, and returns the one before.
OrreryWorld *_Nullable orrery_enter(OrreryWorld *_Nullable world);
OrreryWorld *_Nullable orrery_world(void);

/// Records how work has left a simulation, unless that is known already. The text must never be freed.
void orrery_escape(OrreryWorld *world, const char *how);
const char *_Nullable orrery_escaped(OrreryWorld *world);
/// Whether work has escaped from any simulation of this process.
bool orrery_has_any_escaped(void);

void *_Nullable orrery_current_task(void);
OrreryExecutor orrery_current_executor(void);
bool orrery_is_task(void *job);
void orrery_enqueue(void *job, OrreryExecutor executor);
/// Has `will_complete` called at the end of a task that has not run yet.
void *orrery_watch_completion(void *task);
/// Whether an async frame was called from another, directly or through a few more.
bool orrery_is_callee(void *frame, void *caller);
/// Stores where a suspended task and its callers resume, innermost first, and returns how many those are.
long orrery_resume_points(void *task, uintptr_t *points, long capacity);

bool orrery_is_cancelled(void *task);

/// Whether the system's own clocks, sleeps, randomness and threads are seen.
bool orrery_is_system_simulated(void);
void orrery_escape_by_sleep(OrreryWorld *world);

/// Whether jobs of this thread can have stacks of their own, and whether they can also be suspended at every lock.
bool orrery_has_fibers(void);
bool orrery_can_preempt(void);
/// Resumes a job, or else starts one that is given the scheduler; returns it unless it has ended.
OrreryFiber *_Nullable orrery_run(OrreryWorld *world, OrreryFiber *_Nullable suspended, void (*work)(void *));
OrreryFiber *_Nullable orrery_current_fiber(void);
OrreryStop orrery_stop_of(OrreryFiber *fiber);
bool orrery_can_resume(OrreryFiber *fiber);
/// Stores the calls of the program on the stack of a suspended job, or else of the current one; returns their number.
long orrery_callers(OrreryFiber *_Nullable suspended, uintptr_t *points, long capacity);
/// Unlocks what the jobs hold that will never go on.
void orrery_release_locks(OrreryWorld *world);

/// Names the thread after a seed, for the backtrace of a trap; only Linux is told.
void orrery_name_thread(uint64_t seed);

#pragma clang assume_nonnull end

#endif
