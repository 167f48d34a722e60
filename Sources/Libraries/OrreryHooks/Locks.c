// All jobs share one thread, so a real lock cannot keep one from another. The hooks note which job holds which lock
// and suspend a job that would wait; they take the real lock too, which still excludes other threads.
#include "Fiber.h"

#ifdef HAS_FIBERS
#include <errno.h>
#include <malloc.h>
#include <pthread.h>
#include <semaphore.h>
#include <string.h>
#include <unistd.h>

#define MUTEX(name) "$s15Synchronization12_MutexHandleV" name
#define CALLER __builtin_return_address(0)

bool orrery_sees_mutexes;

bool orrery_can_preempt(void) { return orrery_has_fibers() && orrery_sees_mutexes; }

static inline OrreryFiber *job(void) { return orrery_fiber && orrery_fiber->world->preempts ? orrery_fiber : NULL; }

static OrreryLock *held(OrreryWorld *world, void *address) {
  for (long place = world->lock_count; place--;)
    if (world->locks[place].address == address) return world->locks + place;
  return NULL;
}

void orrery_point(OrreryStop stop) {
  OrreryFiber *fiber = job();
  if (!fiber || fiber->is_pinned || fiber->world != orrery_thread_world) return;
  OrreryWorld *world = fiber->world;
  for (long place = 0; place < world->lock_count; place++)
    if (world->locks[place].owner == fiber && world->locks[place].kind >= orrery_shared_lock) return;
  if (orrery_callbacks.should_preempt(world->scheduler, stop)) orrery_suspend(stop);
}

bool orrery_can_resume(OrreryFiber *fiber) {
  int value = 0;
  if (fiber->semaphore && fiber->is_timed && !fiber->world->preempted) return true;
  if (fiber->semaphore) return sem_getvalue(fiber->semaphore, &value), value > 0;
  return !fiber->interrupted && !held(fiber->world, fiber->lock);
}

void orrery_orphan_locks(OrreryFiber *fiber) {
  for (long place = 0; place < fiber->world->lock_count; place++)
    if (fiber->world->locks[place].owner == fiber) fiber->world->locks[place].owner = NULL;
}

// A lock may outlive its run, as a global's does.
void orrery_release_locks(OrreryWorld *world) {
  while (world->lock_count) {
    OrreryLock lock = world->locks[--world->lock_count];
    if (lock.release && lock.owner) lock.release(lock.address);
  }
  free(world->locks);
  world->locks = NULL, world->lock_capacity = 0;
}

static bool is_point(OrreryLockKind kind) { return kind == orrery_own_lock || kind == orrery_shared_lock; }

// Returns false if the lock is held and the job is not to wait.
static bool await_lock(OrreryFiber *fiber, void *address, OrreryLockKind kind, bool is_recursive, bool waits) {
  OrreryWorld *world = fiber->world;
  if (is_point(kind)) orrery_point(orrery_at_lock);
  // A lock on a job's stack is no other job's, and its address soon is another lock's.
  bool is_local = (void *)fiber->bottom <= address && address < (void *)fiber;
  if (waits && world->lock_count && kind <= orrery_task_lock && !is_local && world == orrery_thread_world)
    orrery_callbacks.will_lock(world->scheduler, address, kind);
  for (OrreryLock *lock; (lock = held(world, address)) && !(is_recursive && lock->owner == fiber);) {
    if (!waits) return false;
    fiber->lock = address;
    orrery_suspend(orrery_blocked);
    fiber->lock = NULL;
  }
  return true;
}

static void note_lock(OrreryFiber *fiber, void *address, OrreryLockKind kind, void *release) {
  OrreryWorld *world = fiber->world;
  if (world->lock_count == world->lock_capacity) {
    // An allocator may take locks itself.
    orrery_fiber = NULL;
    world->locks = realloc(world->locks, (world->lock_capacity = 2 * world->lock_count + 8) * sizeof(OrreryLock));
    orrery_fiber = fiber;
  }
  world->locks[world->lock_count++] = (OrreryLock){address, fiber, kind, release};
}

static inline __attribute__((always_inline)) void note_unlock(void *address) {
  OrreryFiber *fiber = job();
  OrreryLock *lock = fiber ? held(fiber->world, address) : NULL;
  if (!lock) return;
  OrreryLockKind kind = lock->kind;
  long later = fiber->world->locks + --fiber->world->lock_count - lock;
  if (later) memmove(lock, lock + 1, later * sizeof *lock);
  if (is_point(kind)) orrery_point(orrery_at_unlock);
}

