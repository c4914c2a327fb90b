/** Finds the requests of a service that faults interrupted, and what it sent next. */
import { stopKindOf } from '../../../../checkers/run/fault-sentences.ts';
import { wasActive, type Fault } from '../../../../checkers/run/faults.ts';
import { isList } from '../../../../history/json.ts';
import type { LoggedRequest } from '../../../../nemesis/moments/requests.ts';
import { ANY_REQUEST, isReadOrLogin } from '../../../../nemesis/moments/sends.ts';

export interface Interruption {
  readonly request: LoggedRequest;
  readonly faults: readonly Fault[];
  /** When the fault hit it, in ns. */
  readonly time: number;
  /** The requests, this one or those just before it on its connection, whose bytes were sent again. */
  readonly repeats: readonly LoggedRequest[];
  /** Whether the peer may have acted on it. */
  readonly hasArrived: boolean;
  /** Whether it is a read or a login, going by its name. */
  readonly isHarmless: boolean;
  readonly fate: 'sender halted' | 'peer stopped' | 'lost' | 'reply lost' | 'late';
  /** The end of the connection that one of the faults stopped or paused. */
  readonly halted: string;
  /** The first requests that the node sent afterwards. */
  readonly next: readonly LoggedRequest[];
}

/** Shorter requests, such as `BEGIN`, hold no data, so equal bytes mean nothing. */
const MIN_DATA_BYTES = 21;
/** Bytes that are sent more often are a poll or a login. */
const MAX_COPIES = 3;
/** So many requests on a connection may belong to one transaction. */
const TRANSACTION_LENGTH = 6;
/** A node that has sent nothing for this many ns was idle when it was stopped. */
const MAX_GAP_NS = 200e6;
/** A reply that came within this many ns did not wait for a fault. */
const MIN_WAIT_NS = 10e6;
const MAX_NAMES = 3;

const hits = ({ targets }: Fault, node: string): boolean => isList(targets) && targets.includes(node);
const separates = ({ links }: Fault, node: string, peer: string): boolean =>
  links?.some((ends) => ends.includes(node) && ends.includes(peer)) ?? true;
const startOf = ({ started, from }: Fault): number => started?.time ?? from;

export function findInterruptions(
  requests: readonly LoggedRequest[],
  allFaults: readonly Fault[],
): readonly Interruption[] {
  const faults = allFaults.filter(wasActive);
  const halts = faults.filter((fault) => stopKindOf(fault) !== undefined || fault.name === 'pause');
  const log = new RequestIndex(requests);
  const found = new Map<LoggedRequest, Interruption>();
  const add = (
    request: LoggedRequest,
    time: number,
    fate: Interruption['fate'],
    causes: readonly Fault[],
  ): void => {
    const { node, peer, outcome } = request;
    const repeats = log.repeatsOf(request, time);
    // A read may be the last request of a transaction whose writes are then repeated.
    const isHarmless = [request, ...repeats].every(({ name }) => isReadOrLogin(name));
    if (!found.has(request))
      found.set(request, {
        request,
        faults: causes,
        time,
        repeats,
        hasArrived: outcome !== 'lost',
        isHarmless,
        fate,
        halted: hits(causes.at(-1)!, peer) ? peer : node,
        next: log.nextOf(request, time),
      });
  };
  for (const fault of halts)
    for (const node of isList(fault.targets) ? fault.targets : []) {
      const time = startOf(fault);
      const last = requests.findLast((request) => request.node === node && request.sent <= time);
      if (last !== undefined && time - last.sent <= MAX_GAP_NS) add(last, time, 'sender halted', [fault]);
    }
  for (const request of requests) {
    const { node, peer, sent, at, outcome, name } = request;
    const overlaps = ({ from, endTime = Infinity }: Fault): boolean => from <= at && endTime >= sent;
    if (outcome === 'arrived') {
      // A goodbye has no words, and gets no reply.
      const stop = halts.find((fault) => fault.name !== 'pause' && hits(fault, peer) && startOf(fault) >= at);
      if (stop !== undefined && name !== ANY_REQUEST) add(request, stop.from, 'peer stopped', [stop]);
      continue;
    }
    const halt = halts.find((fault) => overlaps(fault) && [node, peer].some((end) => hits(fault, end)));
    const cut = faults.find(
      (fault) => fault.name === 'partition' && overlaps(fault) && separates(fault, node, peer),
    );
    const causes = [cut, halt].filter((fault) => fault !== undefined);
    if (causes.length === 0) continue;
    if (outcome === 'lost') add(request, sent, 'lost', causes);
    else if (outcome === 'reply-lost') add(request, sent, 'reply lost', causes);
    else if (at - sent >= MIN_WAIT_NS && log.repeatsOf(request, sent).some((repeat) => repeat.sent < at))
      add(request, sent, 'late', causes);
  }
  return [...found.values()];
}

class RequestIndex {
  readonly #requests: readonly LoggedRequest[];
  readonly #byContent = new Map<number, LoggedRequest[]>();
  readonly #byConnection = new Map<number, LoggedRequest[]>();

  constructor(requests: readonly LoggedRequest[]) {
    this.#requests = requests;
    for (const request of requests) {
      if (!this.#byContent.get(request.content)?.push(request))
        this.#byContent.set(request.content, [request]);
      if (!this.#byConnection.get(request.connection)?.push(request))
        this.#byConnection.set(request.connection, [request]);
    }
  }

  repeatsOf(request: LoggedRequest, time: number): readonly LoggedRequest[] {
    const onConnection = this.#byConnection.get(request.connection)!;
    const end = onConnection.indexOf(request) + 1;
    return onConnection.slice(Math.max(0, end - TRANSACTION_LENGTH), end).flatMap((earlier) => {
      const copies = this.#byContent.get(earlier.content)!;
      const next = copies.find((copy) => copy.sent > time);
      if (next === undefined || earlier.size < MIN_DATA_BYTES) return [];
      if (
        earlier === request &&
        next.connection !== request.connection &&
        this.nextOf(request, time).includes(next)
      )
        return [next];
      // If an identical request was answered earlier, the service sends it routinely, so a repeat proves no retry.
      const isUnconfirmed = copies
        .slice(0, copies.indexOf(earlier))
        .every(({ outcome }) => outcome !== 'answered');
      // The first request on a connection is usually a login.
      const isLogin = earlier !== request && earlier === onConnection[0];
      return isUnconfirmed && copies.length <= MAX_COPIES && !isLogin ? [next] : [];
    });
  }

  nextOf({ node }: LoggedRequest, time: number): readonly LoggedRequest[] {
    const next: LoggedRequest[] = [];
    for (const request of this.#requests)
      if (request.sent > time && request.node === node && next.push(request) === MAX_NAMES) break;
    return next;
  }
}
