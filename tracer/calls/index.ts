/** The handlers of all system calls that stop a thread. */
import { isKnownSyscall, syscallNumber, splitWords } from '../client/syscall-names.ts';
import { PASS_THROUGH } from '../world/thread.ts';
import { affinityCalls } from './affinity.ts';
import { aioCalls } from './files/aio.ts';
import { attributeCalls } from './files/attributes.ts';
import { descriptorCalls } from './files/descriptors.ts';
import { durabilityCalls } from './files/durability.ts';
import { futexCalls } from './futex.ts';
import { quietHandler, type Handler } from './handler.ts';
import { NAMING_CALLS, POLLING_CALLS } from './lists.ts';
import { lockCalls } from './files/locks.ts';
import { machineCalls } from './machine.ts';
import { directoryEntryCalls } from './files/names.ts';
import { openCalls } from './files/open.ts';
import { pollCalls } from './poll.ts';
import { priorityCalls } from './priorities.ts';
import { processCalls } from './processes.ts';
import { ptraceCalls } from './ptrace.ts';
import { queueCalls } from './queues.ts';
import { readCalls } from './files/read.ts';
import { receiveCalls } from './network/receive.ts';
import { missingCall, refusedCalls } from './refused.ts';
import { signalCalls } from './signals.ts';
import { socketCalls } from './network/sockets.ts';
import { spliceCalls } from './files/splice.ts';
import { timeCalls } from './time.ts';
import { timerCalls } from './timers.ts';
import { optionCalls } from './network/options.ts';
import { addressTranslators } from './translation/addresses.ts';
import { ipcTranslators } from './translation/ipc.ts';
import { pathTranslators } from './translation/paths.ts';
import { processIdTranslators } from './translation/process-ids.ts';
import { withTranslation } from './translation/translation.ts';
import { userCalls, userTranslators } from './users.ts';
import { INTERCEPTORS, withView } from './view/index.ts';
import { writeCalls } from './files/write.ts';
import { LOGGERS, withFileLog } from './files/logged-calls.ts';

const HANDLER_TABLES = [
  { [NAMING_CALLS]: quietHandler(() => PASS_THROUGH) },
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
  optionCalls,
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
  userCalls,
  writeCalls,
  { [POLLING_CALLS]: quietHandler(() => PASS_THROUGH) },
];

const HANDLERS = new Map(
  HANDLER_TABLES.flatMap((family) => Object.entries(family)).flatMap(([names, handler]) =>
    splitWords(names).map((name) => [syscallNumber(name), handler] as const),
  ),
);

for (const table of [
  addressTranslators,
  ipcTranslators,
  pathTranslators,
  processIdTranslators,
  userTranslators,
])
  for (const [names, translate] of Object.entries(table))
    for (const syscall of splitWords(names).map(syscallNumber))
      HANDLERS.set(syscall, withTranslation(HANDLERS.get(syscall)!, translate));

for (const [syscall, interceptor] of INTERCEPTORS)
  HANDLERS.set(syscall, withView(HANDLERS.get(syscall)!, interceptor));

for (const [names, logger] of Object.entries(LOGGERS))
  for (const syscall of splitWords(names).map(syscallNumber))
    HANDLERS.set(syscall, withFileLog(HANDLERS.get(syscall)!, logger));

const HANDLERS_BY_NUMBER = Array.from({ length: Math.max(...HANDLERS.keys()) + 1 }, (_, number) =>
  HANDLERS.get(number),
);

export function handlerOf(syscall: number): Handler | undefined {
  return HANDLERS_BY_NUMBER[syscall] ?? (isKnownSyscall(syscall) ? undefined : missingCall);
}
