/** What order experiments need to know about Go's runtime: goroutines, `select` and timers. */
import { operands } from '../../arch/index.ts';
import { readFunctions, type Binary } from '../../binaries/binary.ts';
import type { Actor } from '../../client/order/protocol.ts';
import { readLong } from '../../kernel/memory.ts';
import { generalRegisters } from '../../kernel/registers.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import { runsGo } from '../../schedule/go-monitor.ts';
import type { Thread } from '../../world/thread.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';

/** The offset of the status in `runtime.g` depends on the release. The id is in the next word. */
const STATUS_OFFSETS = [144, 152];
const GOROUTINE_BYTES = 168;
const RUNNING = 2;
const IN_SYSCALL = 3;
const BEING_SCANNED = 0x1000;
/** The size of `runtime.scase`, which starts with its channel. */
const CASE_BYTES = 16;
const MAX_CASES = 32;

/** The functions that set a timer, each with the position of its duration among the arguments. */
const TIMER_FUNCTIONS = new Map([
  ['time.Sleep', 0],
  ['time.NewTimer', 0],
  ['time.NewTicker', 0],
  ['time.AfterFunc', 0],
  ['time.(*Timer).Reset', 1],
  ['time.(*Ticker).Reset', 1],
  ['internal/poll.runtime_pollSetDeadline', 1],
]);

interface GoFunctions {
  /** The address of `runtime.selectgo`. */
  readonly select: number | undefined;
  /** The address of `runtime.selectnbrecv`, whose channel is its second argument. */
  readonly tryReceive: number | undefined;
  /** The register with the duration, by the site at the entry of each function that sets a timer. */
  readonly timers: ReadonlyMap<number, number>;
}

const functionsByBinary = new WeakMap<Binary, GoFunctions>();
const goSpaces = new WeakMap<AddressSpace, boolean>();

export function isGoProcess(thread: Thread, space: AddressSpace): boolean {
  return goSpaces.getOrInsertComputed(space, () => runsGo(thread));
}

export function goFunctionsOf({ binary, source }: LoadedFile): GoFunctions {
  if (!functionsByBinary.has(binary)) {
    const functions = binary.isGo ? readFunctions(source) : [];
    const timers = functions.flatMap((func) => {
      const argument = TIMER_FUNCTIONS.get(func.name ?? '');
      const site = argument === undefined ? undefined : binary.findFunctionEntrySite(func);
      return site === undefined ? [] : [[site, operands.goArguments[argument!]!] as const];
    });
    const select = functions.find(({ name }) => name === 'runtime.selectgo')?.start;
    const tryReceive = functions.find(({ name }) => name === 'runtime.selectnbrecv')?.start;
    functionsByBinary.set(binary, { select, tryReceive, timers: new Map(timers) });
  }
  return functionsByBinary.get(binary)!;
}

/** Call with the thread at a call of `runtime.selectgo`. */
export function selectedChannels(thread: Thread): number[] {
  const [cases, , , sends, receives] = operands.goArguments.map((index) => thread.register(index));
  const bytes = thread.memory.read(cases!, Math.min(MAX_CASES, sends! + receives!) * CASE_BYTES);
  return Array.from({ length: Math.floor(bytes.length / CASE_BYTES) }, (_, index) =>
    readLong(bytes, index * CASE_BYTES),
  );
}

export function actorOf(thread: Thread, space: AddressSpace): Actor {
  const goroutine = isGoProcess(thread, space) ? goroutineOf(thread) : undefined;
  return { pid: thread.process.id, thread: thread.number, goroutine };
}

/** Returns undefined in the scheduler and in C code. */
export function goroutineOf({ tid, memory }: Thread): number | undefined {
  const registers = generalRegisters(tid);
  if (registers === undefined) return undefined;
  const sp = readLong(registers, REGISTER.sp * 8);
  const address = readLong(registers, operands.goroutine * 8);
  if (!Number.isSafeInteger(address)) return undefined;
  const g = memory.readStruct(address, GOROUTINE_BYTES);
  if (sp < readLong(g) || sp > readLong(g, 8)) return undefined;
  const status = STATUS_OFFSETS.find((at) =>
    [RUNNING, IN_SYSCALL].includes(g.readUInt32LE(at) & ~BEING_SCANNED),
  );
  return status && readLong(g, status + 8);
}
