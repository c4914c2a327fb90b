/** Tests the built `process` host with a small test system, using real processes, files and sockets. */
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { CLIENTS } from '../../../../nemesis/host.ts';
import type { Link } from '../../../../nemesis/host.ts';
import type { Answer, ClientEnv, Message } from '../../../../systems/contract.ts';
import type { Host, HostEvent, HostOptions } from '../../host.ts';
import { listeningSocketsOf, pidsWithArgument } from '../../../../platform/os/testing/proc.ts';
import { FrameWriter, MAX_FRAME_BYTES, type Payload } from '../../tcp-proxy/frames.ts';
import { startProcessHost } from './index.ts';
import * as wire from '../../tcp-proxy/wire.ts';

const COUNTER_SYSTEM_PATH = fileURLToPath(
  new URL('../../../../dist/harness/hosts/javascript/process/fixtures/counter-system.js', import.meta.url),
);

/** The timeout in ms of requests that must be answered. */
const REQUEST_TIMEOUT_MS = 120_000;

let directory: string;
let host: Host;
let clients: ClientEnv;
let events: HostEvent[];

async function startHost(overrides: Partial<HostOptions> = {}): Promise<void> {
  host = await startProcessHost({
    system: COUNTER_SYSTEM_PATH,
    bugs: [],
    options: {},
    nodes: ['n1', 'n2', 'n3'],
    directory,
    seed: 7,
    onEvent: (event) => events.push(event),
    ...overrides,
  });
  clients = host.clientEnv(1);
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'faultline-host-'));
  events = [];
});
afterEach(async () => {
  await host.stop();
  rmSync(directory, { recursive: true });
});

const sendRequest = (node: string, body: Message, timeout = REQUEST_TIMEOUT_MS) =>
  new Promise<Answer>((resolve) => clients.request(node, body, timeout, resolve));
const createReply = (body: Message): Answer => ({ kind: 'reply', body });
const readNodeLog = (node: string) =>
  readFileSync(join(directory, node, 'node.log'), 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line): { event: string; data?: { [key: string]: Message } } => JSON.parse(line));
/** Returns the PID of a node, whose arguments contain its directory. */
const pidOf = (node: string): number =>
  pidsWithArgument(`"directory":${JSON.stringify(join(directory, node))}`)[0] ?? NaN;

