// The scheduling points before a continuation and before a cancellation handler.
#include "Fiber.h"

#ifdef HAS_FIBERS
// Optimised code calls the runtime itself.

SWIFT void *swift_continuation_init(void *context, size_t flags) {
  orrery_point(orrery_at_continuation);
  return NEXT(swift_continuation_init)(context, flags);
}

SWIFT void *swift_task_addCancellationHandler(void *handler, void *context) {
  orrery_point(orrery_at_handler);
  return NEXT(swift_task_addCancellationHandler)(handler, context);
}

// Other code calls async functions of the library, which calls its own definitions. A caller reads a record with the
// function's distance and the size of its frame; ours lead to a jump that keeps all arguments.

typedef struct {
  int32_t distance;
  uint32_t frame_size;
} AsyncFunction;

_Static_assert(orrery_at_continuation == 3 && orrery_at_handler == 4, "the assembly has these numbers");

#define BEFORE(name, symbol, stop)                                                                         \
  AsyncFunction name __asm__(symbol "Tu");                                                                 \
  __attribute__((used)) static void *name##_next;                                                          \
  __attribute__((naked)) static void name##_jump(void) {                                                   \
    __asm__("push %rbp; mov %rsp, %rbp; push %rdi; push %rsi; push %rdx; push %rcx; push %r8; push %r9\n"  \
            "mov $" #stop ", %edi; call orrery_point@PLT\n"                                                \
            "pop %r9; pop %r8; pop %rcx; pop %rdx; pop %rsi; pop %rdi; pop %rbp; jmp *" #name "_next(%rip)"); \
  }                                                                                                        \
  __attribute__((constructor(101))) static void name##_prepare(void) {                                     \
    AsyncFunction *next = dlsym(RTLD_NEXT, symbol "Tu");                                                   \
    if (!next) return;                                                                                     \
    name##_next = (char *)next + next->distance;                                                           \
    name = (AsyncFunction){(int32_t)((char *)name##_jump - (char *)&name), next->frame_size};              \
  }

BEFORE(checked, "$ss23withCheckedContinuation9isolation8function_xScA_pSgYi_SSyScCyxs5NeverOGXEtYalF", 3)
BEFORE(throwing, "$ss31withCheckedThrowingContinuation9isolation8function_xScA_pSgYi_SSyScCyxs5Error_pGXEtYaKlF", 3)
BEFORE(handler, "$ss27withTaskCancellationHandler9operation8onCancel9isolationxxyYaKXE_yyYbXEScA_pSgYitYaKlF", 4)
#endif
