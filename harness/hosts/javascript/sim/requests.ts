/**
 * Client requests over the simulated network. An outcome must never claim more than a client could know: `not-sent`
 * only if nothing was sent, and otherwise a reply or the indeterminate `no-answer`.
 */
import { CLIENTS } from '../../../../nemesis/host.ts';
import type { Answer, ClientEnv, Message, Node, NodeId, RequestId } from '../../../../systems/contract.ts';
import type { RandomDraw } from './draws.ts';
import type { SimEvent } from './event.ts';
import type { EventQueue } from './event-queue.ts';
import type { LinkState, Network } from './network.ts';
import type { Probe, SimNode } from './node.ts';
import { CLOSE_MESSAGE, serialise } from './serialise.ts';

interface NodeConnection {
  readonly node: SimNode;
  readonly requestLink: LinkState;
  readonly responseLink: LinkState;
  /** Event label for a refused connection. */
  readonly refusalLabel: string;
}

/** A pending request. Doubles as its own timeout event. */
interface PendingRequest extends SimEvent {
  readonly request: RequestId;
  readonly connection: NodeConnection;
  /** The node's generation when the request was sent. */
  readonly nodeGeneration: number;
  readonly client: string | undefined;
  readonly done: (answer: Answer) => void;
}

const completeAsNotSent = (done: PendingRequest['done']): void => done({ kind: 'not-sent' });

/** The array of pending requests is compacted once this many finished entries have accumulated at its start. */
const COMPACTION_THRESHOLD = 1024;

export class Requests {
  /** The process of each client in the history, by the client's name. */
  readonly processes = new Map<string, number>();
  readonly #queue: EventQueue;
  readonly #network: Network;
  readonly #probe: Probe | undefined;
  readonly #nodes: readonly NodeId[];
  readonly #connections: ReadonlyMap<NodeId, NodeConnection>;
  /** Pending requests, indexed by request id minus `#firstRequestId`. */
  #openRequests: (PendingRequest | undefined)[] = [];
  #firstRequestId: RequestId = 1;
  /** All requests before this index have finished. */
  #finishedCount = 0;
  #clientCount = 0;

  constructor(queue: EventQueue, network: Network, nodes: ReadonlyMap<NodeId, SimNode>, probe?: Probe) {
    this.#probe = probe;
    this.#queue = queue;
    this.#network = network;
    this.#nodes = [...nodes.keys()].sort();
    this.#connections = new Map(
      [...nodes].map(([id, node]) => [
        id,
        {
          node,
          requestLink: network.link(CLIENTS, id),
          responseLink: network.link(id, CLIENTS),
          refusalLabel: `${id} refuses`,
        },
      ]),
    );
  }

  clientEnv(draw: RandomDraw, process?: number): ClientEnv {
    const client = `c${++this.#clientCount}`;
    if (process !== undefined) this.processes.set(client, process);
    return {
      nodes: this.#nodes,
      now: () => this.#queue.now,
      after: (delay, fire) => {
        const event = this.#queue.scheduleAfter(Math.max(0, delay), 'client timer', fire);
        return () => this.#queue.cancel(event);
      },
      random: draw,
      request: (node, body, timeout, done) => this.request(node, body, timeout, done, client),
    };
  }

  request(id: NodeId, body: Message, timeout: number, done: (answer: Answer) => void, client?: string): void {
    const connection = this.#connectionTo(id);
    const isRefused =
      connection.requestLink.cutMode === 'reset' || connection.responseLink.cutMode === 'reset';
    if (isRefused || (connection.node.isDown && connection.requestLink.cutMode === undefined)) {
      // The node is down, so the connection is refused after 1 ms.
      this.#queue.scheduleAt(this.#queue.now + 1, connection.refusalLabel, completeAsNotSent, done);
      return;
    }
    const open = {
      label: 'request timeout',
      callback: this.#onTimeout as NonNullable<SimEvent['callback']>,
      firstArg: undefined as unknown,
      secondArg: undefined,
      time: NaN,
      next: undefined,
      previous: undefined,
      request: this.#firstRequestId + this.#openRequests.length,
      connection,
      nodeGeneration: connection.node.generation,
      client,
      done,
    };
    open.firstArg = open;
    this.#probe?.onSent(open.request, this.processes.get(client ?? ''));
    this.#openRequests.push(open);
    this.#queue.scheduleEvent(this.#queue.now + timeout, open);
    this.#network.send(connection.requestLink, serialise(body), true, this.#deliver, open, client);
  }

  reply(from: NodeId, request: RequestId, response: Message): void {
    this.#probe?.onReply(request, response);
    const connection = this.#connectionTo(from);
    const pendingRequest = this.#openRequests[request - this.#firstRequestId];
    const open = pendingRequest?.connection === connection ? pendingRequest : undefined;
    this.#network.send(
      connection.responseLink,
      serialise(response),
      false,
      this.#onAnswer,
      open,
      open?.client,
    );
  }

  /** Closes a node's connections. Waiting clients are notified over the return link, subject to its cuts. */
  disconnect(id: NodeId): void {
    const connection = this.#connectionTo(id);
    for (const open of this.#openRequestsOn(connection))
      this.#network.send(connection.responseLink, CLOSE_MESSAGE, true, this.#onConnectionClosed, open);
  }

  /** Resets the connections between the clients and a node, as a middlebox would. */
  reset(id: NodeId): void {
    for (const open of this.#openRequestsOn(this.#connectionTo(id))) {
      this.#queue.scheduleAfter(1, `${id} reset`, () => this.#onConnectionClosed(null, open));
    }
  }

  #openRequestsOn(connection: NodeConnection): readonly PendingRequest[] {
    return this.#openRequests.filter((open) => open?.connection === connection) as PendingRequest[];
  }

  // These callbacks are shared by all requests, to avoid allocating closures for each.
  readonly #deliver = (message: Message, { request, connection, nodeGeneration }: PendingRequest): void => {
    if (connection.node.generation === nodeGeneration)
      connection.node.runOnNode(this.#handle, request, message);
  };

  readonly #handle = (node: Node, request: RequestId, message: Message): void => {
    this.#probe?.onRequest(request);
    node.onRequest(request, message);
  };

  readonly #onTimeout = (openRequest: PendingRequest): void =>
    this.#completeRequest(openRequest, { kind: 'no-answer', why: 'timeout' });
  readonly #onConnectionClosed = (_: Message, openRequest: PendingRequest): void =>
    this.#completeRequest(openRequest, { kind: 'no-answer', why: 'closed' });
  readonly #onAnswer = (body: Message, openRequest: PendingRequest | undefined): void => {
    if (openRequest !== undefined) this.#completeRequest(openRequest, { kind: 'reply', body });
  };

  #completeRequest(openRequest: PendingRequest, answer: Answer): void {
    const place = openRequest.request - this.#firstRequestId;
    if (this.#openRequests[place] !== openRequest) return;
    this.#openRequests[place] = undefined;
    this.#queue.cancel(openRequest);
    while (
      this.#finishedCount < this.#openRequests.length &&
      this.#openRequests[this.#finishedCount] === undefined
    )
      this.#finishedCount++;
    if (this.#finishedCount > COMPACTION_THRESHOLD) {
      this.#openRequests = this.#openRequests.slice(this.#finishedCount);
      this.#firstRequestId += this.#finishedCount;
      this.#finishedCount = 0;
    }
    openRequest.done(answer);
  }

  #connectionTo(id: NodeId): NodeConnection {
    const connection = this.#connections.get(id);
    if (connection === undefined) throw new Error(`no node is named ${JSON.stringify(id)}`);
    return connection;
  }
}