describe('a healthy system', () => {
  test(
    'a healthy node answers clients, sends messages, runs timers and generates random numbers',
    { tags: ['deep'] },
    async () => {
      await startHost();
      expect(clients.nodes).toEqual(['n1', 'n2', 'n3']);
      expect(
        await sendRequest('n1', ['echo', { text: 'ü\u0000\u001b[31m', list: [1.5, null, true] }]),
      ).toEqual(createReply({ text: 'ü\u0000\u001b[31m', list: [1.5, null, true] }));
      expect(await sendRequest('n1', ['relay', 'n2', 'there and back'])).toEqual(
        createReply('there and back'),
      );
      expect(await sendRequest('n3', ['increment'])).toEqual(createReply(1));
      const waited = await sendRequest('n1', ['timer', 20.5]);
      expect(waited.kind === 'reply' && Number(waited.body)).toBeGreaterThanOrEqual(20.5);
      const bytes = Uint8Array.from({ length: 300_000 }, (_, at) => (at * at) >> 3);
      expect(await sendRequest('n1', { to: 'n2', bytes })).toEqual(
        createReply({ by: 'n2', bytes: bytes.slice().reverse() }),
      );
      expect(await host.status('n3', REQUEST_TIMEOUT_MS)).toMatchObject({ role: 'counter', logEnd: 1 });
      expect(host.nodes.map((node) => host.state(node))).toEqual(['up', 'up', 'up']);
    },
  );

  test('concurrent requests to a node each get their own response', { tags: ['deep'] }, async () => {
    await startHost();
    const bodies = Array.from({ length: 3000 }, (_, i) => `${i}-${'x'.repeat(i % 50)}`);
    const answers = await Promise.all(
      bodies.map((body, i) => sendRequest(`n${1 + (i % 3)}`, ['echo', body])),
    );
    expect(answers).toEqual(bodies.map(createReply));
  });

  test('a large message is delivered, and one beyond the limit is not sent', { tags: ['deep'] }, async () => {
    await startHost();
    const large = 'x'.repeat(5_000_000);
    expect(await sendRequest('n1', ['relay', 'n2', large])).toEqual(createReply(large));
    expect(await sendRequest('n1', ['echo', 'x'.repeat(MAX_FRAME_BYTES)])).toEqual({ kind: 'not-sent' });
  });

  test(
    "a node's random numbers depend on the seed, the node and how often it has restarted",
    { tags: ['deep'] },
    async () => {
      await startHost();
      const draws = await Promise.all(['n1', 'n2'].map((node) => sendRequest(node, ['random'])));
      await host.crash('n1');
      await host.restart('n1');
      draws.push(await sendRequest('n1', ['random']));
      expect(new Set(draws.map((draw) => JSON.stringify(draw))).size).toBe(3);
      await host.stop();
      await startHost();
      expect(await sendRequest('n1', ['random'])).toEqual(draws[0]);
      expect(host.clientEnv(5).random('x')).toBe(host.clientEnv(5).random('y'));
    },
  );

  test("a client's callback never runs before its request has returned", async () => {
    await startHost();
    let returned = false;
    const answer = new Promise<boolean>((resolve) => {
      clients.request('n1', 'x'.repeat(MAX_FRAME_BYTES + 1), 1000, () => resolve(returned));
    });
    returned = true;
    expect(await answer).toBe(true);
  });

  test("control characters in a node's log are escaped", { tags: ['deep'] }, async () => {
    await startHost();
    await sendRequest('n1', ['log', 'a\u001b[2J\u009b31m\n\u007f\u2028b']);
    const text = readFileSync(join(directory, 'n1', 'node.log'), 'utf8');
    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u2028]/);
    expect(readNodeLog('n1').at(-1)?.data).toEqual({ text: 'a\u001b[2J\u009b31m\n\u007f\u2028b' });
  });
});

