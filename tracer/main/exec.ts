/**
 * Prepares a traced program after `exec`, before its first instruction. Installs the virtual clock, replaces the 16
 * random bytes that the kernel passes at startup (`AT_RANDOM`) with seeded ones, and assigns the process to the group
 * of processes of its node, or to that of the clients.
 */
import { constants, readFileSync } from 'node:fs';
import { arch } from '../arch/index.ts';
import { processor } from '../arch/processor.ts';
import { CLIENTS } from '../../nemesis/host.ts';
import { vdsoSymbols } from '../../platform/os/vdso-image.ts';
import { setFileIds } from '../calls/users.ts';
import { NODE_VARIABLE } from '../client/protocol.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { CODE_OFFSET, SHARED_ADDRESS, SHARED_SIZE } from '../kernel/clock-page.ts';
import { hideFeaturesOnStack } from '../kernel/hidden-features.ts';
import { auxiliaryVector } from '../kernel/maps.ts';
import { encodeInts } from '../kernel/memory.ts';
import { relocate } from '../layout/relocation.ts';
import { shareCode } from '../probes/breakpoints/share-code.ts';
import { addPreload } from '../probes/origins/preloads.ts';
import { trapInExecutable } from '../probes/unrepeatable.ts';
import type { Thread } from '../world/thread.ts';
import { REGISTER } from '../kernel/tracee.ts';
import { UnsupportedError, type World } from '../world/world.ts';

const AT_FDCWD = -100;
const AT_BASE = 7;
const AT_RANDOM = 25;
const AT_SYSINFO_EHDR = 33;
const CAPABILITY_VERSION = 0x20080522;
const READ_WRITE_EXECUTE = 7;
const MAP_SHARED_FIXED_NOREPLACE = 0x100001;

/** Runs a system call in the new program, and returns the result. */
export type InjectCall = (name: string, ...args: number[]) => number;

const vdsoOffsets = vdsoSymbols();
const vdsoPatches = [...arch.clock.jumps(SHARED_ADDRESS + CODE_OFFSET)].flatMap(([name, jump]) => {
  const offset = vdsoOffsets.get(name);
  return offset === undefined ? [] : [[offset, jump] as const];
});

/** Call when `thread` has stopped in `exec`. `setUp` can make further system calls in the program. */
export function afterExec(thread: Thread, world: World, setUp?: (inject: InjectCall) => void): void {
  const { process, memory } = thread;
  world.threads.afterExec(thread);
  thread.runToSyscallStop();
  thread.loadRegisters();
  if (!processor.runs64BitCode(thread)) throw new UnsupportedError('is a 32-bit program');
  const wasDriver = thread.isDriver;
  if (process !== world.root) joinGroup(thread, world);
  const auxiliary = auxiliaryVector(process.pid);
  const vdso = auxiliary.get(AT_SYSINFO_EHDR);
  if (vdso === undefined)
    throw new UnsupportedError('has no vDSO, through which the virtual clock is provided');
  // Injecting system calls needs a `syscall` instruction in the program. Write one over the first vDSO function in
  // `vdsoPatches`. The jump to the virtual clock that is written there below removes the instruction again.
  const instruction = vdso + vdsoPatches[0]![0];
  memory.write(instruction, arch.syscallInstruction);
  thread.runWithSignalsBlocked(() => {
    const inject: InjectCall = (name, ...args) => thread.inject(instruction, syscallNumber(name), args);
    mapClock(thread, inject, world.clock.file);
    // The dynamic loader runs `cpuid` up to hundreds of times, so it is intercepted from the loader's first `open` on.
    process.awaitsCpuidTrap = auxiliary.get(AT_BASE) !== 0;
    if (!process.awaitsCpuidTrap) processor.trapIdentification(inject);
    processor.afterExec?.((...args) => inject(...args, 0));
    setUp?.(inject);
    if (process.emulatedUser !== undefined) setFileIds(inject, process.emulatedUser);
    if (!thread.isDriver && (wasDriver || setUp !== undefined)) dropCapabilities(inject, world);
  });
  for (const [offset, jump] of vdsoPatches) memory.write(vdso + offset, jump);
  memory.write(auxiliary.get(AT_RANDOM)!, process.randomBytes(16));
  if (!world.isolation.fixedAddresses && !thread.isDriver)
    thread.runWithSignalsBlocked(() => relocate(thread, world.clock, auxiliary));
  hideFeaturesOnStack(memory, thread.register(REGISTER.sp));
  if (sharesCode(thread, world)) thread.runWithSignalsBlocked(() => shareCode(thread, world.clock));
  trapInExecutable(thread);
  if (world.holds?.origins !== undefined && !thread.isDriver)
    addPreload(thread, world.folder, world.fileLog !== undefined);
}

/** Only the programs of nodes get enough breakpoints. A debugger needs the executable's own mapping. */
function sharesCode({ process: { group } }: Thread, { control, view, breakpoints, tool }: World): boolean {
  const isNode = control !== undefined && !group.isDriver && group.name !== CLIENTS;
  return isNode && breakpoints.hasProbes && tool === undefined && view === undefined;
}

export function mapClock(thread: Thread, inject: InjectCall, file: string): void {
  const path = thread.register(REGISTER.sp) - 512;
  thread.memory.write(path, Buffer.from(`${file}\0`));
  const fd = inject('openat', AT_FDCWD, path, constants.O_RDWR);
  const address = inject(
    'mmap',
    SHARED_ADDRESS,
    SHARED_SIZE,
    READ_WRITE_EXECUTE,
    MAP_SHARED_FIXED_NOREPLACE,
    fd,
  );
  inject('close', fd);
  if (address !== SHARED_ADDRESS) throw new UnsupportedError(`cannot map the virtual clock (${file})`);
}

/** An ordinary user has every capability in a user namespace. Programs keep none. */
function dropCapabilities(inject: InjectCall, { clock }: World): void {
  if (process.getuid!() === 0) return;
  const header = clock.placeInSharedPage(encodeInts(CAPABILITY_VERSION, 0, 0, 0, 0, 0, 0, 0));
  inject('capset', header, header + 8);
}

function joinGroup({ process }: Thread, { threads }: World): void {
  const environment = readFileSync(`/proc/${process.pid}/environ`, 'utf8').split('\0');
  const node = environment.find((entry) => entry.startsWith(`${NODE_VARIABLE}=`));
  if (node !== undefined) process.group = threads.group(node.slice(NODE_VARIABLE.length + 1));
  else if (process.group.isDriver) process.group = threads.group(CLIENTS);
}
