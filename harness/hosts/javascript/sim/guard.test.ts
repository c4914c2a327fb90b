/** Tests what simulated nodes may use, what is refused, and that other code is unaffected. */
import { AsyncLocalStorage } from 'node:async_hooks';
import childProcess from 'node:child_process';
import nodeCrypto from 'node:crypto';
import dns from 'node:dns';
import fs from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import timerPromises from 'node:timers/promises';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { describe, expect, test, vi } from 'vitest';
import type { Env } from '../../../../systems/contract.ts';
import { replaceGlobals } from './globals/index.ts';
import { simulate } from './testing/simulate.ts';

replaceGlobals();
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const swallowing = (code: () => unknown) => () => {
  try {
    void code();
  } catch {
    // A refusal must not depend on the node letting the error through.
  }
};

describe.each([false, true])('clocks and randomness, asynchronous: %s', (asynchronous) => {
  const keptAtImport = crypto.getRandomValues.bind(crypto);
  const valueOf = async (code: () => unknown, seed: number) => {
    let value = '';
    await simulate(() => void (value = String(code())), undefined, { asynchronous, seed });
    return value;
  };

  test.each<[string, () => unknown]>([
    ['Math.random', () => Math.random()],
    ['crypto.randomUUID', () => crypto.randomUUID()],
    ['a kept getRandomValues', () => keptAtImport(new Uint32Array(3))],
    ['randomUUID of node:crypto', () => nodeCrypto.randomUUID()],
    ['getRandomValues of node:crypto', () => nodeCrypto.getRandomValues(new Uint8Array(9))],
    ['randomBytes', () => nodeCrypto.randomBytes(9).toString('hex')],
    ['randomInt', () => nodeCrypto.randomInt(2 ** 40)],
    ['randomFillSync', () => nodeCrypto.randomFillSync(new Uint16Array(8), 2, 4)],
  ])('%s depends only on the seed', async (_, code) => {
    const first = await valueOf(code, 1);
    expect(await valueOf(code, 2)).not.toBe(first);
    expect(await valueOf(code, 1)).toBe(first);
  });

  test('random values have their usual form', async () => {
    expect(await valueOf(() => crypto.randomUUID(), 1)).toMatch(/^\w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12}$/);
    expect(await valueOf(() => nodeCrypto.randomFillSync(new Uint16Array(4), 1, 2), 1)).toMatch(
      /^0,[1-9]\d*,[1-9]\d*,0$/,
    );
    expect(await valueOf(() => nodeCrypto.randomInt(7, 8), 1)).toBe('7');
  });

  test('the clocks start at a fixed time', async () => {
    const read = () => [
      new Date().toISOString(),
      Date.now(),
      performance.now(),
      process.hrtime(),
      process.hrtime.bigint(),
    ];
    expect(await valueOf(read, 1)).toBe('2030-01-01T00:00:00.000Z,1893456000000,0,0,0,0');
    expect(await valueOf(() => [new Date(5).getTime(), new Date().constructor === Date], 1)).toBe('5,true');
  });
});

describe('a synchronous node', () => {
  const run = (code: (env: Env) => unknown) => simulate(code, undefined, { asynchronous: false });

  test.each<[string, () => unknown]>([
    ['queueMicrotask', () => queueMicrotask(() => {})],
    ['process.nextTick', () => process.nextTick(() => {})],
  ])('is told how to opt in if it uses %s', async (_, code) => {
    await expect(run(swallowing(code))).rejects.toThrow('`asynchronous: true`');
  });

  test('cannot have an `async` handler', async () => {
    await expect(
      simulate(
        { createNode: () => ({ onStart() {}, onMessage: async () => {} }) } as never,
        async ({ host }) => host.getNode('n1').runOnNode((node) => node.onMessage('n1', {})),
        { asynchronous: false },
      ),
    ).rejects.toThrow('`asynchronous: true`');
  });

  test('may use timers, which run in virtual time', async () => {
    const { logs, host } = await run((env) => void setTimeout(() => env.log(String(env.now())), 300));

    expect([logs, [...host.escapes]]).toEqual([['n1 300 {}'], []]);
  });

  test('may call an `async` function, which continues as the node before the next event, with a caveat', async () => {
    const { logs, host } = await run((env) => {
      setTimeout(() => env.log('next event'), 300);
      void (async () => {
        await sleep(299);
        env.log(new Date().toISOString());
      })();
    });

    expect(logs).toEqual(['n1 2030-01-01T00:00:00.299Z {}', 'n1 next event {}']);
    expect([...host.escapes]).toEqual(['promise']);
  });

  test('may create a promise that nothing awaits, and read a file', async () => {
    expect((await run(() => void [new Promise(() => {}), fs.existsSync('.')])).ends).toEqual([]);
  });

  test('cannot use its `env` outside of a handler', async () => {
    let leaked: Env | undefined;
    await run((env) => void (leaked = env));
    expect(() => leaked!.setTimer(5)).toThrow(/outside of a handler/);
  });
});

