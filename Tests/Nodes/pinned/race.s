# A server for the pins of breakpoints: two threads race on a counter, and append what they see to a file and the log.
#
# Draws are keyed by a function's offset in its file, and a spin is preempted at a drawn instruction. So no compiler
# takes part, and alignment fixes each offset.
  .macro function name
  .balign 256
  .type \name, @function
  .size \name, 256
\name:
  .endm

  .macro system number, a, b=$0, c=$0
  mov \a, %rdi; mov \b, %rsi; mov \c, %rdx; mov $\number, %eax; syscall
  .endm

  .set SYS_write, 1; .set SYS_open, 2; .set SYS_lseek, 8; .set SYS_nanosleep, 35; .set SYS_clone, 56
  .set SYS_fdatasync, 75; .set SEEK_END, 2; .set CREATE_AND_APPEND, 02101; .set THREAD_FLAGS, 0x10f00

  .text
  .balign 4096
  .globl _start
function _start
  system SYS_open, $path, $CREATE_AND_APPEND, $0644
  mov %rax, file
  # The counter starts from what the last crash has left.
  system SYS_lseek, file, $0, $SEEK_END
  mov %rax, counter
  system SYS_clone, $THREAD_FLAGS, $stack_top
  test %rax, %rax; jz 2f
  # The first thread spins until the second has slept.
1:cmpb $0, has_started; je 1b
2:system SYS_nanosleep, $short_nap
  movb $1, has_started
3:system SYS_nanosleep, $long_nap
  call load; call store; call acquire; call append
  test $3, %bl; jnz 4f
  call commit
4:movl $0, mutex
  jmp 3b

function load
  mov counter, %rbx; ret

function store
  inc %rbx; mov %rbx, counter; ret

function acquire
  xor %eax, %eax; mov $1, %ecx
  lock cmpxchg %ecx, mutex
  jz 1f
  system SYS_nanosleep, $short_nap
  jmp acquire
1:ret

function append
  mov %ebx, %eax; and $63, %al; add $48, %al; mov %al, line
  system SYS_write, file, $line, $1
  system SYS_write, $2, $line, $2
  ret

function commit
  system SYS_fdatasync, file
  ret

  .data
file: .quad 0
counter: .quad 0
short_nap: .quad 0, 500000
long_nap: .quad 0, 40000000
mutex: .long 0
has_started: .byte 0
line: .ascii "?\n"
path: .asciz "log"
  .balign 16
  .skip 4096
stack_top:

  .section .note.GNU-stack, "", @progbits
