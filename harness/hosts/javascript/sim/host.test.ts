/** Tests the effects of faults on simulated nodes, as the nodes and clients see them. */
import { expect, test } from 'vitest';
import { CLIENTS } from '../../../../nemesis/host.ts';
import type {
  Answer,
  DiskCompletion,
  Env,
  Json,
  Node,
  RequestId,
  System,
} from '../../../../systems/contract.ts';
import type { HostEvent } from '../../host.ts';
import { SimHost } from './index.ts';
import { HEALTHY_SETTINGS } from './settings.ts';

/** A node that records its events. It echoes requests, has a timer every 10 ms, and appends and syncs on `save`. */
class RecordingNode implements Node {
  readonly events: string[] = [];
  readonly #env: Env;

  constructor(env: Env) {
    this.#env = env;
  }

  onStart(): void {
    const storedLog = this.#env.disk.read('log');
    this.events.push(`start ${storedLog === undefined ? '' : new TextDecoder().decode(storedLog)}`.trim());
    this.#env.setTimer(10);
  }

  onMessage(from: string, message: Json): void {
    this.events.push(`${from}: ${JSON.stringify(message)}`);
  }

  onTimer(): void {
    this.events.push(`tick ${this.#env.now().toFixed(0)}`);
    this.#env.setTimer(10);
  }

