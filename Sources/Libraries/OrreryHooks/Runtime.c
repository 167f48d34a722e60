// The entry points of Swift's concurrency runtime that the scheduler must see. Code that is linked with this file
// calls these definitions; the runtime itself keeps calling its own.
#include "Fiber.h"
#include <stdlib.h>

_Thread_local OrreryWorld *orrery_thread_world;
OrreryCallbacks orrery_callbacks;

// The layouts on 64-bit systems that debuggers read too.
typedef struct Context {
  struct Context *parent;
  void *resume_parent;
} Context;

typedef struct {
  void *object[2], *scheduler_private[2];
  uint32_t flags, id;
  void *voucher, *reserved, *resume;
  Context *context;
} Task;

typedef struct Option {
  size_t kind;
  struct Option *next;
  OrreryExecutor value;
} Option;

enum { SERIAL_EXECUTOR = 0, TASK_EXECUTOR = 5, OWNED_TASK_EXECUTOR = 6, TASK_NAME = 7 };
enum { IS_CHILD = 1 << 8, COPIES_TASK_LOCALS = 1 << 10 };

typedef struct {
  Task *task;
  Context *context;
} NewTask;

typedef SWIFT void (*EnqueueGlobal)(void *job);
typedef SWIFT OrreryExecutor (*GetMainExecutor)(void);
typedef ASYNC void (*Completion)(CONTEXT void *context, SELF void *error);

extern SWIFT void (*swift_task_enqueueGlobal_hook)(void *job, EnqueueGlobal original);
extern SWIFT OrreryExecutor (*swift_task_getMainExecutor_hook)(GetMainExecutor original);
SWIFT void *swift_task_getCurrent(void);
SWIFT OrreryExecutor swift_task_getCurrentExecutor(void);
SWIFT OrreryExecutor swift_task_getPreferredTaskExecutor(void);
SWIFT void swift_task_enqueue(void *job, OrreryExecutor executor);

static const Option *option_of(Option *options, size_t kind) {
  while (options && (options->kind & 0xff) != kind) options = options->next;
  return options;
}

// Such a task may run on another thread before its creation has returned.
static bool starts_on_custom_executor(OrreryWorld *world, Option *options) {
  const Option *initial = option_of(options, SERIAL_EXECUTOR);
  return initial && initial->value.identity && initial->value.implementation
    && initial->value.identity != world->main.identity;
}

// Every task gets a task executor of its own. That keeps its jobs in the simulation, and says whose they are.
static Option with_task_executor(OrreryWorld *world, Option *options) {
  const Option *name = option_of(options, TASK_NAME), *initial = option_of(options, SERIAL_EXECUTOR);
  OrreryExecutor executor = orrery_callbacks.will_create(
    world->scheduler, name ? name->value.identity : NULL, initial ? initial->value : (OrreryExecutor){0});
  return (Option){TASK_EXECUTOR, options, executor};
}

// Unlinks a preference for no executor, which would replace ours, and says whether there is a real one.
static bool has_task_executor(Option **link) {
  while (*link) {
    size_t kind = (*link)->kind & 0xff;
    if (kind != TASK_EXECUTOR && kind != OWNED_TASK_EXECUTOR) link = &(*link)->next;
    else if ((*link)->value.identity) return true;
    else *link = (*link)->next;
  }
  return false;
}

SWIFT NewTask swift_task_create(size_t flags, Option *options, void *type, void *entry, void *closure);

typedef struct {
  size_t flags;
  Option *options;
  void *type, *entry, *closure;
  NewTask result;
} Creation;

static void create(void *argument) {
  Creation *it = argument;
  it->result = NEXT(swift_task_create)(it->flags, it->options, it->type, it->entry, it->closure);
}