describe('crash and restart', () => {
  test("a node's synced counter increments survive a crash, and unsynced ones are lost", async () => {
    await startHost();
    for (let i = 1; i <= 5; i++) expect(await sendRequest('n1', ['increment'])).toEqual(createReply(i));
    expect(await sendRequest('n1', ['increment-unsynced'])).toEqual(createReply(6));
    // Sync another file, which gives the unsynced write time to reach the disk if the host wrongly wrote it.
    expect(await sendRequest('n1', ['replicate', 'x'])).toEqual(createReply(1));
    await host.crash('n1');
    expect(host.state('n1')).toBe('down');
    // Poll, because the first request may be sent on the old connection before its close is noticed, and then has an
    // unknown outcome.
    await expect.poll(() => sendRequest('n1', ['counts'])).toEqual({ kind: 'not-sent' });
    expect(await host.status('n1')).toBeUndefined();
    await host.restart('n1');
    expect(host.state('n1')).toBe('up');
    expect(await sendRequest('n1', ['counts'])).toEqual(createReply({ now: 5, recovered: 5 }));
    expect(await sendRequest('n1', ['increment'])).toEqual(createReply(6));
    expect(events).toEqual([]); // no node exited on its own
  });

  test('a restarted node finds the incomplete record that its crash left', { tags: ['deep'] }, async () => {
    await startHost();
    await sendRequest('n1', ['increment']);
    await sendRequest('n1', ['increment']);
    await host.crash('n1');
    truncateSync(join(directory, 'n1', 'data', 'counter.log'), 'increment;incr'.length);
    await host.restart('n1');
    expect(await sendRequest('n1', ['counts'])).toEqual(createReply({ now: 1, recovered: 1 }));
    expect(readNodeLog('n1').at(-1)).toMatchObject({ event: 'recovered', data: { bytes: 14 } });
  });

  test('requests in flight when a node dies get no response', { tags: ['deep'] }, async () => {
    await startHost();
    expect(await sendRequest('n1', ['echo', 1])).toEqual(createReply(1));
    const pending = sendRequest('n1', ['never answered']);
    await sendRequest('n1', ['echo', 2]);
    await host.crash('n1');
    expect(await pending).toEqual({ kind: 'no-answer', why: 'closed' });
  });

  test('the other nodes reconnect to a restarted node', { tags: ['deep'] }, async () => {
    await startHost();
    expect(await sendRequest('n2', ['relay', 'n1', 1])).toEqual(createReply(1));
    await host.crash('n1');
    await sendRequest('n2', ['tell', 'n1', 'lost']);
    await host.restart('n1');
    await expect.poll(() => sendRequest('n2', ['relay', 'n1', 2], 200)).toEqual(createReply(2));
  });

  test(
    'all nodes can crash at once, and invalid state transitions are rejected',
    { tags: ['deep'] },
    async () => {
      await startHost();
      await expect(host.restart('n1')).rejects.toThrow('n1 is up');
      await Promise.all(host.nodes.map((node) => host.crash(node)));
      await host.crash('n1'); // crashing a node that is down does nothing
      await expect(host.pause('n1')).rejects.toThrow('n1 is down');
      await expect(host.resume('n1')).rejects.toThrow('n1 is down');
      await Promise.all(host.nodes.map((node) => host.restart(node)));
      expect(await sendRequest('n1', ['relay', 'n3', 'again'])).toEqual(createReply('again'));
      await expect(host.crash('n9')).rejects.toThrow('no node is named "n9"');
    },
  );

  test(
    'a crash in the middle of increments never loses an acknowledged one',
    { tags: ['deep'] },
    async () => {
      await startHost({ nodes: ['n1'] });
      let acknowledged = 0;
      for (let round = 0; round < 5; round++) {
        const running = Array.from({ length: 20 }, async () => {
          for (;;) {
            const answer = await sendRequest('n1', ['increment']);
            if (answer.kind !== 'reply') return;
            acknowledged = Math.max(acknowledged, Number(answer.body));
          }
        });
        const goal = acknowledged + 100;
        await expect.poll(() => acknowledged, { interval: 1 }).toBeGreaterThan(goal);
        await host.crash('n1');
        await Promise.all(running);
        await host.restart('n1');
        const counts = await sendRequest('n1', ['counts']);
        expect(counts).toMatchObject({ kind: 'reply' });
        const { recovered } = (counts.kind === 'reply' ? counts.body : {}) as { recovered: number };
        expect(recovered).toBeGreaterThanOrEqual(acknowledged);
        acknowledged = recovered;
      }
    },
  );
});

describe('pause and resume', { tags: ['deep'] }, () => {
  test('a paused node answers no request until it resumes, and then answers all of them', async () => {
    await startHost();
    await sendRequest('n1', ['echo', 1]);
    await host.pause('n1');
    expect(host.state('n1')).toBe('paused');
    expect(await host.status('n1')).toBeUndefined();
    const lateRequest = sendRequest('n1', ['echo', 'late']);
    expect(await sendRequest('n1', ['echo', 2], 50)).toEqual({ kind: 'no-answer', why: 'timeout' });
    expect(await sendRequest('n2', ['echo', 3])).toEqual(createReply(3));
    await host.resume('n1');
    expect(host.state('n1')).toBe('up');
    expect(await lateRequest).toEqual(createReply('late'));
    expect(await host.status('n1', REQUEST_TIMEOUT_MS)).toMatchObject({ role: 'counter' });
  });

  test('a request that could not be sent to a paused node is reported as not sent', async () => {
    await startHost();
    await host.pause('n1');
    expect(await sendRequest('n1', ['echo', 1], 50)).toEqual({ kind: 'not-sent' });
    await host.resume('n1');
    expect(await sendRequest('n1', ['echo', 2])).toEqual(createReply(2));
  });

  test('pausing is idempotent, and a paused node can be crashed and restarted', async () => {
    await startHost();
    await host.pause('n1');
    await host.pause('n1');
    await host.crash('n1');
    expect(host.state('n1')).toBe('down');
    await host.restart('n1');
    await host.resume('n1');
    expect(await sendRequest('n1', ['echo', 1])).toEqual(createReply(1));
  });

  test.runIf(process.platform === 'linux')(
    'a node that another process stopped is reported as paused',
    async () => {
      await startHost();
      process.kill(pidOf('n1'), 'SIGSTOP');
      await expect.poll(() => host.state('n1')).toBe('paused');
      expect(await host.status('n1', 50)).toBeUndefined();
      await host.resume('n1');
      expect(await host.status('n1', REQUEST_TIMEOUT_MS)).toMatchObject({ role: 'counter' });
    },
  );
});

