/**
 * Chooses *late events*: a file call that a thread other than the first makes late, and TCP data that arrives late or in two
 * parts. They reorder the callbacks of an event loop, whose code has no sites.
 */
import { basename } from 'node:path';
import type { Random } from '../../../nemesis/random.ts';
import { isLateEvent, type Hold, type LateEvent } from '../../client/settings/holds.ts';
import { splitWords, syscallName, syscallNumber } from '../../client/syscall-names.ts';
import { shownName } from '../../kernel/file-names.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import { POLLOUT } from '../../kernel/libc.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { MAX_LATE_BYTES } from '../../world/network/late-sends.ts';
import type { Network } from '../../world/network/network.ts';
import {
  IPPROTO_TCP,
  isInternetSocket,
  readIntegerOption,
  socketTypeOf,
} from '../../world/network/sockets.ts';
import { drawDuration, interpolateLogarithmically, randomFraction, type HoldPolicy } from './hold-policy.ts';

/** The argument with the path. The others take a descriptor first. */
const PATH_ARGUMENTS = new Map(
  (
    [
      ['open stat lstat access rename link mkdir unlink rmdir truncate', 0],
      ['openat statx newfstatat faccessat faccessat2 renameat renameat2 linkat mkdirat unlinkat', 1],
      ['read readv write writev pwrite64 pwritev fsync fdatasync ftruncate', undefined],
    ] as const
  ).flatMap(([names, index]) => splitWords(names).map((name) => [syscallNumber(name), index] as const)),
);
/** Loading code would use up a run's events before the program has begun. */
const CODE_OR_SYSTEM_FILE =
  /^$|^\/(?:proc|sys|dev|etc|lib\w*|usr\/(?:lib|share))\/|\/node_modules\b|\.(?:[cm]?[jt]sx?|pyc?|class|jar|so)$| \(deleted\)$/;
export const TCP_INFO = 11;
const TCP_ESTABLISHED = 1;
const LAST_STANDARD_DESCRIPTOR = 2;
/** TCP's default segment size. No network splits a shorter message, and many tests rely on that. */
export const UNSPLIT_BYTES = 536;
/** For each kind of event, a seed delays one in this many at first. 0 stands for none. */
const ODDS = { command: [0, 0, 2, 4, 16], node: [0, 0, 0, 64] } as const;
/** Nodes send all the time, and the pause after each late event would leave little room for holds of threads. */
const NODE_SEND_ODDS = [0, 0, 0, 256];
/** In ms. */
const LONGEST_DELAYS = [2, 20, 20];
/** In a command, events become half as likely after this many, so that they reach the end of a long run. */
const EVENTS_PER_HALVING = 4;

/** A write that may be late must stop its thread. After this many, hardly any of a command's would still be chosen. */
const MAX_EXAMINED_SENDS = 16_384;

/** Returns undefined for an event that is on time. `key` is that of `keyOf`. */
type DurationOf = (at: LateEvent, key: string, pass: number) => number | undefined;

export class LateEvents {
  readonly #kinds: Set<Hold['at']>;
  #sendsLeft: number;
  readonly #durationOf: DurationOf;
  readonly #passes = new Map<string, number>();

  static drawn(random: Random, policy: HoldPolicy, isForNodes: boolean): LateEvents {
    const pick = (choices: readonly number[]): number => choices[random.int(choices.length)]!;
    const odds = new Map<Hold['at'], number>(
      (['file', 'send', 'split'] as const).map((at) => [
        at,
        pick(isForNodes ? (at === 'send' ? NODE_SEND_ODDS : ODDS.node) : ODDS.command),
      ]),
    );
    const longest = pick(LONGEST_DELAYS);
    const kinds = [...odds.keys()].filter((at) => odds.get(at) !== 0);
    return new LateEvents(kinds, isForNodes ? Infinity : MAX_EXAMINED_SENDS, (at) => {
      if (randomFraction(random) * odds.get(at)! >= 1) return undefined;
      if (!isForNodes) odds.set(at, odds.get(at)! * 2 ** (1 / EVENTS_PER_HALVING));
      // An event loop has no sites, so its threads can be slow only at their file calls.
      if (at === 'file' && policy.name === 'slow') return drawDuration(policy, random) / MILLISECOND;
      return (
        Math.round(interpolateLogarithmically(longest / 10, longest, randomFraction(random)) * MILLISECOND) /
        MILLISECOND
      );
    });
  }

