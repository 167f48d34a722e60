#include "Fiber.h"

#ifdef HAS_FIBERS
#include <link.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum { STACK_SIZE = 8 << 20, GUARD_SIZE = 64 << 10 };

_Thread_local OrreryFiber *orrery_fiber;
Code orrery_program_code, orrery_runtime_code, orrery_foundation_code;

static _Thread_local OrreryFiber *spare;
static pthread_key_t cleanup;
/// The runtime keeps the current task, its executor and the exclusive accesses for each thread.
static _Thread_local struct {
  char *start;
  size_t size;
} locals[2];

// Swaps the stack pointer with a stored one, and with it the registers that a call preserves.
void orrery_swap(void **other);
__asm__(".pushsection .text\n.globl orrery_swap\n.hidden orrery_swap\norrery_swap:\n"
        "push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15\n"
        "mov (%rdi), %rax; mov %rsp, (%rdi); mov %rax, %rsp\n"
        "pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp; ret\n"
        // The same to call a function at the top of a stack; its return keeps the processor's prediction right.
        ".globl orrery_call\n.hidden orrery_call\norrery_call:\n"
        "push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15\n"
        "mov %rsp, (%rdi); mov %rdi, %rsp; mov %rdx, %rdi; xor %ebp, %ebp; call *%rsi; mov (%rsp), %rsp\n"
        "pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp; ret\n.popsection");
void orrery_call(OrreryFiber *fiber, void (*work)(void *), void *argument);

static int survey(struct dl_phdr_info *library, size_t size, void *unused) {
  bool is_runtime = strstr(library->dlpi_name, "/libswift_Concurrency.so");
  for (int place = 0; place < library->dlpi_phnum; place++) {
    const ElfW(Phdr) *part = library->dlpi_phdr + place;
    unsigned char *start = (unsigned char *)(library->dlpi_addr + part->p_vaddr);
    Code code = {start, start + part->p_memsz};
    if (part->p_type == PT_TLS && (is_runtime || strstr(library->dlpi_name, "/libswiftCore.so")))
      locals[is_runtime].start = library->dlpi_tls_data, locals[is_runtime].size = part->p_memsz;
    if (part->p_type != PT_LOAD || !(part->p_flags & PF_X)) continue;
    if (contains(code, survey)) orrery_program_code = code;
    if (is_runtime) orrery_runtime_code = code;
    if (strstr(library->dlpi_name, "/libFoundation.so")) orrery_foundation_code = code;
  }
  return 0;
}

static void free_stacks(void *unused) {
  for (OrreryFiber *next; spare; spare = next) next = spare->next, munmap(spare->bottom, STACK_SIZE);
}

__attribute__((constructor(101))) static void prepare(void) {
  pthread_key_create(&cleanup, free_stacks);
  dl_iterate_phdr(survey, NULL);
}

bool orrery_has_fibers(void) {
  if (!locals[0].start || !locals[1].start) dl_iterate_phdr(survey, NULL);
  return orrery_simulates_system && locals[0].start && locals[1].start && locals[0].size <= MOST_LOCALS
    && locals[1].size <= MOST_LOCALS;
}

static void save(char (*copy)[MOST_LOCALS]) {
  for (int each = 0; each < 2; each++) memcpy(copy[each], locals[each].start, locals[each].size);
}

static void restore(char (*copy)[MOST_LOCALS]) {
  for (int each = 0; each < 2; each++) memcpy(locals[each].start, copy[each], locals[each].size);
}

static OrreryFiber *new_fiber(void) {
  char *bottom =
    mmap(NULL, STACK_SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
  if (bottom == MAP_FAILED || mprotect(bottom, GUARD_SIZE, PROT_NONE)) abort();
  madvise(bottom, STACK_SIZE, MADV_NOHUGEPAGE);
  OrreryFiber *fiber = (OrreryFiber *)(bottom + STACK_SIZE - (sizeof(OrreryFiber) + 63) / 64 * 64);
  fiber->bottom = bottom;
  pthread_setspecific(cleanup, fiber);
  return fiber;
}

OrreryFiber *orrery_run(OrreryWorld *world, OrreryFiber *suspended, void (*work)(void *)) {
  OrreryFiber *outer = orrery_fiber, *fiber = suspended ? suspended : spare ? spare : new_fiber();
  // They are the same before each job of a run.
  if (!world->has_locals) save(world->locals), world->has_locals = true;
  orrery_beat(true);
  if (suspended) world->suspended--, restore(fiber->locals);
  else spare = fiber->next, fiber->world = world, fiber->is_pinned = fiber->is_switching = false;
  orrery_fiber = fiber, fiber->stop = orrery_at_end;
  if (suspended) orrery_swap(&fiber->other);
  else orrery_call(fiber, work, world->scheduler);
  orrery_fiber = outer;
  orrery_beat(outer);
  if (fiber->stop != orrery_at_end) {
    save(fiber->locals), restore(world->locals);
    return world->suspended++, orrery_thread_world = world, fiber;
  }
  if (world->lock_count) orrery_orphan_locks(fiber);
  fiber->next = spare, spare = fiber;
  return NULL;
}

void orrery_suspend(OrreryStop stop) {
  OrreryFiber *fiber = orrery_fiber;
  OrreryWorld *entered = orrery_thread_world;
  fiber->stop = stop, fiber->frame = __builtin_frame_address(0);
  fiber->world->preempted += stop != orrery_blocked;
  orrery_swap(&fiber->other);
  fiber->world->preempted -= stop != orrery_blocked;
  orrery_thread_world = entered;
}

OrreryStop orrery_stop_of(OrreryFiber *fiber) { return fiber->stop; }

// Libraries in C keep no frame pointers, so this looks for the first frame that returns to the program.
static uintptr_t *first_frame(OrreryFiber *fiber) {
  for (uintptr_t *frame = fiber->interrupted; (void *)(frame + 2) <= (void *)fiber; frame++)
    if (outer_frame(fiber, frame) && contains(orrery_program_code, (void *)frame[1])) return frame;
  return NULL;
}

long orrery_callers(OrreryFiber *suspended, uintptr_t *points, long capacity) {
  OrreryFiber *fiber = suspended ? suspended : orrery_fiber;
  if (!fiber) return 0;
  uintptr_t *frame = !suspended ? __builtin_frame_address(0) : fiber->interrupted ? first_frame(fiber) : fiber->frame;
  long count = 0;
  if (contains(orrery_program_code, (void *)fiber->trap)) points[count++] = fiber->trap;
  for (; frame && count < capacity; frame = outer_frame(fiber, frame))
    if (contains(orrery_program_code, (void *)frame[1])) points[count++] = frame[1] - 1;
  return count;
}
#else
bool orrery_has_fibers(void) { return false; }
OrreryFiber *orrery_run(OrreryWorld *world, OrreryFiber *suspended, void (*work)(void *)) { __builtin_trap(); }
OrreryStop orrery_stop_of(OrreryFiber *fiber) { return orrery_at_end; }
long orrery_callers(OrreryFiber *suspended, uintptr_t *points, long capacity) { return 0; }
#endif
