/** Registers, signals and threads as gdb expects them of Linux. */
import { constants } from 'node:os';
import { arch, type ThreadInfo } from '../../../../tracer/index.ts';

/** `debug` is refused on an architecture that lacks this. */
const target = (): NonNullable<typeof arch.gdb> => arch.gdb!;

export const targetDescription = (): string =>
  `<?xml version="1.0"?><target><architecture>${target().architecture}</architecture><osabi>GNU/Linux</osabi></target>`;

export const threadPointerOffset = (): number => target().threadPointer * 8;

/** Converts the answer to the query `registers` into the answer to `g`. */
export const encodeRegisters = (registers: Buffer): Buffer => target().encodeRegisters(registers);

/** gdb's own numbers. Up to SIGTERM, the others are those of Linux. */
const SIGNALS: Readonly<Record<string, number>> = {
  SIGBUS: 10,
  SIGSYS: 12,
  SIGUSR1: 30,
  SIGUSR2: 31,
  SIGXCPU: 24,
  SIGXFSZ: 25,
};
const UNKNOWN_SIGNAL = 143;

export function gdbSignal(signal: number | string): number {
  const [name = '', number = Infinity] =
    Object.entries(constants.signals).find((entry) => entry.includes(signal)) ?? [];
  return SIGNALS[name] ?? (number <= constants.signals.SIGTERM ? number : UNKNOWN_SIGNAL);
}

/** `idOf` returns a thread's id in the protocol. */
export function threadList(threads: readonly ThreadInfo[], idOf: (tid: number) => string): string {
  const hasProcesses = new Set(threads.map(({ pid }) => pid)).size > 1;
  const elements = threads.map(({ pid, tid, thread, name, call }) => {
    const description = `thread ${thread}${hasProcesses ? ` of process ${pid}` : ''}${call === undefined ? '' : `, waiting in ${call}`}`;
    return `<thread id="${idOf(tid)}" name="${name.replaceAll(/[^ -~]|["&<>]/g, '?')}">${description}</thread>`;
  });
  return `<?xml version="1.0"?><threads>${elements.join('')}</threads>`;
}