describe('links', { tags: ['deep'] }, () => {
  const link: Link = { from: 'n1', to: 'n2' };

  test('a stalled link delivers nothing until it is healed', async () => {
    await startHost();
    await sendRequest('n1', ['relay', 'n2', 1]);
    await host.cut([link], 'stall');
    const before = await host.counters([link]);
    const lateRequest = sendRequest('n1', ['relay', 'n2', 'late']);
    expect(
      await sendRequest('n2', ['relay', 'n1', 'answers, but the answer goes n1 → n2'], 100),
    ).toMatchObject({
      kind: 'no-answer',
    });
    expect(await sendRequest('n1', ['relay', 'n3', 'elsewhere'])).toEqual(createReply('elsewhere'));
    const during = await host.counters([link]);
    expect(during[0]!.delivered).toBe(before[0]!.delivered);
    expect(during[0]!.offered).toBeGreaterThan(before[0]!.offered);
    await host.heal([link]);
    expect(await lateRequest).toEqual(createReply('late'));
  });

  test('clients that are cut off from a node get no outcome until the heal', async () => {
    await startHost();
    await sendRequest('n1', ['echo', 1]);
    await host.cut([{ from: CLIENTS, to: 'n1' }], 'stall');
    expect(await sendRequest('n1', ['increment'], 50)).toEqual({ kind: 'no-answer', why: 'timeout' });
    await host.heal([{ from: CLIENTS, to: 'n1' }]);
    // The timed-out increment took effect after the heal, ahead of this one on the same connection.
    expect(await sendRequest('n1', ['increment'])).toEqual(createReply(2));
  });

  test('if only responses are cut off, a request takes effect although its client gets no answer', async () => {
    await startHost();
    await sendRequest('n1', ['echo', 1]);
    const replyLink = { from: 'n1', to: CLIENTS };
    await host.cut([replyLink], 'discard');
    expect(await sendRequest('n1', ['increment'], 100)).toEqual({ kind: 'no-answer', why: 'timeout' });
    await host.heal([replyLink]);
    expect(await sendRequest('n1', ['increment'])).toEqual(createReply(2));
  });

  test('a link that is cut by a reset closes its connection, rejects sends, and recovers after the heal', async () => {
    await startHost();
    await sendRequest('n1', ['echo', 1]);
    const pending = sendRequest('n1', ['never answered']);
    await sendRequest('n1', ['echo', 2]);
    await host.cut([{ from: CLIENTS, to: 'n1' }], 'reset');
    expect(await pending).toEqual({ kind: 'no-answer', why: 'closed' });
    expect(await sendRequest('n1', ['echo', 3])).toEqual({ kind: 'not-sent' });
    await host.heal([{ from: CLIENTS, to: 'n1' }]);
    expect(await sendRequest('n1', ['echo', 4])).toEqual(createReply(4));
  });

  test('a delay fault slows messages until it is healed', async () => {
    await startHost();
    await sendRequest('n1', ['relay', 'n2', 1]);
    await host.shape([link, { from: 'n2', to: 'n1' }], { delay: 40, jitter: 0 });
    const slow = performance.now();
    await sendRequest('n1', ['relay', 'n2', 2]);
    expect(performance.now() - slow).toBeGreaterThanOrEqual(80);
    await host.shape([link, { from: 'n2', to: 'n1' }], null);
    const relayed = async (): Promise<number> => {
      const from = performance.now();
      await sendRequest('n1', ['relay', 'n2', 3]);
      return performance.now() - from;
    };
    // Poll for a fast round trip: on a busy machine some are slow even without a delay.
    await expect.poll(relayed).toBeLessThan(80);
  });

  test(
    'a stalled link buffers a bounded amount; beyond it the node drops messages and logs that',
    { tags: ['deep'] },
    async () => {
      await startHost();
      await sendRequest('n1', ['relay', 'n2', 1]);
      await host.cut([link], 'stall');
      const size = 4_000_000;
      for (let i = 0; i < 16; i++) await sendRequest('n1', ['tell', 'n2', 'x'.repeat(size)]);
      expect(readNodeLog('n1').at(-1)?.event).toBe('peer-queue-full');
      await host.heal([link]);
      // Messages stay in order, so once this request is answered, all held messages have arrived.
      await expect.poll(() => sendRequest('n1', ['relay', 'n2', 2], 500)).toEqual(createReply(2));
      expect(await sendRequest('n1', ['relay', 'n2', 3])).toEqual(createReply(3)); // the queue is empty again
      const dropped = Number(
        readNodeLog('n1').find(({ event }) => event === 'peer-messages-dropped')?.data?.['count'],
      );
      const received = await sendRequest('n2', ['received']);
      const sizes =
        received.kind === 'reply' && Array.isArray(received.body) ? received.body.map(Number) : [];
      expect(dropped).toBeGreaterThan(0);
      expect(sizes.length).toBeGreaterThan(0);
      expect(new Set(sizes)).toEqual(new Set([size]));
      // Relay requests that arrived too early are counted as dropped too, so the sum may be higher.
      expect(sizes.length + dropped).toBeGreaterThanOrEqual(16);
    },
  );

  test('a link that is cut in discard mode loses messages, and the peer receives later ones', async () => {
    await startHost();
    await sendRequest('n1', ['relay', 'n2', 1]);
    await host.cut([link], 'discard');
    const before = (await host.counters([link]))[0]!;
    await sendRequest('n1', ['tell', 'n2', 'lost']);
    await expect.poll(async () => (await host.counters([link]))[0]!.offered).toBeGreaterThan(before.offered);
    await host.heal([link]);
    await sendRequest('n1', ['tell', 'n2', 'kept']);
    await expect.poll(() => sendRequest('n2', ['received'])).toEqual(createReply(['kept']));
  });
});

