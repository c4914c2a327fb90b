/** Makes calls that cannot wait without a stop. The names in the comments are those of `calls/in-process/page.ts`. */
import type { InProcessCode } from '../architecture.ts';

/** Entered with the address of the program's own `syscall` in rcx. That instruction overwrites rcx and r11 anyway. */
const INSTRUCTIONS = [
  // Saves rax and the flags. `pushf` would need a stack, and would expose the trap flag of a single step.
  '4889042560200070', // mov [value], rax
  '48890c2568200070', // mov [site], rcx
  '9f', // lahf
  '0f90c0', // seto al
  '89042570200070', // mov [flags], eax
  '488b042560200070', // mov rax, [value]
  'c604257420007000', // mov byte ptr [epilogue], 0
  '833c254420007038', // cmp dword ptr [recordCount], MAX_RECORDS
  '0f83a5000000', // jae decline
  // Finds the call's budget, in ecx.
  '483dca000000', // cmp rax, 202; futex
  '0f84cb000000', // je futex
  '483de8000000', // cmp rax, 232; epoll_wait
  '0f8483000000', // je poll
  '8b0c254c200070', // mov ecx, [threadId]
  '483dba000000', // cmp rax, 186; gettid
  '0f8496000000', // je identify
  '8b0c2550200070', // mov ecx, [processId]
  '4883f827', // cmp rax, 39; getpid
  '0f8485000000', // je identify
  '81ff00020000', // cmp edi, MAX_DESCRIPTORS
  '7361', // jae decline
  '89f9', // mov ecx, edi
  '4883f801', // cmp rax, 1; read is 0, and write 1
  '7224', // jb read
  '742f', // je write
  '4d85c0', // test r8, r8; a signal mask or an address
  '7552', // jnz decline
  '483d19010000', // cmp rax, 281; epoll_pwait
  '7440', // je poll
  '41f7c2ffbfffff', // test r10d, ~MSG_NOSIGNAL
  '7541', // jnz decline
  '4883f82c', // cmp rax, 44; sendto
  '7413', // je write
  '4883f82d', // cmp rax, 45; recvfrom
  '7535', // jne decline
  '0fb60c4d002c0070', // read: movzx ecx, byte ptr [descriptors + rcx * 2]
  'e982000000', // jmp charge
  '4881fa00100000', // write: cmp rdx, MAX_WRITE_BYTES
  '771f', // ja decline
  '0fb60c4d012c0070', // movzx ecx, byte ptr [descriptors + rcx * 2 + 1]
  '83f901', // cmp ecx, STEP
  '0f94042574200070', // sete byte ptr [epilogue]
  'eb64', // jmp charge
  'b903000000', // poll: mov ecx, POLL
  '4585d2', // test r10d, r10d
  '745a', // jz charge
  '488b0c2568200070', // decline: mov rcx, [site]
  '8b042570200070', // leave: mov eax, [flags]
  '047f', // add al, 127; restores the overflow flag
  '9e', // sahf
  '488b042560200070', // mov rax, [value]
  'ffe1', // jmp rcx
  '890c2578200070', // identify: mov [id], ecx
  'b904000000', // mov ecx, QUIET
  'c604257420007003', // mov byte ptr [epilogue], 3
  'eb28', // jmp charge
  '81fe81000000', // futex: cmp esi, FUTEX_WAKE_PRIVATE
  '75c6', // jne decline
  '40f6c703', // test dil, 3
  '75c0', // jnz decline
  '813c254820007000010000', // cmp dword ptr [waiterCount], MAX_WAITERS
  '77b3', // ja decline
  'b901000000', // mov ecx, STEP
  'c604257420007002', // mov byte ptr [epilogue], 2
  '833c8d0020007000', // charge: cmp dword ptr [budgets + rcx * 4], 0
  '7e9c', // jle decline
  'ff0c8d00200070', // dec dword ptr [budgets + rcx * 4]
  '8b048d20200070', // mov eax, [durations + rcx * 4]
  '4801042500000070', // add [now], rax
  '01042540200070', // add [elapsed], eax
  '8b042570200070', // mov eax, [flags]
  '047f', // add al, 127
  '9e', // sahf
  '488b042560200070', // mov rax, [value]
  '0f05', // syscall
  '803c257420007003', // cmp byte ptr [epilogue], 3
  '7518', // jne called
  '833c257820007000', // cmp dword ptr [id], 0
  '0f45042578200070', // cmovne eax, [id]
  'c604257420007000', // mov byte ptr [epilogue], 0
  '4889042560200070', // called: mov [value], rax
  '31c0', // xor eax, eax
  '31c9', // xor ecx, ecx
  '803c257420007001', // cmp byte ptr [epilogue], 1
  '0f829e000000', // jb done
  '773c', // ja count
  // Hashes the written bytes.
  '4839042560200070', // cmp [value], rax
  '0f8e8e000000', // jle done
  '32040e', // hash: xor al, [rsi + rcx]
  '69c093010001', // imul eax, eax, HASH_FACTOR
  'ffc1', // inc ecx
  '3b0c2560200070', // cmp ecx, [value]
  '72ec', // jb hash
  '8b0c2544200070', // mov ecx, [recordCount]
  'c1e104', // shl ecx, 4
  '898184200070', // mov [records + rcx + 4], eax
  '89b980200070', // mov [records + rcx], edi
  'eb40', // jmp record
  // Counts and removes the waiters that the tracer will wake.
  'ffc1', // next: inc ecx
  '3b0c2548200070', // count: cmp ecx, [waiterCount]
  '7318', // jae counted
  '48393ccd00240070', // cmp [waiters + rcx * 8], rdi
  '75eb', // jne next
  '800ccd0024007001', // or byte ptr [waiters + rcx * 8], 1
  'ffc0', // inc eax
  '39d0', // cmp eax, edx
  '7cdd', // jl next
  '4889042560200070', // counted: mov [value], rax
  '85c0', // test eax, eax
  '7433', // jz done
  '8b0c2544200070', // mov ecx, [recordCount]
  'c1e104', // shl ecx, 4
  '4889b980200070', // mov [records + rcx], rdi
  '8b042560200070', // record: mov eax, [value]
  '898188200070', // mov [records + rcx + 8], eax
  '0fb6042574200070', // movzx eax, byte ptr [epilogue]
  '89818c200070', // mov [records + rcx + 12], eax
  'ff042544200070', // inc dword ptr [recordCount]
  '488b0c2568200070', // done: mov rcx, [site]
  '4883c102', // add rcx, 2
  'e988feffff', // jmp leave
];
const JUMP_BYTES = 5;

export const inProcess: InProcessCode = {
  code: Buffer.from(INSTRUCTIONS.join(''), 'hex'),
  callEnd: INSTRUCTIONS.slice(0, INSTRUCTIONS.indexOf('0f05') + 1).join('').length / 2,
  jumpBytes: JUMP_BYTES,
  jump(from, to) {
    const jump = Buffer.from('e900000000', 'hex');
    jump.writeInt32LE(to - from - JUMP_BYTES, 1);
    return jump;
  },
  passSite(from, site) {
    const load = Buffer.from('488d0d00000000', 'hex'); // lea rcx, [site]
    load.writeInt32LE(site - from - load.length, 3);
    return load;
  },
  enter(address) {
    const jump = Buffer.from('41bb0000000041ffe3', 'hex'); // mov r11d, address; jmp r11
    jump.writeUInt32LE(address, 2);
    return jump;
  },
};
