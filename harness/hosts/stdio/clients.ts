/** Connects clients to the network. Each client has its own name and matches responses by `in_reply_to`. */
import type { Branching } from '../../../nemesis/branching.ts';
import type { Answer, ClientEnv, Json, Message as Asked, NodeId } from '../../../systems/contract.ts';
import { uniformRandom } from '../../../platform/os/random.ts';
import { setTimer } from '../../../platform/os/timer.ts';
import type { MessageBody } from './message.ts';
import { INIT_CLIENT, type Network } from './network.ts';

/** The clock and timers of the clients, in ms. */
export interface ClientTime {
  now(): number;
  setTimer(ms: number, fire: () => void): () => void;
}

const REAL_TIME: ClientTime = { now: () => performance.now(), setTimer };

export class Clients {
  readonly #nodes: readonly NodeId[];
  readonly #network: Network;
  readonly #time: ClientTime;
  readonly #timeouts = new Set<() => void>();
  readonly #branching: Branching | undefined;
  #nameCounter = 0;

  constructor(nodes: readonly NodeId[], network: Network, time = REAL_TIME, branching?: Branching) {
    this.#branching = branching;
    this.#nodes = nodes;
    this.#network = network;
    this.#time = time;
  }

  /** Returns the environment of client `number`, counted from 0. Each client always talks to the same node. */
  env(seed: number, number: number): ClientEnv {
    const draw = uniformRandom(seed, this.#branching);
    const request = this.#connect(this.#time);
    return {
      nodes: this.#nodes,
      home: this.#nodes[number % this.#nodes.length]!,
      now: () => this.#time.now(),
      after: (ms, fire) => this.#time.setTimer(ms, fire),
      random: () => draw(),
      request,
    };
  }

  /** Returns the client that initializes nodes. It uses real time even in lockstep. */
  setupClient(): ClientEnv['request'] {
    return this.#connect(REAL_TIME, INIT_CLIENT);
  }

  /** Cancels pending timeouts, which would keep the process alive. */
  close(): void {
    for (const cancel of this.#timeouts) cancel();
    this.#timeouts.clear();
  }

  /** Returns the request function of a new client. */
  #connect(time: ClientTime, existingName?: string): ClientEnv['request'] {
    const waiting = new Map<Json | undefined, (answer: Answer) => void>();
    let name: string | undefined;
    let last = 0;
    const join = (): string => {
      const joined = existingName ?? `c${++this.#nameCounter}`;
      this.#network.attach(joined, ({ body }) => {
        // Ignore a response that arrives after its request timed out.
        waiting.get(body['in_reply_to'])?.({ kind: 'reply', body });
        return true;
      });
      return joined;
    };
    return (node, body: Asked, timeout, done) => {
      name ??= join();
      const id = ++last;
      const answer = (givenAnswer: Answer): void => {
        if (!waiting.delete(id)) return;
        cancel();
        this.#timeouts.delete(cancel);
        done(givenAnswer);
      };
      waiting.set(id, answer);
      const cancel = time.setTimer(timeout, () => answer({ kind: 'no-answer', why: 'timeout' }));
      this.#timeouts.add(cancel);
      this.#network.send({ src: name, dest: node, body: { ...(body as MessageBody), msg_id: id } });
    };
  }
}