describe('nodes that exit unexpectedly', { tags: ['deep'] }, () => {
  test('a node that halts reports its reason, and sends none of the messages that the same handler queued', async () => {
    await startHost();
    expect(await sendRequest('n1', ['halt'])).toEqual({ kind: 'no-answer', why: 'closed' });
    await expect.poll(() => events).toEqual([{ node: 'n1', state: 'halted', reason: 'asked to halt' }]);
    expect(host.state('n1')).toBe('halted');
    expect(readNodeLog('n1').at(-1)).toMatchObject({ event: 'halted', data: { reason: 'asked to halt' } });
    await host.crash('n1');
    await host.restart('n1');
    expect(await sendRequest('n1', ['echo', 'back'])).toEqual(createReply('back'));
  });

  test('a node that throws is reported as exited, with the stack in its log', async () => {
    await startHost();
    expect(await sendRequest('n1', ['throw'])).toEqual({ kind: 'no-answer', why: 'closed' });
    await expect.poll(() => events).toMatchObject([{ node: 'n1', state: 'exited' }]);
    expect(events[0]?.reason).toMatch(/^Error: asked to throw\n {4}at CounterNode/);
    expect(readNodeLog('n1').at(-1)).toMatchObject({ event: 'failed', data: { reason: events[0]?.reason } });
    expect(await sendRequest('n2', ['echo', 'unharmed'])).toEqual(createReply('unharmed'));
  });

  test('a node whose data folder is deleted halts with ENOENT at its next write', async () => {
    await startHost();
    await host.crash('n1');
    rmSync(join(directory, 'n1', 'data'), { recursive: true });
    await host.restart('n1');
    rmSync(join(directory, 'n1', 'data'), { recursive: true });
    expect(await sendRequest('n1', ['increment'])).toEqual({ kind: 'no-answer', why: 'closed' });
    await expect.poll(() => events).toMatchObject([{ node: 'n1', state: 'halted' }]);
    expect(events[0]?.reason).toMatch(/^disk: ENOENT/);
  });

  test.runIf(process.platform === 'linux')(
    'a node that another process killed is reported as exited',
    async () => {
      await startHost();
      process.kill(pidOf('n1'), 'SIGKILL');
      await expect
        .poll(() => events)
        .toEqual([
          { node: 'n1', state: 'exited', reason: 'it was killed by SIGKILL', ending: { signal: 'SIGKILL' } },
        ]);
      expect(host.state('n1')).toBe('exited');
    },
  );
});