  onRequest(request: RequestId, body: Json): void {
    this.events.push(`asked ${JSON.stringify(body)}`);
    if (body === 'save') {
      this.#env.disk.append('log', new TextEncoder().encode('saved'));
      this.#env.disk.sync('log');
    }
    if (body === 'mark') this.#env.reached('marked');
    if (body === 'halt') this.#env.halt('asked to');
    if (body === 'throw') throw new Error('its own fault');
    if (body === 'tell') for (const peer of this.#env.peers) this.#env.send(peer, { hello: this.#env.id });
    if (body !== 'no answer') this.#env.reply(request, { echo: body });
  }

  onDisk({ error }: DiskCompletion): void {
    this.events.push(error === undefined ? 'synced' : `failed ${error}`);
  }

  status() {
    return { role: 'witness', term: 1, leader: null, logEnd: 0, commit: 0, applied: 0 };
  }
}

function setUpHost(nodes = ['n1', 'n2']) {
  const witnesses = new Map<string, RecordingNode[]>();
  const events: HostEvent[] = [];
  const system = {
    createNode: (env: Env) => {
      const witness = new RecordingNode(env);
      witnesses.set(env.id, [...(witnesses.get(env.id) ?? []), witness]);
      return witness;
    },
  } as unknown as System;
  const host = new SimHost({
    system,
    config: { bugs: [], options: {} },
    nodes,
    settings: { ...HEALTHY_SETTINGS, latency: { min: 1, max: 1 }, fsync: { min: 20, max: 20 } },
    seeds: { network: 1, disks: 2, nodes: 3 },
    onEvent: (event) => events.push(event),
  });
  host.start();
  const env = host.clientEnv(1);
  const ask = (body: Json, timeout = 50, node = 'n1'): Answer[] => {
    const answers: Answer[] = [];
    env.request(node, body, timeout, (answer) => answers.push(answer));
    return answers;
  };
  const run = (ms: number): void => host.queue.run(ms);
  /** Returns the events that the node has recorded since its last start. */
  const seen = (node = 'n1'): readonly string[] => witnesses.get(node)!.at(-1)!.events;
  return { host, events, ask, run, seen };
}

const clientLinksOf = (node: string) => [
  { from: CLIENTS, to: node },
  { from: node, to: CLIENTS },
];

test('a simulated node answers requests, receives messages and runs timers', () => {
  const { ask, run, seen } = setUpHost();
  const answers = ask('tell');
  expect(answers).toEqual([]); // the callback never runs before `request` has returned
  run(25);
  expect(answers).toEqual([{ kind: 'reply', body: { echo: 'tell' } }]);
  expect(seen('n2')).toContain('n1: {"hello":"n1"}');
  expect(seen()).toEqual(expect.arrayContaining(['tick 10', 'tick 20']));
});

test('a paused node does nothing, and resumes where it stopped', async () => {
  const { host, ask, run, seen } = setUpHost();
  ask('save');
  run(4);
  await host.pause('n1');
  const before = seen().length;
  const answers = ask('later', 500);
  run(100);
  expect(seen()).toHaveLength(before);
  expect(host.state('n1')).toBe('paused');
  expect(await host.status('n1')).toBeUndefined();
  await host.resume('n1');
  expect(seen().slice(before)).toEqual(expect.arrayContaining(['synced', 'asked "later"', 'tick 104']));
  run(10);
  expect(answers).toEqual([{ kind: 'reply', body: { echo: 'later' } }]);
});

test('pending disk writes become durable while a node is paused', async () => {
  const { host, ask, run, seen } = setUpHost();
  ask('save');
  run(3.5);
  await host.pause('n1');
  run(100);
  await host.crash('n1');
  await host.restart('n1');
  expect(seen()[0]).toBe('start saved');
});

test("a crash loses a node's state, timers and pending operations, but keeps its disk", async () => {
  const { host, ask, run, seen } = setUpHost();
  ask('save');
  run(30);
  const cut = ask('no answer', 1000);
  run(5);
  await host.crash('n1');
  expect(host.state('n1')).toBe('down');
  run(5);
  expect(cut).toEqual([{ kind: 'no-answer', why: 'closed' }]);
  const refused = ask('x');
  run(5);
  expect(refused).toEqual([{ kind: 'not-sent' }]);
  await host.restart('n1');
  run(9);
  expect(seen()).toEqual(['start saved']);
});

test('a request in transit to a crashing node never reaches its next incarnation', async () => {
  const { host, ask, run, seen } = setUpHost();
  const answers = ask('x', 50);
  await host.crash('n1');
  await host.restart('n1');
  run(100);
  expect(seen().some((line) => line.startsWith('asked'))).toBe(false);
  expect(answers).toEqual([{ kind: 'no-answer', why: 'closed' }]);
});

test('a request to a node that is cut off times out, and may still arrive after the heal', async () => {
  const { host, ask, run, seen } = setUpHost();
  await host.cut(clientLinksOf('n1'), 'stall');
  const answers = ask('late', 50);
  run(100);
  expect(answers).toEqual([{ kind: 'no-answer', why: 'timeout' }]);
  await host.heal(clientLinksOf('n1'));
  run(10);
  expect(seen()).toContain('asked "late"');
  expect(answers).toHaveLength(1);
});

test('in simulation, a reset connection gives a request an unknown outcome, and a refused one does not', async () => {
  const { host, ask, run } = setUpHost();
  const before = ask('x', 500);
  await host.cut(clientLinksOf('n1'), 'reset');
  const after = ask('y', 500);
  run(10);
  expect(before).toEqual([{ kind: 'no-answer', why: 'closed' }]);
  expect(after).toEqual([{ kind: 'not-sent' }]);
});

test('a node that halts or throws is reported, and answers no request', async () => {
  const { host, events, ask, run } = setUpHost();
  const halted = ask('halt', 50, 'n1');
  const thrown = ask('throw', 50, 'n2');
  run(100);
  expect(events).toEqual(
    expect.arrayContaining([
      { node: 'n1', state: 'halted', reason: 'asked to' },
      { node: 'n2', state: 'exited', reason: 'Error: its own fault' },
    ]),
  );
  expect([halted, thrown].flat()).toEqual([
    { kind: 'no-answer', why: 'closed' },
    { kind: 'no-answer', why: 'closed' },
  ]);
  expect(await host.status('n1')).toBeUndefined();
});

test('a disk failure reaches the node before any other event, including a simultaneous pause', async () => {
  const { host, ask, run, seen } = setUpHost();
  await host.trouble('n1', { kind: 'fail' });
  ask('save');
  run(0.999);
  host.queue.scheduleAt(1, 'a pause at that very moment', () => void host.pause('n1'));
  run(1);
  expect(host.state('n1')).toBe('paused');
  expect(seen()).toEqual(['start', 'asked "save"', 'failed EIO: i/o error']);
  await host.trouble('n1', null);
  await host.resume('n1');
  ask('save');
  run(30);
  expect(seen()).toContain('synced');
});

test("a simulated clock fault affects the node's clock (`env.now`) and nothing else", async () => {
  const { host, run, seen } = setUpHost();
  await host.skew('n1', { offset: 1000, rate: 2 });
  run(20);
  expect(seen()).toEqual(['start', 'tick 1020', 'tick 1040']);
  expect(await host.clockError('n1')).toBe(1020);
  await host.skew('n1', null);
  run(10);
  expect(seen().at(-1)).toBe('tick 30');
  expect(await host.clockError('n1')).toBe(0);
});

test('waiting for a coverage mark returns the first node that reaches it, and can be aborted', async () => {
  const { host, ask, run } = setUpHost();
  const neverAborted = new AbortController().signal;
  const waiting = host.reached('marked', neverAborted);
  ask('mark');
  ask('mark');
  run(10);
  expect(await waiting).toBe('n1');
  expect(host.marks).toEqual({ marked: 2 });
  const stopped = new AbortController();
  const inVain = host.reached('marked', stopped.signal);
  stopped.abort();
  expect(await inVain).toBeUndefined();
});
