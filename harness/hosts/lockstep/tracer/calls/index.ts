/** The handlers of all system calls that stop a thread. */
import { isKnownSyscall, syscallNumber, splitWords } from '../../syscall-names.ts';
import { PASS_THROUGH } from '../world/thread.ts';
import { affinityCalls } from './affinity.ts';
import { aioCalls } from './aio.ts';
import { attributeCalls } from './attributes.ts';
import { descriptorCalls } from './descriptors.ts';
import { durabilityCalls } from './durability.ts';
import { futexCalls } from './futex.ts';
import { quietHandler, type Handler } from './handler.ts';
import { POLLING_CALLS } from './lists.ts';
import { lockCalls } from './locks.ts';
import { machineCalls } from './machine.ts';
import { directoryEntryCalls } from './names.ts';
import { openCalls } from './open.ts';
import { pollCalls } from './poll.ts';
import { priorityCalls } from './priorities.ts';
import { processCalls } from './processes.ts';
import { ptraceCalls } from './ptrace.ts';
import { queueCalls } from './queues.ts';
import { readCalls } from './read.ts';
import { receiveCalls } from './receive.ts';
import { missingCall, refusedCalls } from './refused.ts';
import { signalCalls } from './signals.ts';
import { socketCalls } from './sockets.ts';
import { spliceCalls } from './splice.ts';
import { timeCalls } from './time.ts';
import { timerCalls } from './timers.ts';
import { writeCalls } from './write.ts';

const HANDLER_TABLES = [
  affinityCalls,
  aioCalls,
  attributeCalls,
  descriptorCalls,
  durabilityCalls,
  futexCalls,
  lockCalls,
  machineCalls,
  directoryEntryCalls,
  openCalls,
  pollCalls,
  priorityCalls,
  processCalls,
  ptraceCalls,
  queueCalls,
  readCalls,
  receiveCalls,
  refusedCalls,
  signalCalls,
  socketCalls,
  spliceCalls,
  timeCalls,
  timerCalls,
  writeCalls,
  { [POLLING_CALLS]: quietHandler(() => PASS_THROUGH) },
];

const HANDLERS = new Map(
  HANDLER_TABLES.flatMap((family) => Object.entries(family)).flatMap(([names, handler]) =>
    splitWords(names).map((name) => [syscallNumber(name), handler] as const),
  ),
);

export function handlerOf(syscall: number): Handler | undefined {
  return HANDLERS.get(syscall) ?? (isKnownSyscall(syscall) ? undefined : missingCall);
}