describe('marks', { tags: ['deep'] }, () => {
  test('waiting for a coverage mark returns the next node that reaches it', async () => {
    await startHost();
    const signal = new AbortController().signal;
    await sendRequest('n1', ['mark', 'elected']);
    const next = host.reached('elected', signal);
    const secondWait = host.reached('elected', signal);
    const other = new AbortController();
    const unreachedWait = host.reached('something else', other.signal);
    await host.status('n2', REQUEST_TIMEOUT_MS); // the node now watches the mark, so the next request cannot race with the watch
    await sendRequest('n2', ['mark', 'elected']);
    expect(await next).toBe('n2');
    expect(await secondWait).toBe('n2');
    other.abort();
    expect(await unreachedWait).toBeUndefined();
    expect(await host.reached('elected', other.signal)).toBeUndefined();
  });

  test('a wait for a coverage mark resolves if a node that was down restarts and reaches the mark', async () => {
    await startHost();
    await host.crash('n1');
    const next = host.reached('elected', new AbortController().signal);
    await host.restart('n1');
    await sendRequest('n1', ['mark', 'elected']);
    expect(await next).toBe('n1');
  });

  test('no coverage mark is reported after the host stops', async () => {
    await startHost();
    const next = host.reached('elected', new AbortController().signal);
    await host.stop();
    expect(await next).toBeUndefined();
  });
});

