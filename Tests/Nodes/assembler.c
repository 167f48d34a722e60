// Generates cpuid as HotSpot does. SHAPE chooses among the three ways in which its builds write the opcode.
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

#if SHAPE == 1
#define WRITE "movb $0x0f, (%rdi); movb $0xa2, 1(%rdi)"
#elif SHAPE == 2
#define WRITE "mov $0xffffa20f, %ecx; mov %cx, (%rdi)"
#else
#define WRITE "movzwl shared(%rip), %ecx; mov %cx, (%rdi)"
#endif

const volatile unsigned short shared = 0xa20f;
void _ZN9Assembler5cpuidEv(char *place);
__asm__(".text; .type _ZN9Assembler5cpuidEv, @function; _ZN9Assembler5cpuidEv: " WRITE "; ret");

int main(void) {
  char *code = mmap(0, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  // push %rbx; mov $0x80000002, %eax; two bytes for the opcode; pop %rbx; ret
  memcpy(code, "\x53\xb8\x02\x00\x00\x80..\x5b\xc3", 10);
  _ZN9Assembler5cpuidEv(code + 6);
  unsigned brand = ((unsigned (*)(void))code)();
  printf("fact brand %.4s constant %x\n", (char *)&brand, shared);
}
