#define _GNU_SOURCE
#include "OrreryHooks.h"
#include <dlfcn.h>
#include <stddef.h>

extern _Thread_local OrreryWorld *orrery_thread_world;
extern OrreryCallbacks orrery_callbacks;

// The definition that one of ours hides. Every thread finds the same address, so a race for it is harmless.
#define NEXT(name)                                             \
  ({                                                           \
    static void *cached;                                       \
    void *found = __atomic_load_n(&cached, __ATOMIC_RELAXED);  \
    if (!found) {                                              \
      found = dlsym(RTLD_NEXT, #name);                         \
      __atomic_store_n(&cached, found, __ATOMIC_RELAXED);      \
    }                                                          \
    (__typeof__(&name))found;                                  \
  })