describe.runIf(process.platform === 'linux')("invalid data at a node's port", { tags: ['deep'] }, () => {
  const frames = (...payloads: readonly Payload[]) => {
    const writer = new FrameWriter();
    for (const payload of payloads) writer.push(payload);
    return Buffer.concat(writer.takePieces());
  };

  /** Returns the run's secret from the node's environment, and asserts that the command line does not contain it. */
  const secretOf = (pid: number): string => {
    expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8')).not.toContain('SECRET');
    return /FAULTLINE_RUN_SECRET=([^\0]+)/.exec(readFileSync(`/proc/${pid}/environ`, 'utf8'))![1]!;
  };

  const garbage = (secret: string): readonly [string, Buffer][] => [
    ['a hello without the secret', frames(JSON.stringify(['hello', CLIENTS]))],
    [
      'a client with another secret',
      frames(wire.helloFrame(CLIENTS, `${secret}x`), wire.requestFrame(1, ['halt'])),
    ],
    ['a web browser', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
    ['an oversize frame', Buffer.from([0x7f, 0xff, 0xff, 0xff])],
    ['not JSON', frames('}{')],
    ['an unknown type', frames('["shutdown"]')],
    ['a request before the hello', frames(wire.requestFrame(1, ['halt']))],
    ['a hello from an unknown node', frames(wire.helloFrame('n9', secret))],
    ['a hello of the node itself', frames(wire.helloFrame('n1', secret))],
    ['a request of a peer', frames(wire.helloFrame('n2', secret), wire.requestFrame(1, ['halt']))],
    ['a message of a client', frames(wire.helloFrame(CLIENTS, secret), wire.messageFrame('x'))],
    ['two hellos', frames(wire.helloFrame(CLIENTS, secret), wire.helloFrame(CLIENTS, secret))],
    ['a deep nesting', frames(`["request",1,${'['.repeat(100_000)}]`)],
  ];

  test("invalid data at a node's port closes only that connection", async () => {
    await startHost({ nodes: ['n1', 'n2'] });
    await sendRequest('n1', ['echo', 1]);
    const pending = sendRequest('n1', ['timer', 300]);
    const address = listeningSocketsOf(pidOf('n1'))[0]!;
    expect(address.host).not.toBe('127.0.0.1'); // each node has its own loopback address
    const refused = () => readNodeLog('n1').filter(({ event }) => event === 'connection-refused').length;
    for (const [index, [name, bytes]] of garbage(secretOf(pidOf('n1'))).entries()) {
      const socket = connect(address);
      socket.on('error', () => undefined);
      socket.resume();
      socket.write(bytes);
      await new Promise((resolve) => socket.once('close', resolve));
      await expect.poll(refused, { message: name }).toBe(index + 1);
      expect(await sendRequest('n1', ['relay', 'n2', name]), name).toEqual(createReply(name));
    }
    expect((await pending).kind).toBe('reply'); // the existing connection is unaffected
    expect(events).toEqual([]);
  });

  test("a connection to a node without the run's secret token is closed and counted", async () => {
    const strangers: string[] = [];
    await startHost({ nodes: ['n1', 'n2'], onForeignConnection: (node) => strangers.push(node) });
    const socket = connect(listeningSocketsOf(pidOf('n1'))[0]!);
    socket.on('error', () => undefined);
    socket.resume();
    socket.write(frames(wire.helloFrame(CLIENTS, 'guessed'), wire.requestFrame(1, ['halt'])));
    await new Promise((resolve) => socket.once('close', resolve));
    await expect.poll(() => strangers).toEqual(['n1']);
    expect(await sendRequest('n1', ['relay', 'n2', 'still there'])).toEqual(createReply('still there'));
    expect(events).toEqual([]);
  });

  test('a connection that sends half a frame and stalls does not affect the node', async () => {
    await startHost({ nodes: ['n1', 'n2'] });
    const socket = connect(listeningSocketsOf(pidOf('n1'))[0]!);
    socket.on('error', () => undefined);
    socket.end(Buffer.from([0, 0, 1, 0, 91]));
    socket.resume();
    await new Promise((resolve) => socket.once('close', resolve));
    expect(await sendRequest('n1', ['echo', 1])).toEqual(createReply(1));
  });
});

describe('start and stop', () => {
  test(
    'a host that fails to start reports the reason and leaves nothing running',
    { tags: ['deep'] },
    async () => {
      await startHost({ nodes: ['n1'] }); // start a host, so that the cleanup after the test has one to stop
      await host.stop();
      await expect(startHost({ system: 'no-such-system' })).rejects.toThrow(
        'no system named "no-such-system"',
      );
      await expect(startHost({ system: join(directory, 'missing.js') })).rejects.toThrow('missing.js');
      const broken = join(directory, 'broken.mjs');
      writeFileSync(broken, 'export const nothing = 1;');
      await expect(startHost({ system: broken })).rejects.toThrow('does not export `system`');
      writeFileSync(
        broken,
        'export const system = { options: {}, createNode() { throw new Error("no node") } };',
      );
      await expect(startHost({ system: broken })).rejects.toThrow('no node');
      expect(process.listeners('exit').filter((listener) => listener.name === '#onExit')).toEqual([]);
      expect([1, 2, 3].map((n) => pidOf(`n${n}`))).toEqual([NaN, NaN, NaN]);
    },
  );

  test('stopping the host ends paused nodes and pending requests, and is idempotent', async () => {
    await startHost();
    await sendRequest('n1', ['echo', 1]);
    const pids = host.nodes.map(pidOf);
    expect(pids.every((pid) => pid > 1)).toBe(true);
    await host.pause('n1');
    const pending = sendRequest('n1', ['echo', 2]);
    await sendRequest('n2', ['echo', 3]); // the request to n1 has now been sent
    await Promise.allSettled([host.crash('n2'), host.restart('n3'), host.stop(), host.stop()]);
    expect(await pending).toEqual({ kind: 'no-answer', why: 'closed' });
    for (const pid of pids) expect(() => process.kill(pid, 0)).toThrow('ESRCH');
    expect(await sendRequest('n1', ['echo', 3])).toEqual({ kind: 'not-sent' });
    await expect(host.restart('n1')).rejects.toThrow('stopped');
    expect(events).toEqual([]);
  });
});
