/**
 * What `protocol: labrpc` adds to Maelstrom's protocol, so that the RPC of MIT's labs behaves as in the course: the
 * clerks (the labs' clients) share one extra process, a caller learns that its call was lost, and servers report their
 * role.
 */
import type { Link } from '../../../nemesis/host.ts';
import type { Json, NodeId, ProgramStatus } from '../../../systems/contract.ts';
import type { DeliveryOutcome } from '../host.ts';
import type { Message } from './message.ts';

/** The process that runs all clerks. No fault targets it, but its messages are lost and delayed like a node's. */
export const CLERKS_PROCESS = 'clerks';
/** The destination of status messages. */
export const STATUS_DESTINATION = 'faultline';

/** The longest delays in ms before the course's RPC library reports a failed call. */
const MAX_FAILURE_DELAY_MS = { lost: 27, unreachable: 100 };

/** The course's network holds a request for at most 27 ms, and only replies for longer. */
export const longestDelay = ({ body }: Message): number =>
  body['in_reply_to'] === undefined ? 27 : Infinity;

interface PendingCall {
  readonly caller: string;
  readonly server: string;
  readonly id: Json;
}

export class LabRpc {
  /** The calls that a server has received and not yet answered. */
  readonly #pendingCalls = new Map<string, PendingCall>();
  readonly #statuses = new Map<NodeId, ProgramStatus>();
  readonly #random: () => number;
  readonly #notify: (message: Message, delay: number) => void;

  /** `notify` delivers a message after `delay` ms, whatever the state of the links. */
  constructor(random: () => number, notify: (message: Message, delay: number) => void) {
    this.#random = random;
    this.#notify = notify;
  }

  /** Call when a message is delivered or lost. */
  onFate(fate: DeliveryOutcome, { src, dest, body }: Message): void {
    const { msg_id: id, in_reply_to: repliedTo } = body;
    const isReply = repliedTo !== undefined;
    const call = isReply
      ? { caller: dest, server: src, id: repliedTo }
      : { caller: src, server: dest, id: id ?? null };
    if (/^c\d+$/.test(call.caller) || call.id === null) return;
    if (fate !== 'ok')
      this.#fail(call, fate === 'lost' ? MAX_FAILURE_DELAY_MS.lost : MAX_FAILURE_DELAY_MS.unreachable);
    else if (isReply) this.#pendingCalls.delete(pendingCallKey(call));
    else this.#pendingCalls.set(pendingCallKey(call), call);
  }

  onCut(links: readonly Link[]): void {
    this.#failAll(({ caller, server }) =>
      links.some(({ from, to }) => (from === caller && to === server) || (from === server && to === caller)),
    );
  }

  onExit(node: NodeId): void {
    this.#statuses.delete(node);
    this.#failAll(({ caller, server }) => server === node || caller === node);
  }

  onStatus(node: NodeId, { body: { role, term } }: Message): void {
    const leader = role === 'leader' ? node : null;
    this.#statuses.set(node, { role: String(role), leader, ...(typeof term === 'number' && { term }) });
  }

  status(node: NodeId): ProgramStatus | undefined {
    return this.#statuses.get(node);
  }

  #failAll(isAffected: (call: PendingCall) => boolean): void {
    for (const call of this.#pendingCalls.values())
      if (isAffected(call)) this.#fail(call, MAX_FAILURE_DELAY_MS.unreachable);
  }

  #fail(call: PendingCall, longestDelay: number): void {
    this.#pendingCalls.delete(pendingCallKey(call));
    const body = { type: 'error', in_reply_to: call.id };
    this.#notify({ src: call.server, dest: call.caller, body }, this.#random() * longestDelay);
  }
}

const pendingCallKey = ({ caller, id }: PendingCall): string => `${caller} ${JSON.stringify(id)}`;
