/**
 * Tells for which operation a node's code is running. Within a node, the asynchronous context links a step to its request. Between
 * nodes, a message belongs to the operation that its sender was serving at that instant. Where that is ambiguous, it belongs to none.
 */
import { createHook, executionAsyncResource } from 'node:async_hooks';
import type { Op } from '../../../../history/op.ts';
import { CLIENTS } from '../../../../nemesis/host.ts';
import type { Message } from '../../../../systems/contract.ts';
import type { FateListener } from '../../../hosts/javascript/sim/options.ts';
import type { SourceStack } from './stepper.ts';

/** What the nodes have done for one request of a client. */
export interface Work {
  readonly invocation: Op | undefined;
  /** The nodes that the request has reached, beginning with the one that received it. */
  readonly nodes: Set<string>;
  /** `number` counts the steps of all requests. */
  readonly steps: { readonly node: string; readonly stack: SourceStack; readonly number: number }[];
  readonly lost: {
    readonly src: string;
    readonly dest: string;
    readonly body: Message;
    readonly fate: Exclude<Parameters<FateListener>[0], 'ok'>;
  }[];
  isAnswered: boolean;
}

/** What has arrived at a node in one instant. Sockets are read in that order, but only after all of it has arrived. */
interface Arrivals {
  readonly time: number;
  readonly unread: (Work | undefined)[];
  lastRead?: Work | undefined;
}

export class WorkTracker {
  /** The work that has created each promise, timer or other resource. */
  readonly #creators = new WeakMap<object, Work>();
  /**
   * The work of each callback in progress. `AsyncLocalStorage` cannot serve, because the debugger reports a step in a context of its own.
   */
  readonly #callbacks: (Work | undefined)[] = [];
  readonly #hook = createHook({
    init: (_id, _type, _trigger, resource) =>
      void (this.#current && this.#creators.set(resource, this.#current)),
    before: () =>
      void this.#callbacks.push(this.#creators.get(executionAsyncResource()) ?? this.#callbacks.at(-1)),
    after: () => void this.#callbacks.pop(),
  }).enable();
  /** By node and time in ns. */
  readonly #served = new Map<string, Set<Work>>();
  /** By node. */
  readonly #arrivals = new Map<string, Arrivals>();
  #stepCount = 0;
  #turn: { readonly node: string; readonly time: number; work: Work | undefined } = {
    node: '',
    time: 0,
    work: undefined,
  };

  /** Returns the work that has caused the turn, if that is known. */
  beforeTurn(node: string, time: number): Work | undefined {
    const arrivals = this.#arrivalsAt(node, time);
    if (arrivals?.unread.length) arrivals.lastRead = arrivals.unread.shift();

    const served = [...(this.#served.get(`${node} ${time}`) ?? [])];
    // A library may continue in a further turn of the same instant.
    const work = arrivals !== undefined ? arrivals.lastRead : served.length === 1 ? served[0] : undefined;
    this.#turn = { node, time, work };
    return work;
  }

  onRequest(invocation: Op | undefined): Work {
    const work: Work = { invocation, nodes: new Set(), steps: [], lost: [], isAnswered: false };
    this.#turn.work = work;
    this.#note(work, this.#turn.node, this.#turn.time);
    return work;
  }

  /** The clients of a program run on a machine of their own, and send their requests through sockets. */
  onInvocation(invocation: Op): Work {
    const work: Work = { invocation, nodes: new Set(), steps: [], lost: [], isAnswered: false };
    this.#note(work, CLIENTS, invocation.time);
    return work;
  }

  onStep(stack: SourceStack): void {
    const { node, time } = this.#turn;
    const work = this.#current;
    if (work === undefined) return;

    work.steps.push({ node, stack, number: this.#stepCount++ });
    this.#note(work, node, time);
  }

  onFate(time: number, ...[fate, sent, src, dest, body]: Parameters<FateListener>): void {
    // A client may send a request in the instant in which it gets the previous reply.
    const served = [...(this.#served.get(`${src} ${Math.round(sent * 1e6)}`) ?? [])];
    const work = chooseWork(
      served.filter(({ isAnswered }) => src !== CLIENTS || !isAnswered),
      body,
    );
    if (fate !== 'ok') return void (dest !== CLIENTS && work?.lost.push({ src, dest, body, fate }));

    const arrivals = this.#arrivalsAt(dest, time) ?? { time, unread: [] };
    arrivals.unread.push(work);
    this.#arrivals.set(dest, arrivals);
    if (work !== undefined) this.#note(work, dest, time);
  }

  close(): void {
    this.#hook.disable();
  }

  /** A connection that is kept open has the context of its first request. */
  get #current(): Work | undefined {
    const inherited = this.#callbacks.at(-1);
    return inherited?.isAnswered === false ? inherited : this.#turn.work;
  }

  #arrivalsAt(node: string, time: number): Arrivals | undefined {
    const arrivals = this.#arrivals.get(node);
    return arrivals?.time === time ? arrivals : undefined;
  }

  #note(work: Work, node: string, time: number): void {
    const instant = `${node} ${time}`;
    if (node !== CLIENTS) work.nodes.add(node);
    this.#served.getOrInsertComputed(instant, () => new Set()).add(work);
  }
}

/** Of several operations, chooses the only one whose key and value the message has. */
function chooseWork(candidates: readonly Work[], body: Message): Work | undefined {
  if (candidates.length < 2) return candidates[0];

  const words = new Set(JSON.stringify(body).match(/[\w.-]+/g));
  const matching = candidates.filter(({ invocation }) =>
    (
      JSON.stringify([invocation?.key, invocation?.value].filter((part) => part != null)).match(
        /[\w.-]+/g,
      ) ?? ['']
    ).every((word) => words.has(word)),
  );
  return matching.length === 1 ? matching[0] : undefined;
}