OrreryFiber *orrery_current_fiber(void) { return orrery_fiber; }

// `Mutex`: its word is zero, or the ID of the thread that holds it.

SWIFT void lock_slowly(uint32_t thread, SELF uint32_t *word) __asm__(MUTEX("9_lockSlowyys6UInt32VF"));
SWIFT bool try_slowly(SELF uint32_t *word) __asm__(MUTEX("12_tryLockSlowSbyF"));
SWIFT void unlock_slowly(SELF uint32_t *word) __asm__(MUTEX("11_unlockSlowyyF"));

static bool exchange(uint32_t *word, bool locks) {
  static _Thread_local uint32_t thread;
  if (!thread) thread = gettid();
  uint32_t old = locks ? 0 : thread;
  return __atomic_compare_exchange_n(word, &old, locks ? thread : 0, false, __ATOMIC_ACQ_REL, __ATOMIC_RELAXED);
}

static void release_mutex(void *word) {
  if (!exchange(word, false)) NEXT_NAMED(unlock_slowly, MUTEX("11_unlockSlowyyF"))(word);
}

SWIFT void lock_slowly(uint32_t thread, SELF uint32_t *word) {
  OrreryFiber *fiber = contains(orrery_program_code, CALLER) ? job() : NULL;
  if (fiber) await_lock(fiber, word, orrery_own_lock, false, true);
  if (!exchange(word, true)) NEXT_NAMED(lock_slowly, MUTEX("9_lockSlowyys6UInt32VF"))(thread, word);
  if (fiber) note_lock(fiber, word, orrery_own_lock, release_mutex);
}

SWIFT bool try_slowly(SELF uint32_t *word) {
  OrreryFiber *fiber = contains(orrery_program_code, CALLER) ? job() : NULL;
  if (fiber && !await_lock(fiber, word, orrery_own_lock, true, false)) return false;
  if (!exchange(word, true) && !NEXT_NAMED(try_slowly, MUTEX("12_tryLockSlowSbyF"))(word)) return false;
  if (fiber) note_lock(fiber, word, orrery_own_lock, release_mutex);
  return true;
}

SWIFT void unlock_slowly(SELF uint32_t *word) {
  release_mutex(word);
  note_unlock(word);
}

__attribute__((constructor(103))) static void divert(void) {
  orrery_sees_mutexes = orrery_simulates_system
    && orrery_divert_mutexes(orrery_program_code, (void *[]){lock_slowly, try_slowly, unlock_slowly});
}

// Mutexes of pthreads. Those inside libraries are no scheduling points, since caches make them differ between runs.

// The runtime locks a task to read its executor preference, which it has only under Orrery. That must neither wait
// nor count for the order of locks. It is the first thing that a change of executors does, which shows its address.
static bool reads_preference(OrreryFiber *fiber, uintptr_t *frame) {
  static _Atomic uintptr_t reader;
  uintptr_t *outer = outer_frame(fiber, frame);
  if (outer && fiber->is_switching && !reader) reader = outer[1];
  return outer && outer[1] == reader;
}

static OrreryLockKind kind_of(OrreryFiber *fiber, uintptr_t *frame) {
  if (contains(orrery_runtime_code, (void *)frame[1]))
    return reads_preference(fiber, frame) ? orrery_added_lock : orrery_task_lock;
  // `NSLock.lock`, and its witness for `NSLocking`.
  for (int depth = 0; depth < 2 && frame && contains(orrery_foundation_code, (void *)frame[1]); depth++)
    frame = outer_frame(fiber, frame);
  return frame && contains(orrery_program_code, (void *)frame[1]) ? orrery_own_lock : orrery_library_lock;
}

#define LOCKS(name, type, kind, is_recursive, waits, unlock)                    \
  int name(type *lock) {                                                        \
    OrreryFiber *fiber = job();                                                 \
    if (!fiber) return NEXT(name)(lock);                                        \
    OrreryLockKind own = kind;                                                  \
    bool is_plain = !fiber->world->lock_count && !is_point(own);                \
    is_plain |= own == orrery_added_lock;                                       \
    if (!is_plain && !await_lock(fiber, lock, own, is_recursive, waits))        \
      return EBUSY;                                                             \
    int error = NEXT(name)(lock);                                               \
    if (!error) note_lock(fiber, lock, own, NEXT(unlock));                      \
    return error;                                                               \
  }