SWIFT NewTask swift_task_create(size_t flags, Option *options, void *type, void *entry, void *closure) {
  OrreryWorld *world = calling_world();
  if (!world) return NEXT(swift_task_create)(flags, options, type, entry, closure);
  bool has_preference = has_task_executor(&options);
  if (has_preference || starts_on_custom_executor(world, options)) {
    orrery_escape(world, has_preference ? "a task has an executor preference" : "an actor has a custom executor");
    return NEXT(swift_task_create)(flags, options, type, entry, closure);
  }
  Option first = with_task_executor(world, options);
  Creation creation = {flags | COPIES_TASK_LOCALS, &first, type, entry, closure};
  bool is_detached = !(flags & (IS_CHILD | COPIES_TASK_LOCALS));
  if (!is_detached || !orrery_callbacks.call_as_test(world->scheduler, create, &creation)) {
    creation.flags = flags;
    create(&creation);
  }
  orrery_callbacks.did_create(world->scheduler, creation.result.task);
  return creation.result;
}

// The scheduler learns of this child when it is enqueued.
SWIFT void swift_asyncLet_begin(void *let, Option *options, void *type, void *entry, void *closure, void *result) {
  OrreryWorld *world = calling_world();
  if (!world) return NEXT(swift_asyncLet_begin)(let, options, type, entry, closure, result);
  Option first = with_task_executor(world, options);
  NEXT(swift_asyncLet_begin)(let, &first, type, entry, closure, result);
}

// The runtime would start the task without its task executor, and so suspend it at its first `await`.
SWIFT void swift_task_immediate(void *task, OrreryExecutor target) {
  OrreryWorld *world = calling_world();
  if (!world || orrery_escaped(world)) return NEXT(swift_task_immediate)(task, target);
  orrery_callbacks.run_immediately(world->scheduler, task, target);
}

ASYNC void swift_task_switch(CONTEXT void *context, void *resume, OrreryExecutor target) {
  OrreryWorld *world = calling_world();
  if (world) target = orrery_callbacks.will_switch(world->scheduler, context, target);
#ifdef HAS_FIBERS
  if (world && orrery_fiber) orrery_fiber->is_switching = true;
#endif
  return NEXT(swift_task_switch)(context, resume, target);
}

// A global outlives the run that first reads it, and so must the tasks and executors that its initialiser uses.
void swift_once(void *predicate, void (*initialize)(void *), void *argument) {
  OrreryWorld *world = orrery_enter(NULL);
  NEXT(swift_once)(predicate, initialize, argument);
  orrery_enter(world);
}

static ASYNC void complete(CONTEXT void *context, SELF void *error) {
  Completion original = orrery_callbacks.will_complete(swift_task_getPreferredTaskExecutor().identity);
  return original(context, error);
}

static __typeof__(swift_task_enqueueGlobal_hook) earlier_enqueue_global;
static __typeof__(swift_task_getMainExecutor_hook) earlier_get_main_executor;

static SWIFT void enqueue_global(void *job, EnqueueGlobal original) {
  OrreryWorld *world = calling_world();
  if (world && orrery_callbacks.enqueue_global(world->scheduler, job)) return;
  return earlier_enqueue_global ? earlier_enqueue_global(job, original) : original(job);
}

static SWIFT OrreryExecutor get_main_executor(GetMainExecutor original) {
  OrreryWorld *world = calling_world();
  if (world) return world->main;
  return earlier_get_main_executor ? earlier_get_main_executor(original) : original();
}

bool orrery_simulates_system;

// `ORRERY_PORTABLE=1` leaves Linux with the hooks that other systems have.
__attribute__((constructor(102))) static void choose_hooks(void) {
#ifdef __linux__
  const char *portable = getenv("ORRERY_PORTABLE");
  orrery_simulates_system = !portable || *portable != '1';
#endif
}

bool orrery_is_system_simulated(void) { return orrery_simulates_system; }

void orrery_escape_by_sleep(OrreryWorld *world) {
  orrery_escape(world, "it slept on a clock of the system, which only Linux simulates; inject a VirtualClock");
}

