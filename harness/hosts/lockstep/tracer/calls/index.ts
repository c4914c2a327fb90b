/** The handlers of all system calls that stop a thread. */
import { syscallNumber, words } from '../../syscall-names.ts';
import { affinityCalls } from './affinity.ts';
import { closeCalls } from './close.ts';
import { durabilityCalls } from './durability.ts';
import { futexCalls } from './futex.ts';
import type { Handler } from './handler.ts';
import { lockCalls } from './locks.ts';
import { machineCalls } from './machine.ts';
import { nameCalls } from './names.ts';
import { openCalls } from './open.ts';
import { pollCalls } from './poll.ts';
import { processCalls } from './processes.ts';
import { readCalls } from './read.ts';
import { signalCalls } from './signals.ts';
import { socketCalls } from './sockets.ts';
import { timeCalls } from './time.ts';
import { timerCalls } from './timers.ts';
import { writeCalls } from './write.ts';

const FAMILIES = [
  affinityCalls,
  closeCalls,
  durabilityCalls,
  futexCalls,
  lockCalls,
  machineCalls,
  nameCalls,
  openCalls,
  pollCalls,
  processCalls,
  readCalls,
  signalCalls,
  socketCalls,
  timeCalls,
  timerCalls,
  writeCalls,
];

const HANDLERS = new Map(
  FAMILIES.flatMap((family) => Object.entries(family)).flatMap(([names, handler]) =>
    words(names).map((name) => [syscallNumber(name), handler] as const),
  ),
);

export function handlerOf(syscall: number): Handler | undefined {
  return HANDLERS.get(syscall);
}
