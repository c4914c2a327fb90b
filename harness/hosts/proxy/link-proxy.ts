/**
 * Host-side handle of the link proxy, a worker thread that carries all traffic between nodes and between
 * clients and nodes. Every change is acknowledged once it has taken effect.
 */
import { Worker } from 'node:worker_threads';
import type { Endpoint, LinkCounters } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import { builtModule } from '../../built.ts';
import type { SaidMessage } from '../host.ts';
import type { Address } from '../../../systems/program.ts';
import type { Entrance, ProxyCommand, ProxyMessage, ProxyOptions, ProxyRequest } from './proxy-protocol.ts';
import { messagesIn } from './kept-messages.ts';

type Answer = Exclude<ProxyMessage, { kind: 'ready' | 'stranger' | 'refused' }>;

interface Waiting {
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: Error) => void;
}

export class LinkProxy {
  readonly #worker: Worker;
  readonly #waiting = new Map<number, Waiting>();
  readonly #ready: Promise<void>;
  #entrances: readonly Entrance[] = [];
  #lastId = 0;
  #ended: Error | undefined;

  constructor(options: ProxyOptions, onStranger: (node: NodeId) => void = () => {}) {
    this.#worker = new Worker(builtModule(import.meta.url, 'proxy-worker'), {
      workerData: options,
      execArgv: [],
    });
    this.#ready = new Promise((resolve, reject) => {
      this.#worker.on('message', (message: ProxyMessage) => {
        if (message.kind === 'ready') {
          this.#entrances = message.entrances;
          resolve();
        } else if (message.kind === 'stranger') onStranger(message.node);
        else this.#settle(message);
      });
      this.#worker.on('error', (error) => {
        reject(error);
        // A run is meaningless without the proxy, so an error after startup is fatal.
        if (this.#entrances.length > 0) throw error;
      });
      this.#worker.on('exit', () => this.#end(new Error('the link proxy has ended')));
    });
    this.#ready.catch(() => undefined); // callers of `ready` still get the rejection
  }

  /** Resolves when the proxy accepts connections. */
  ready(): Promise<void> {
    return this.#ready;
  }

  /** Returns the addresses that `from` connects to in order to reach each other node. */
  entrances(from: Endpoint): { readonly [node: NodeId]: Address } {
    const own = this.#entrances.filter((entrance) => entrance.from === from);
    return Object.fromEntries(own.map(({ to, address }) => [to, address]));
  }

  async ask(command: ProxyCommand): Promise<readonly LinkCounters[]> {
    const answer = await this.#ask(command);
    return answer.kind === 'done' ? answer.counters : [];
  }

  /** Returns the most recent messages recorded since the previous call. */
  async messages(): Promise<Iterable<SaidMessage>> {
    const answer = await this.#ask({ kind: 'messages' });
    return answer.kind === 'messages' ? messagesIn(answer.kept) : [];
  }

  #ask(command: ProxyRequest['command']): Promise<Answer> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== undefined) {
        reject(this.#ended);
        return;
      }
      const id = ++this.#lastId;
      this.#waiting.set(id, { resolve, reject });
      this.#worker.postMessage({ id, command } satisfies ProxyRequest);
    });
  }

  async stop(): Promise<void> {
    this.#end(new Error('the host was stopped'));
    await this.#worker.terminate();
  }

  #settle(message: Exclude<ProxyMessage, { kind: 'ready' | 'stranger' }>): void {
    const waiting = this.#waiting.get(message.id);
    this.#waiting.delete(message.id);
    if (message.kind === 'refused') waiting?.reject(new Error(message.reason));
    else waiting?.resolve(message);
  }

  #end(error: Error): void {
    this.#ended ??= error;
    for (const { reject } of this.#waiting.values()) reject(this.#ended);
    this.#waiting.clear();
  }
}
