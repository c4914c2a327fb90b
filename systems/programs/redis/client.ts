/** The adapter for Redis, Sentinel and Cluster. A command is sent again only after a MOVED or ASK redirection. */
import type { Invocation, NodeId, OptionValues } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { Connections } from '../kit/connections.ts';
import { isRead, shortLine, type Outcome } from '../kit/outcome.ts';
import { newClientName, parseStoreOperation } from '../kit/store.ts';
import type { Transcriber } from '../kit/transcript.ts';
import { isAtLeast } from '../kit/version.ts';
import { ErrorReply, RespConnection, type RespValue } from '../wire/resp.ts';
import type { Batch, CommandWords } from './batch.ts';
import { redisCommandFor, type RedisCommand } from './commands.ts';
import { outcomeOfError } from './errors.ts';
import { COMMAND_FORMS, formNames } from './forms.ts';
import { leaseCommand } from './leases.ts';
import { buildTransaction } from './transactions.ts';

export const REDIS_PORT = 6379;
const MAX_REDIRECTS = 4;
/** Connection timeout in ms. */
const CONNECT_TIMEOUT_MS = 1000;

/** Finds the master of a key. */
export interface Route {
  nodeFor(key: string): NodeId | Promise<NodeId>;
  /** Called if the node refused a command or lost its connection. `error` may name the right node. */
  forget(key: string, error: string): void;
  /** Returns the node that an ASK error names. It is importing the key's slot, and serves only the next request. */
  importingNode?(error: string): NodeId | undefined;
  beforeFinalRead?(): void;
}

interface Confirmation {
  readonly words: CommandWords;
  readonly copies?: number;
}

export interface RedisClientOptions {
  readonly options: OptionValues;
  /**
   * Returns the command that must confirm each write on `node`. A command with `copies` takes a timeout and must report
   * that number; any other command must return OK.
   */
  readonly confirmation?: ((node: NodeId) => Confirmation | undefined) | undefined;
}

export class RedisAdapter implements Adapter {
  readonly routing = 'own';
  readonly #env: ProgramEnv;
  readonly #route: Route;
  readonly #commandForms: readonly string[];
  readonly #setType: string;
  readonly #confirmation: RedisClientOptions['confirmation'];
  readonly #name = newClientName();
  readonly #connections: Connections<NodeId, RespConnection>;
  /** Nodes that have been asked. If one of them has no connection now, it may no longer be the master. */
  readonly #contactedNodes = new Set<NodeId>();

