#define _GNU_SOURCE
#include "OrreryHooks.h"
#include <dlfcn.h>
#include <stddef.h>

#define SWIFT __attribute__((swiftcall))
#define ASYNC __attribute__((swiftasynccall))
#define CONTEXT __attribute__((swift_async_context))
#define SELF __attribute__((swift_context))

extern bool orrery_simulates_system;
void orrery_watch_traps(void);

extern _Thread_local OrreryWorld *orrery_thread_world;
extern OrreryCallbacks orrery_callbacks;

// The simulation of the calling code, if it has one.
static inline OrreryWorld *calling_world(void) {
  OrreryWorld *world = orrery_thread_world;
  return world && world->is_in_actor_queue && orrery_callbacks.is_outside(world->scheduler) ? NULL : world;
}

// Before glibc 2.36, `dlsym` finds an obsolete version of the functions for condition variables.
static inline void *next_definition(const char *name) {
#ifdef __GLIBC__
  void *current = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");
  if (current) return current;
#endif
  return dlsym(RTLD_NEXT, name);
}

// The definition that one of ours hides. Every thread finds the same address, so a race for it is harmless.
#define NEXT(name) NEXT_NAMED(name, #name)
#define NEXT_NAMED(name, symbol)                               \
  ({                                                           \
    static void *cached;                                       \
    void *found = __atomic_load_n(&cached, __ATOMIC_RELAXED);  \
    if (!found) {                                              \
      found = next_definition(symbol);                         \
      __atomic_store_n(&cached, found, __ATOMIC_RELAXED);      \
    }                                                          \
    (__typeof__(&name))found;                                  \
  })