  static listed(holds: readonly Hold[]): LateEvents {
    const durations = new Map(holds.map((hold) => [`${keyOf(hold)} ${hold.pass}`, hold.for]));
    return new LateEvents(holds.map(({ at }) => at).filter(isLateEvent), Infinity, (_at, key, pass) =>
      durations.get(`${key} ${pass}`),
    );
  }

  private constructor(kinds: readonly Hold['at'][], maxSends: number, durationOf: DurationOf) {
    this.#sendsLeft = maxSends;
    this.#kinds = new Set(kinds);
    this.#durationOf = durationOf;
  }

  includes(at: LateEvent): boolean {
    return this.#kinds.has(at);
  }

  /** Call for each write to a TCP connection. */
  countSend(): void {
    if (--this.#sendsLeft === 0) for (const at of ['send', 'split'] as const) this.#kinds.delete(at);
  }

  /** Counts an event. Returns its hold if it is to be late. */
  onEvent(at: LateEvent, name: string, node: string | undefined): Hold | undefined {
    if (!this.includes(at)) return undefined;
    const key = keyOf({ node, binary: name, at });
    const pass = (this.#passes.get(key) ?? 0) + 1;
    this.#passes.set(key, pass);
    const duration = this.#durationOf(at, key, pass);
    if (duration === undefined) return undefined;
    return { ...(node !== undefined && { node }), binary: name, at, from: 0, pass, for: duration };
  }
}

const keyOf = ({ node, binary, at }: Pick<Hold, 'node' | 'binary' | 'at'>): string =>
  `${node} ${at} ${binary}`;

/** Returns undefined unless the thread stands before a file call that takes a path. */
export function pathOfFileCall(thread: Thread): string | undefined {
  const index = PATH_ARGUMENTS.get(thread.syscall);
  return index === undefined ? undefined : thread.memory.readString(thread.arg(index));
}

/** Returns a name such as `openat state.tmp` if the thread stands before a file call that may be late. */
export function nameOfFileCall(thread: Thread): string | undefined {
  const { syscall } = thread;
  if (thread.number === 1 || thread.isRuntimeService || !PATH_ARGUMENTS.has(syscall)) return undefined;
  const path = pathOfFileCall(thread) ?? pathOfDescriptor(thread);
  return CODE_OR_SYSTEM_FILE.test(path) ? undefined : `${syscallName(syscall)} ${basename(path)}`;
}

/**
 * Returns a name such as `TCP descriptor 7` or `a connection to n2` if the data of a write may be late. Replies to the harness's
 * clients are never late, and neither is data that a fault affects or waits for.
 */
export function nameOfSend(
  network: Network,
  thread: Thread,
  socket: Descriptor,
  bytes: Buffer,
): string | undefined {
  if (!isInternetSocket(socket) || !socketTypeOf(socket).isStream || bytes.length > MAX_LATE_BYTES)
    return undefined;
  const link = network.links.linkOfConnection(socket);
  if (link === undefined)
    return network.lateSends.has(socket) ? undefined : `TCP descriptor ${thread.intArg(0)}`;
  const isFree = network.leadsDirectlyToNode(socket) && !network.moments.watchesWrites(thread);
  return isFree ? `a connection to ${link.to}` : undefined;
}

/** A write that the kernel would refuse must get its error. */
export const acceptsData = (socket: Descriptor): boolean =>
  (readIntegerOption(socket, [IPPROTO_TCP, TCP_INFO]) & 0xff) === TCP_ESTABLISHED && socket.isReady(POLLOUT);

function pathOfDescriptor(thread: Thread): string {
  const file = thread.intArg(0) > LAST_STANDARD_DESCRIPTOR ? thread.descriptor(0) : undefined;
  return file?.kind === 'file' ? shownName(file.path) : '';
}
