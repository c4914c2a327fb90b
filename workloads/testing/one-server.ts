/**
 * A test system whose first node keeps sets, counters, queues, locks and other objects in memory and serves all
 * clients. Its seeded bugs let tests verify that each workload detects the failures that it targets.
 */
import type {
  Answer,
  Client,
  ClientEnv,
  Completion,
  Env,
  Invocation,
  Json,
  Message,
  Node,
  NodeStatus,
  RequestId,
  System,
} from '../../systems/contract.ts';

const SEEDED_BUGS = {
  'answers-for-itself': 'clients ask any node, and each answers from what it was told itself',
  forgets: 'every tenth write that was acknowledged is gone a moment later',
  'half-transfers': 'what leaves one account reaches the other a moment later',
};

/** The delay in ms before a bug's deferred effect. */
const BUG_DELAY_MS = 5;

class Server implements Node {
  readonly #env: Env;
  readonly #bugs: readonly string[];
  readonly #values = new Map<string, string>();
  readonly #lists = new Map<string, Json[]>();
  readonly #totals = new Map<string, number>();
  readonly #locks = new Map<string, string>();
  readonly #delayedCalls = new Map<number, () => void>();
  #writes = 0;
  #tokens = 0;

  constructor(env: Env, bugs: readonly string[]) {
    this.#env = env;
    this.#bugs = bugs;
  }

  onStart(): void {}
  onMessage(): void {}
  onDisk(): void {}

  onTimer(timer: number): void {
    this.#delayedCalls.get(timer)?.();
    this.#delayedCalls.delete(timer);
  }

  onRequest(request: RequestId, body: Message): void {
    this.#env.reply(request, this.#perform(body as unknown as TypedInvocation) as unknown as Json);
  }

  status(): NodeStatus {
    const role = this.#env.id === 'n1' ? 'server' : 'idle';
    return { role, term: 1, leader: 'n1', logEnd: 0, commit: 0, applied: 0 };
  }

  #perform({ object, f, key = '', value }: TypedInvocation): Completion {
    const ok = (answer?: Json): Completion => ({
      type: 'ok',
      ...(answer !== undefined && { value: answer }),
    });
    switch (`${object} ${f}`) {
      case 'kv get':
        return ok(this.#values.get(key) ?? null);
      case 'kv put': {
        const before = this.#values.get(key);
        this.#values.set(key, String(value));
        this.#maybeLoseWrite(() => {
          if (before === undefined) this.#values.delete(key);
          else this.#values.set(key, before);
        });
        return ok();
      }
      case 'set read':
        return ok([...this.#listOf(key)]);
      case 'set add':
      case 'queue enqueue': {
        const list = this.#listOf(key);
        list.push(value!);
        this.#maybeLoseWrite(() => {
          if (list.includes(value!)) list.splice(list.indexOf(value!), 1);
        });
        return ok();
      }
      case 'queue dequeue':
        return ok(this.#listOf(key).shift() ?? null);
      case 'counter read':
        return ok(this.#totals.get(key) ?? 0);
      case 'counter add':
        this.#addToTotal(key, Number(value));
        this.#maybeLoseWrite(() => this.#addToTotal(key, -Number(value)));
        return ok();
      case 'bank read':
        return ok(Object.fromEntries(this.#totals));
      case 'bank transfer': {
        const { from, to, amount } = value as { from: string; to: string; amount: number };
        this.#addToTotal(from, -amount);
        if (this.#bugs.includes('half-transfers')) this.#runLater(() => this.#addToTotal(to, amount));
        else this.#addToTotal(to, amount);
        return ok();
      }
      case 'lock acquire':
        if (this.#locks.has(key)) return { type: 'fail', error: 'held' };
        this.#locks.set(key, String(value));
        this.#maybeLoseWrite(() => this.#locks.delete(key));
        return ok(++this.#tokens);
      case 'lock release':
        if (this.#locks.get(key) !== value) return { type: 'fail', error: 'not-held' };
        this.#locks.delete(key);
        return ok();
      case 'unique-ids generate':
        return ok(++this.#tokens);
      default:
        throw new Error(`no ${object} ${f}`);
    }
  }

  #listOf(key: string): Json[] {
    const list = this.#lists.getOrInsert(key, []);
    return list;
  }

  #addToTotal(key: string, delta: number): void {
    this.#totals.set(key, (this.#totals.get(key) ?? 0) + delta);
  }

  #maybeLoseWrite(undo: () => void): void {
    if (++this.#writes % 10 === 0 && this.#bugs.includes('forgets')) this.#runLater(undo);
  }

  #runLater(run: () => void): void {
    this.#delayedCalls.set(this.#env.setTimer(BUG_DELAY_MS), run);
  }
}

interface TypedInvocation extends Invocation {
  readonly object: string;
}

class OneServerClient implements Client {
  readonly #env: ClientEnv;
  readonly #object: string;
  readonly #anyNode: boolean;

  constructor(env: ClientEnv, object: string, anyNode: boolean) {
    this.#env = env;
    this.#object = object;
    this.#anyNode = anyNode;
  }

  invoke(invocation: Invocation, timeout: number, done: (completion: Completion) => void): void {
    const { nodes } = this.#env;
    const node = this.#anyNode ? nodes[Math.floor(this.#env.random('node') * nodes.length)]! : nodes[0]!;
    this.#env.request(node, { object: this.#object, ...invocation }, timeout, (answer) =>
      done(completionOf(answer)),
    );
  }

  close(): void {}
}

function completionOf(answer: Answer): Completion {
  if (answer.kind === 'reply') return answer.body as unknown as Completion;
  if (answer.kind === 'not-sent') return { type: 'fail', error: 'not-sent' };
  return { type: 'info', error: answer.why };
}

export const system: System = {
  name: 'one-server',
  about: 'one server that keeps objects of each kind in memory',
  roles: ['server', 'idle'],
  leaderRole: 'server',
  nodes: { default: 2, min: 1, max: 5 },
  operations: [
    'get',
    'put',
    'add',
    'read',
    'enqueue',
    'dequeue',
    'acquire',
    'release',
    'generate',
    'transfer',
  ],
  bugs: SEEDED_BUGS,
  options: {
    object: {
      about: 'whose words it understands',
      kind: 'choice',
      default: 'kv',
      values: ['kv', 'set', 'counter', 'queue', 'lock', 'unique-ids', 'bank'],
    },
  },
  createNode: (env, { bugs }) => new Server(env, bugs),
  createClient: (env, { bugs, options }) =>
    new OneServerClient(env, String(options['object']), bugs.includes('answers-for-itself')),
};