describe('an asynchronous node', () => {
  test.each<[string, () => unknown]>([
    ['watch() of node:fs', () => fs.watch('.')],
    ['watch() of node:fs/promises', () => fs.promises.watch('.')],
    ['execSync() of node:child_process', () => childProcess.execSync('true')],
    ['spawn() of node:child_process', () => childProcess.spawn('true')],
    ['a Unix socket', () => net.createServer().listen('/nowhere/socket')],
    ['TLS to n1', () => fetch('https://n1/')],
    ['TLS', () => process.getBuiltinModule('node:https').get('https://n1/')],
    ['TLS', () => process.getBuiltinModule('node:https').createServer().listen(0, '127.0.0.1')],
    ['HTTP/2', () => process.getBuiltinModule('node:http2').connect('http://n1/')],
    ['HTTP/2', () => process.getBuiltinModule('node:http2').createServer().listen(0, '127.0.0.1')],
    ['a UDP socket', () => process.getBuiltinModule('node:dgram').createSocket('udp4')],
    [
      'crypto.subtle.generateKey() with X25519',
      () => crypto.subtle.generateKey('X25519', true, ['deriveBits']),
    ],
    [
      'a new key of type dsa',
      () => nodeCrypto.generateKeyPairSync('dsa', { modulusLength: 1024, divisorLength: 160 }),
    ],
    [
      'a signature with a key of type ml-dsa-44',
      () => nodeCrypto.sign(null, Buffer.of(1), nodeCrypto.generateKeyPairSync('ml-dsa-44').privateKey),
    ],
    ['generatePrime() with `safe` or `add`', () => nodeCrypto.generatePrimeSync(64, { safe: true })],
    ['createDiffieHellman() with a size', () => nodeCrypto.createDiffieHellman(512)],
    ['a BroadcastChannel', () => new BroadcastChannel('tabs')],
    ['a MessageChannel', () => new MessageChannel().port1.close()],
  ])('is refused %s, also after an await', async (what, code) => {
    const running = simulate(() => sleep(5).then(swallowing(code)));
    await expect(running).rejects.toThrow(`n1 used ${what}`);
    await expect(running).rejects.toThrow('`lockstep`');
  });

  test('may use the synchronous forms', async () => {
    const { ends } = await simulate(() => [
      zlib.gzipSync('a'),
      nodeCrypto.pbkdf2Sync('a', 'b', 1, 8, 'sha256'),
    ]);
    expect(ends).toEqual([]);
  });

  test.each<[string, () => unknown]>([
    ['a rejection', () => Promise.reject(new TypeError('no'))],
    ['a timer', () => setTimeout(() => expect.unreachable('no'), 5)],
    ['a tick', () => process.nextTick(() => expect.unreachable('no'))],
    ['a microtask', () => queueMicrotask(() => expect.unreachable('no'))],
    ['process.exit', swallowing(() => process.exit(0))],
  ])('is ended by %s, and no other node is', async (_, fail) => {
    const { ends, host } = await simulate(({ id }) => void (id === 'n2' && fail()), undefined, { nodes: 3 });
    expect(ends).toEqual([expect.stringMatching(/^n2 exited: \w*Error: /)]);
    expect(host.nodes.map((node) => host.state(node))).toEqual(['up', 'exited', 'up']);
  });

  test('survives a rejection if it listens for those', async () => {
    const listeners = process.listenerCount('unhandledRejection');
    const seen: unknown[] = [];
    const { ends } = await simulate(() => {
      process.on('unhandledRejection', (reason) => seen.push(reason));
      void Promise.reject('late');
    });
    expect([ends, seen, process.listenerCount('unhandledRejection')]).toEqual([[], ['late'], listeners]);
  });

  test('cannot reach its disk from a continuation that outlives it', async () => {
    const { host } = await simulate(async ({ halt, disk }) => {
      halt('enough');
      await null;
      disk.replace('file', new Uint8Array(1));
    });
    expect(host.getNode('n1').disk.list()).toEqual([]);
  });

  test('has its sleep held by a pause and abandoned by a crash, and sees a clock fault only in Date', async () => {
    const seen: string[] = [];
    const start = Date.UTC(2030, 0, 1);
    await simulate(
      async () => {
        try {
          for (;;) {
            await timerPromises.setTimeout(100);
            seen.push(`${Date.now() - start}/${performance.now()}`);
          }
        } finally {
          seen.push('finally');
        }
      },
      async ({ host, until }) => {
        await until(150).then(() => host.pause('n1'));
        await until(450).then(() => host.resume('n1'));
        await until(500).then(() => host.skew('n1', { offset: 5000, rate: 1 }));
        await until(600).then(() => host.crash('n1'));
        await until(900).then(() => host.restart('n1'));
        await until(1050);
      },
    );
    expect(seen).toEqual(['100/100', '450/450', '5550/550', '6000/100']);
  });

  test.each<[string, () => Promise<unknown>, number]>([
    ['promisify(setTimeout)', () => promisify(setTimeout)(70), 70],
    ['scheduler.wait', () => timerPromises.scheduler.wait(70), 70],
    [
      'an aborted sleep',
      () => timerPromises.setTimeout(900, 0, { signal: AbortSignal.timeout(30) }).catch(() => {}),
      30,
    ],
    [
      'a refreshed timer',
      () =>
        new Promise((resolve) => {
          const timer = setTimeout(resolve, 50).unref();
          setTimeout(() => timer.refresh(), 40);
        }),
      90,
    ],
    [
      'a timer that is cleared by its number',
      () =>
        new Promise((resolve) => {
          clearTimeout(Number(setTimeout(resolve, 5)));
          setTimeout(resolve, 8);
        }),
      8,
    ],
    [
      'three ticks of an interval',
      async () => {
        let count = 0;
        for await (const _ of timerPromises.setInterval(20)) if (++count === 3) break;
      },
      60,
    ],
    [
      'a loop that polls with setImmediate',
      async () => {
        while (performance.now() < 3) await timerPromises.setImmediate();
      },
      3,
    ],
  ])('waits in virtual time for %s', async (_, wait, ms) => {
    let elapsed: number | undefined;
    const { ends } = await simulate(() => wait().then(() => (elapsed = performance.now())));
    expect([ends, elapsed]).toEqual([[], ms]);
  });

  test('keeps the store of an AsyncLocalStorage across a timer', async () => {
    const storage = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];
    await simulate(
      ({ id }) => storage.run(id, () => setTimeout(() => seen.push(storage.getStore()), 5)),
      undefined,
      { nodes: 2 },
    );
    storage.disable();
    expect(seen).toEqual(['n1', 'n2']);
  });

  test('prints to its log', async () => {
    const { logs } = await simulate(() => [process.stdout.write('one\n'), fs.writeSync(2, 'two')]);
    expect(logs).toEqual(['n1 output {"text":"one"}', 'n1 output {"text":"two"}']);
  });
});