typedef SWIFT void (*Delay)(uint64_t span, void *job);
typedef SWIFT void (*Deadline)(int64_t, int64_t, int64_t, int64_t, int clock, void *job);
extern SWIFT void (*swift_task_enqueueGlobalWithDelay_hook)(uint64_t, void *, Delay);
extern SWIFT void (*swift_task_enqueueGlobalWithDeadline_hook)(int64_t, int64_t, int64_t, int64_t, int, void *, Deadline);

static SWIFT void delay(uint64_t span, void *job, Delay original) {
  OrreryWorld *world = calling_world();
  return world ? orrery_escape_by_sleep(world) : original(span, job);
}

static SWIFT void deadline(int64_t a, int64_t b, int64_t c, int64_t d, int clock, void *job, Deadline original) {
  OrreryWorld *world = calling_world();
  return world ? orrery_escape_by_sleep(world) : original(a, b, c, d, clock, job);
}

bool orrery_install(OrreryCallbacks callbacks) {
  const uint32_t *layout = dlsym(RTLD_DEFAULT, "_swift_concurrency_debug_internal_layout_version");
  if (sizeof(void *) != 8 || !layout || *layout != 1) return false;
  orrery_callbacks = callbacks;
  orrery_watch_traps();
  if (!orrery_simulates_system)
    swift_task_enqueueGlobalWithDelay_hook = delay, swift_task_enqueueGlobalWithDeadline_hook = deadline;
  earlier_enqueue_global = swift_task_enqueueGlobal_hook;
  earlier_get_main_executor = swift_task_getMainExecutor_hook;
  __atomic_store_n(&swift_task_enqueueGlobal_hook, enqueue_global, __ATOMIC_RELEASE);
  __atomic_store_n(&swift_task_getMainExecutor_hook, get_main_executor, __ATOMIC_RELEASE);
  return true;
}

OrreryWorld *orrery_enter(OrreryWorld *world) {
  OrreryWorld *before = orrery_thread_world;
  orrery_thread_world = world;
  return before;
}

OrreryWorld *orrery_world(void) { return orrery_thread_world; }

static bool has_any_escaped;

bool orrery_has_any_escaped(void) { return __atomic_load_n(&has_any_escaped, __ATOMIC_RELAXED); }

void orrery_escape(OrreryWorld *world, const char *how) {
  __atomic_store_n(&has_any_escaped, true, __ATOMIC_RELAXED);
  const char *none = NULL;
  __atomic_compare_exchange_n(&world->escape, &none, how, false, __ATOMIC_RELEASE, __ATOMIC_RELAXED);
}

const char *orrery_escaped(OrreryWorld *world) { return __atomic_load_n(&world->escape, __ATOMIC_ACQUIRE); }

void *orrery_current_task(void) { return swift_task_getCurrent(); }

OrreryExecutor orrery_current_executor(void) { return swift_task_getCurrentExecutor(); }

SWIFT bool swift_task_isCancelled(void *task);
bool orrery_is_cancelled(void *task) { return swift_task_isCancelled(task); }

bool orrery_is_task(void *job) { return (((Task *)job)->flags & 0xff) == 0; }

void orrery_enqueue(void *job, OrreryExecutor executor) { swift_task_enqueue(job, executor); }

void *orrery_watch_completion(void *task) {
  Context *outermost = ((Task *)task)->context;
  void *original = outermost->resume_parent;
  outermost->resume_parent = complete;
  return original;
}

bool orrery_is_callee(void *frame, void *caller) {
  Context *context = ((Context *)frame)->parent;
  for (int depth = 0; context && context != caller && depth < 32; depth++) context = context->parent;
  return context == caller;
}

long orrery_resume_points(void *task, uintptr_t *points, long capacity) {
  long count = 0;
  points[count++] = (uintptr_t)((Task *)task)->resume;
  for (Context *context = ((Task *)task)->context; context && count < capacity; context = context->parent) {
    points[count++] = (uintptr_t)context->resume_parent;
  }
  return count;
}