  constructor(env: ProgramEnv, route: Route, { options, confirmation }: RedisClientOptions) {
    this.#env = env;
    this.#route = route;
    const hasFunctions = env.nodes.every((node) => isAtLeast(env.versionOf?.(node), '7'));
    this.#commandForms = formNames(String(options['commands'] ?? 'plain')).map((form) =>
      form === 'function' && !hasFunctions ? 'script' : form,
    );
    this.#setType = String(options['sets'] ?? 'set');
    this.#confirmation = confirmation;
    this.#connections = new Connections({
      open: (node, onClose) => RespConnection.open(env.reach(node, REDIS_PORT), CONNECT_TIMEOUT_MS, onClose),
      close: (connection) => connection.close(),
    });
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const { key, batch, outcome } = this.#requestFor(invocation);
    if (invocation.final) this.#route.beforeFinalRead?.();
    const given = attempt.node;
    let importer: NodeId | undefined;
    for (let redirects = 0; ; redirects++) {
      attempt.node = importer ?? given ?? (await this.#nodeFor(key));
      const connection = await this.#connections.acquire(attempt.node, attempt);
      attempt.markSending();
      const reply = await send(batch, connection, importer !== undefined);
      if (!(reply instanceof ErrorReply))
        return this.#confirmWrite(invocation, outcome(reply), connection, attempt);
      const failure = outcomeOfError(reply.message);
      if (failure.kind !== 'refused' || given !== undefined) return failure;
      importer = this.#route.importingNode?.(reply.message);
      if (importer === undefined) this.#route.forget(key, reply.message);
      if ((importer === undefined && failure.error !== 'MOVED') || redirects === MAX_REDIRECTS)
        return failure;
      attempt.markRedirected();
    }
  }

  close(): void {
    this.#connections.close();
  }

  /** For a bug report: returns the commands that `invoke` sends when no request fails. */
  readonly transcribe: Transcriber = async (invocation, timeout) => {
    const { commands, nextBatch } = this.#requestFor(invocation).batch;
    if (nextBatch !== undefined) return undefined;

    const confirmation = this.#confirmationOf(invocation, invocation.node!, timeout);
    const followsRedirects = this.#route.importingNode !== undefined;
    return [
      {
        port: REDIS_PORT,
        commands: [...commands, ...(confirmation ? [confirmation.words] : [])],
        followsRedirects,
      },
    ];
  };

  #requestFor(invocation: Invocation): Omit<RedisCommand, 'words'> & { readonly batch: Batch } {
    const draw = (count: number): number => (count === 1 ? 0 : Math.floor(this.#env.random('form') * count));
    // A final read must not take one of the slow paths.
    const form = invocation.final ? 'plain' : this.#commandForms[draw(this.#commandForms.length)]!;
    if (invocation.f === 'txn')
      return buildTransaction(invocation, form.endsWith('script'), this.#env.prefix);
    const { key, words, outcome } =
      invocation.object === 'lease'
        ? leaseCommand(invocation)
        : redisCommandFor(parseStoreOperation(invocation, this.#name), this.#env.prefix, this.#setType);
    return { key, outcome, batch: COMMAND_FORMS[form]!(words, draw, this.#env.prefix) };
  }

  /** A write that is not confirmed has taken effect but may be lost, so its outcome is unknown. */
  async #confirmWrite(
    invocation: Invocation,
    outcome: Outcome,
    connection: RespConnection,
    { node, timeLeft }: Attempt,
  ): Promise<Outcome> {
    const confirmation =
      outcome.kind === 'ok' ? this.#confirmationOf(invocation, node!, timeLeft) : undefined;
    if (confirmation === undefined) return outcome;
    const { words, copies } = confirmation;
    const reply = await connection.request(words);
    const [count] = [reply].flat(1) as readonly unknown[];
    if (copies === undefined ? reply === 'OK' : typeof count === 'number' && count >= copies) return outcome;
    const problem = reply instanceof ErrorReply ? reply.message : `${String(count)} of ${copies} copies`;
    return { kind: 'error', error: shortLine(`${words[0]}: ${problem}`) };
  }

  #confirmationOf(invocation: Invocation, node: NodeId, timeLeft: number): Confirmation | undefined {
    const confirmation = isRead(invocation) ? undefined : this.#confirmation?.(node);
    if (confirmation?.copies === undefined) return confirmation;
    return { ...confirmation, words: [...confirmation.words, Math.max(1, Math.floor(0.9 * timeLeft))] };
  }

  async #nodeFor(key: string): Promise<NodeId> {
    let node = await this.#route.nodeFor(key);
    if (!this.#connections.has(node) && this.#contactedNodes.delete(node)) {
      // A master that is demoted closes its client connections.
      this.#route.forget(key, 'closed');
      node = await this.#route.nodeFor(key);
    }
    this.#contactedNodes.add(node);
    return node;
  }
}

/** With `isAsking`, sends ASKING before each command. One ASKING before MULTI covers the whole transaction. */
async function send(batch: Batch, connection: RespConnection, isAsking: boolean): Promise<RespValue> {
  const { commands } = batch;
  const ask = async (words: CommandWords, at: number): Promise<RespValue> => {
    const needsAsking = isAsking && (at === 0 || commands[0]![0] !== 'multi');
    const [, reply] = await Promise.all([
      needsAsking && connection.request(['asking']),
      connection.request(words),
    ]);
    return reply;
  };
  const replies = await Promise.all(commands.map(ask));
  const next = batch.nextBatch?.(replies);
  return next === undefined ? batch.extractReply(replies) : send(next, connection, isAsking);
}