test('outside a node, the globals are real, also after fake timers', async () => {
  vi.useFakeTimers({ now: 5 });
  expect(Date.now()).toBe(5);
  vi.useRealTimers();

  let inNode = 0;
  await simulate(() => void (inNode = Date.now()));
  expect(inNode).toBe(Date.UTC(2030, 0, 1));
  expect(Math.abs(Date.now() - performance.timeOrigin - performance.now())).toBeLessThan(60_000);
  expect(new Date()).toBeInstanceOf(Date);
  expect(await timerPromises.setTimeout(1, 'woken')).toBe('woken');
});

test('a node may hash and generate keys asynchronously, set the order of DNS results, and format its own time', async () => {
  const seen: unknown[] = [];
  const { ends } = await simulate(async () => {
    const hash = await promisify<string, string, number, Buffer>(nodeCrypto.scrypt)('a', 'b', 8);
    const { publicKey } = await promisify(nodeCrypto.generateKeyPair)('ed25519');
    dns.setDefaultResultOrder('ipv4first');
    const year = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
    seen.push(
      hash,
      publicKey.type,
      dns.getDefaultResultOrder(),
      year.format(),
      year.formatToParts()[0]!.value,
    );
  });

  expect([ends, seen]).toEqual([
    [],
    [nodeCrypto.scryptSync('a', 'b', 8), 'public', 'ipv4first', '2030', '2030'],
  ]);
});

test('a node has more concurrent HTTP requests than Node.js keeps parsers', { tags: 'deep' }, async () => {
  let responses = 0;
  await simulate(() => {
    http.createServer((_, response) => setTimeout(() => response.end(), 50)).listen(80);
    for (let count = 0; count < 600; count++)
      http.get('http://n1/', { agent: false }, (response) => response.resume().on('end', () => responses++));
  });

  expect(responses).toBe(600);
});
