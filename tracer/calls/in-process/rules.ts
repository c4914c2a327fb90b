/** Decides which calls are in-process calls. The machine code may serve only calls that these rules accept. */
import { splitWords, syscallNumber } from '../../client/syscall-names.ts';
import { MAX_BUDGETED_DESCRIPTORS, type Descriptor } from '../../world/descriptors.ts';
import { socketTypeOf } from '../../world/network/sockets.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { isDirect } from '../files/direct.ts';
import { IN_PROCESS_CALLS } from '../lists.ts';
import { BUDGET, MAX_WRITE_BYTES, type Budget } from './page.ts';

export type CallKind = keyof typeof IN_PROCESS_CALLS;

const KINDS: (CallKind | undefined)[] = [];
for (const [kind, names] of Object.entries(IN_PROCESS_CALLS))
  for (const name of splitWords(names)) KINDS[syscallNumber(name)] = kind as CallKind;

const [RECVFROM, SENDTO, EPOLL_PWAIT] = ['recvfrom', 'sendto', 'epoll_pwait'].map(syscallNumber);
const FUTEX_WAKE_PRIVATE = 129;
const MSG_NOSIGNAL = 0x4000;
const LAST_STANDARD_DESCRIPTOR = 2;

/** Returns undefined if the arguments rule out that the thread's call is an in-process call. */
export function kindOfCall(thread: Thread): CallKind | undefined {
  const { syscall } = thread;
  const kind = KINDS[syscall];
  if (kind === undefined || kind === 'threadId' || kind === 'processId') return kind;
  if (kind === 'wake')
    return thread.intArg(1) === FUTEX_WAKE_PRIVATE && thread.intArg(0) % 4 === 0 ? kind : undefined;
  if (kind === 'poll')
    return thread.intArg(3) === 0 && (syscall !== EPOLL_PWAIT || thread.arg(4) === 0) ? kind : undefined;
  const isPlain =
    (syscall !== RECVFROM && syscall !== SENDTO) ||
    (thread.arg(4) === 0 && (thread.intArg(3) & ~MSG_NOSIGNAL) === 0);
  const fits = kind === 'read' || (thread.arg(2) >= 0 && thread.arg(2) <= MAX_WRITE_BYTES);
  return isPlain && fits && thread.intArg(0) >>> 0 < MAX_BUDGETED_DESCRIPTORS ? kind : undefined;
}

/** Returns the budget that the thread's call counts against, and remembers that of its descriptor. */
export function budgetOfCall(thread: Thread, kind: CallKind, world: World): Budget {
  if (kind === 'wake') return BUDGET.step;
  if (kind === 'poll') return BUDGET.poll;
  if (kind === 'threadId' || kind === 'processId') return BUDGET.quiet;
  const { budgets } = thread.process.descriptors;
  const index = thread.intArg(0) * 2 + (kind === 'write' ? 1 : 0);
  const descriptor = budgets[index] === BUDGET.none ? thread.descriptor(0) : undefined;
  if (descriptor === undefined || descriptor.substitute !== undefined) return budgets[index] as Budget;
  const budget = (budgets[index] = (kind === 'write' ? writeBudget : readBudget)(descriptor, thread, world));
  // Without a network namespace, the tracer must await the delivery before the thread can read the other end.
  // It must also see each write that may be late.
  if (
    kind === 'write' &&
    descriptor.kind === 'socket' &&
    ((world.control === undefined && !world.isolation.network) ||
      world.holds?.lateCalls?.delaysSends === true)
  )
    budgets[index] = BUDGET.none;
  // The handler must see the first read of a file, to set its access time and to translate a header.
  return descriptor.kind === 'file' ? BUDGET.none : budget;
}

function readBudget(source: Descriptor, _: Thread, { control }: World): Budget {
  const { kind } = source;
  if (kind === 'file') return isDirect(source) || source.isWritable ? BUDGET.none : BUDGET.quiet;
  if ((kind !== 'socket' && kind !== 'pipe' && kind !== 'other') || source.isBlocking) return BUDGET.none;
  // A command is usually a test, for which a switch before a read is worth its cost.
  return control === undefined ? BUDGET.step : BUDGET.read;
}

/** The driver must run directly after output or a reply, because a fault may be waiting for it. */
function writeBudget(target: Descriptor, thread: Thread, world: World): Budget {
  if (thread.isDriver) return target.kind === 'file' ? BUDGET.quiet : BUDGET.none;
  if (thread.intArg(0) <= LAST_STANDARD_DESCRIPTOR || world.externalInodes.has(target.inode))
    return BUDGET.none;
  const isUnobserved =
    target.kind === 'socket'
      ? isUnobservedConnection(target, thread, world)
      : target.kind === 'pipe' || target.isEventfd;
  return isUnobserved && !target.isBlocking ? BUDGET.step : BUDGET.none;
}

function isUnobservedConnection(socket: Descriptor, thread: Thread, { control, network }: World): boolean {
  const { isInternet, isStream } = socketTypeOf(socket);
  // A command has no links.
  if (control === undefined) return isInternet && isStream;
  return (
    network.requests === undefined &&
    network.leadsDirectlyToNode(socket) &&
    !network.moments.watchesWrites(thread)
  );
}