#define UNLOCKS(name, type)       \
  int name(type *lock) {          \
    int error = NEXT(name)(lock); \
    note_unlock(lock);            \
    return error;                 \
  }
#define KIND kind_of(fiber, __builtin_frame_address(0))
#define SHARED_KIND (KIND == orrery_own_lock ? orrery_shared_lock : orrery_library_lock)

// Only a normal mutex makes its own holder wait.
LOCKS(pthread_mutex_lock, pthread_mutex_t, KIND, lock->__data.__kind & 3, true, pthread_mutex_unlock)
LOCKS(pthread_mutex_trylock, pthread_mutex_t, KIND, true, false, pthread_mutex_unlock)
UNLOCKS(pthread_mutex_unlock, pthread_mutex_t)
LOCKS(pthread_rwlock_rdlock, pthread_rwlock_t, SHARED_KIND, true, true, pthread_rwlock_unlock)
LOCKS(pthread_rwlock_wrlock, pthread_rwlock_t, SHARED_KIND, true, true, pthread_rwlock_unlock)
UNLOCKS(pthread_rwlock_unlock, pthread_rwlock_t)

#define SYNCS(name)                                                           \
  void name(void *queue, void *work, void *function) {                        \
    OrreryFiber *fiber = job();                                               \
    OrreryLockKind kind = contains(orrery_foundation_code, CALLER) ? orrery_library_lock : orrery_shared_lock; \
    if (fiber) await_lock(fiber, queue, kind, true, true), note_lock(fiber, queue, kind, NULL); \
    NEXT(name)(queue, work, function);                                        \
    note_unlock(queue);                                                       \
  }
SYNCS(dispatch_sync)
SYNCS(dispatch_sync_f)
SYNCS(dispatch_barrier_sync)
SYNCS(dispatch_barrier_sync_f)

// A semaphore may serve as a lock that a suspended job holds. Any other wait is real, and left to the watchdog.
bool orrery_await_semaphore(void *semaphore, bool is_timed) {
  OrreryFiber *fiber = job();
  while (fiber && fiber->world->suspended && fiber->world == orrery_thread_world && !orrery_escaped(fiber->world)) {
    if (!sem_trywait(semaphore)) return true;
    if (is_timed && !fiber->world->preempted) break;
    fiber->semaphore = semaphore, fiber->is_timed = is_timed;
    orrery_suspend(orrery_blocked);
    fiber->semaphore = NULL;
  }
  return fiber && !sem_trywait(semaphore);
}

int sem_wait(sem_t *semaphore) { return orrery_await_semaphore(semaphore, false) ? 0 : NEXT(sem_wait)(semaphore); }

// Jobs share their thread's variables, so one that has used them is not preempted any more.

static void pin(void *caller) {
  if (orrery_fiber && (contains(orrery_program_code, caller) || contains(orrery_foundation_code, caller)))
    orrery_fiber->is_pinned = true;
}

void *pthread_getspecific(pthread_key_t key) { return pin(CALLER), NEXT(pthread_getspecific)(key); }
int pthread_setspecific(pthread_key_t key, const void *value) {
  return pin(CALLER), NEXT(pthread_setspecific)(key, value);
}

// A lock that takes the address of a freed one has not its place in the order of locks.

static void forget(void *start, size_t size) {
  OrreryFiber *fiber = orrery_fiber;
  if (!fiber || !fiber->world->has_lock_order) return;
  fiber->world->has_lock_order = false;
  orrery_callbacks.will_free(fiber->world->scheduler, start, size ? size : malloc_usable_size(start));
  fiber->world->has_lock_order = true;
}

int pthread_mutex_destroy(pthread_mutex_t *mutex) { return forget(mutex, 1), NEXT(pthread_mutex_destroy)(mutex); }

#define FREES(name) \
  void name(void *object, size_t size, size_t mask) { forget(object, 0), NEXT(name)(object, size, mask); }
FREES(swift_deallocClassInstance)
FREES(swift_deallocObject)
FREES(swift_slowDealloc)
#else
bool orrery_can_preempt(void) { return false; }
bool orrery_can_resume(OrreryFiber *fiber) { return false; }
void orrery_release_locks(OrreryWorld *world) {}
OrreryFiber *orrery_current_fiber(void) { return NULL; }
#endif
