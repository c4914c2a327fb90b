/** Runs the same code in Node.js and in a simulated node, and compares the results. */
import { AsyncLocalStorage } from 'node:async_hooks';
import nodeCrypto from 'node:crypto';
import type { EventEmitter } from 'node:events';
import os from 'node:os';
import { text } from 'node:stream/consumers';
import timers from 'node:timers/promises';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { simulate } from '../testing/simulate.ts';

async function outcomeOf(code: () => unknown): Promise<unknown> {
  try {
    const value = await code();
    return value instanceof ArrayBuffer ? Buffer.from(value).toString('hex') : value;
  } catch (error) {
    return `threw ${(error as Error).name} ${(error as NodeJS.ErrnoException).code}`;
  }
}

async function simulated(code: () => unknown, seed = 1): Promise<unknown> {
  let outcome: unknown = 'never finished';
  await simulate(async () => (outcome = await outcomeOf(code)), undefined, { seed });
  return outcome;
}

const { subtle } = crypto;
const data = Buffer.from('some bytes');
const HMAC = { name: 'HMAC', hash: 'SHA-384' };
const hmacKey = (...usages: ('sign' | 'verify')[]) => subtle.importKey('raw', data, HMAC, false, usages);
const material = (name: string) => subtle.importKey('raw', data, name, false, ['deriveBits', 'deriveKey']);
const derivation = (name: string) => ({ name, hash: 'SHA-256', salt: data, info: data, iterations: 3 });

test.each<[string, () => unknown]>([
  ['a digest', () => subtle.digest({ name: 'sha-1' }, data.subarray(2))],
  ['an unknown digest', () => subtle.digest('MD5', data)],
  ['a digest of a string', () => subtle.digest('SHA-256', 'text' as never)],
  ['a signature', async () => subtle.sign('HMAC', await hmacKey('sign'), data)],
  ['a key for another use', async () => subtle.sign('HMAC', await hmacKey('verify'), data)],
  ['a wrong signature', async () => subtle.verify('HMAC', await hmacKey('verify'), data, data)],
  [
    'a right signature',
    async () =>
      subtle.verify(
        'HMAC',
        await hmacKey('verify'),
        await subtle.sign('HMAC', await hmacKey('sign'), data),
        data,
      ),
  ],
  ['PBKDF2', async () => subtle.deriveBits(derivation('PBKDF2'), await material('PBKDF2'), 128)],
  ['an odd number of bits', async () => subtle.deriveBits(derivation('HKDF'), await material('HKDF'), 9)],
  [
    'a key from HKDF',
    async () =>
      subtle.exportKey(
        'raw',
        await subtle.deriveKey(derivation('HKDF'), await material('HKDF'), HMAC, true, ['sign']),
      ),
  ],
  ['gzip', async () => (await promisify(zlib.gunzip)(await promisify(zlib.gzip)('a'.repeat(99_999)))).length],
  [
    'a stream of Brotli',
    () => text(zlib.createBrotliCompress().end(data).pipe(zlib.createBrotliDecompress())),
  ],
  ['damaged gzip', () => promisify(zlib.gunzip)(data)],
  ['the stream of a blob', () => text(new Blob(['a', 'b']).stream())],
  ['a timeout with a fraction', () => AbortSignal.timeout(1.5)],
  ['a sleep for a string', () => timers.setTimeout('1' as never, 'woken')],
  ['a sleep with a wrong signal', () => timers.setTimeout(1, 0, { signal: 1 as never })],
  ['a missing mark', () => performance.measure('span', 'missing')],
  [
    'an event of process',
    (emitter: EventEmitter = process) => [emitter.once('own', () => {}).emit('own'), emitter.emit('own')],
  ],
  [
    'the context of randomBytes',
    (storage = new AsyncLocalStorage()) =>
      new Promise((resolve) =>
        storage.run(7, () => nodeCrypto.randomBytes(1, () => resolve(storage.getStore()))),
      ).finally(() => storage.disable()),
  ],
])('%s', async (_, code) => {
  expect(await simulated(code)).toEqual(await outcomeOf(code));
});

describe.each<[string, object, () => Record<'publicKey' | 'privateKey', nodeCrypto.KeyObject>]>([
  ['RSASSA-PKCS1-v1_5', {}, () => nodeCrypto.generateKeyPairSync('rsa', { modulusLength: 1024 })],
  ['RSA-PSS', { saltLength: 0 }, () => nodeCrypto.generateKeyPairSync('rsa', { modulusLength: 1024 })],
  ['Ed25519', {}, () => nodeCrypto.generateKeyPairSync('ed25519')],
  ['ECDSA', { namedCurve: 'P-256' }, () => nodeCrypto.generateKeyPairSync('ec', { namedCurve: 'P-256' })],
])('crypto.subtle with %s', (name, parameters, generate) => {
  const algorithm = { name, hash: 'SHA-256', ...parameters };
  const pair = generate();
  const key = (usage: 'sign' | 'verify', isExtractable = true) => {
    const jwk = pair[usage === 'sign' ? 'privateKey' : 'publicKey'].export({ format: 'jwk' });
    return subtle.importKey('jwk', jwk, algorithm, isExtractable, [usage]);
  };

  test('signs, verifies, exports and fails as in Node.js', async () => {
    const signature = await subtle.sign(algorithm, await key('sign'), data);
    const calls = [
      async () => subtle.verify(algorithm, await key('verify'), signature, data),
      async () => subtle.verify(algorithm, await key('verify'), signature, data.subarray(1)),
      async () => subtle.verify(algorithm, await key('verify'), data, data),
      async () => subtle.sign(algorithm, await key('verify'), data),
      async () => subtle.sign('HMAC', await key('sign'), data),
      async () => subtle.exportKey('spki', await key('verify')),
      async () => subtle.exportKey('pkcs8', await key('sign')),
      async () => subtle.exportKey('pkcs8', await key('sign', false)).catch(() => 'refused'),
      ...(name.startsWith('RSA') ? [] : [async () => subtle.exportKey('raw', await key('verify'))]),
      ...(name === 'ECDSA' ? [] : [async () => subtle.sign(algorithm, await key('sign'), data)]),
    ];

    for (const call of calls) expect(await simulated(call), String(call)).toEqual(await outcomeOf(call));
  });

  test('generates keys from the seed', async () => {
    const generated = async (): Promise<unknown> => {
      const sized = { ...algorithm, modulusLength: 512, publicExponent: Uint8Array.of(1, 0, 1) };
      const { publicKey } = await subtle.generateKey(sized, false, ['sign', 'verify']);
      return subtle.exportKey('spki', publicKey);
    };
    const first = await simulated(generated);

    expect(first).toMatch(/^30[\da-f]+$/);
    expect(await simulated(generated)).toBe(first);
    expect(await simulated(generated, 2)).not.toBe(first);
  });
});

describe('what OpenSSL would salt', () => {
  const { RSA_PKCS1_PSS_PADDING: padding } = nodeCrypto.constants;
  const onCurve = (namedCurve: string) => nodeCrypto.generateKeyPairSync('ec', { namedCurve });
  const rsa = (modulusLength: number) => nodeCrypto.generateKeyPairSync('rsa', { modulusLength });
  const restricted = () =>
    nodeCrypto.generateKeyPairSync('rsa-pss', {
      modulusLength: 1024,
      hashAlgorithm: 'sha384',
      mgf1HashAlgorithm: 'sha1',
    });

  /** Returns the result for one seed. */
  async function seeded<T>(code: () => T): Promise<Awaited<T>> {
    const first = await simulated(code);
    expect(await simulated(code)).toEqual(first);
    expect(await simulated(code, 2)).not.toEqual(first);
    return first as Awaited<T>;
  }

  test.each<[string, string | null, () => Record<'publicKey' | 'privateKey', nodeCrypto.KeyObject>, object]>([
    ['ES256', 'sha256', () => onCurve('P-256'), { dsaEncoding: 'ieee-p1363' }],
    ['ES512', 'RSA-SHA512', () => onCurve('P-521'), {}],
    ['ECDSA with a long digest', 'sha512', () => onCurve('secp256k1'), {}],
    ['ECDSA on a binary curve', null, () => onCurve('sect233k1'), { dsaEncoding: 'ieee-p1363' }],
    ['PS256', 'sha256', () => rsa(1024), { padding, saltLength: 32 }],
    ['RSA-PSS with the longest salt', 'sha1', () => rsa(1027), { padding }],
    ['RSA-PSS with a shorter block', 'sha256', () => rsa(1025), { padding, saltLength: 8 }],
    ['a key of type rsa-pss', 'sha384', restricted, {}],
  ])('a signature of %s comes from the seed, and Node.js accepts it', async (_, hash, generate, options) => {
    const { publicKey, privateKey } = generate();
    const key = { key: privateKey.export({ format: 'pem', type: 'pkcs8' }), ...options };
    const signatures = await seeded(async () => [
      nodeCrypto.sign(hash, data, { ...key, key: privateKey }),
      await promisify(nodeCrypto.sign)(hash, data, key),
      Buffer.from(
        nodeCrypto
          .createSign(hash ?? 'sha256')
          .update('736f6d65', 'hex')
          .end(' bytes')
          .sign(key, 'hex'),
        'hex',
      ),
    ]);

    expect(new Set(signatures.map((one) => one.toString('hex'))).size).toBe(3);
    for (const signature of signatures)
      expect(nodeCrypto.verify(hash, data, { key: publicKey, ...options }, signature)).toBe(true);
  });

  test('so does one of crypto.subtle', async () => {
    const algorithm = { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' };
    const { publicKey, privateKey } = await subtle.generateKey(algorithm, false, ['sign', 'verify']);
    const signature = await seeded(async () => Buffer.from(await subtle.sign(algorithm, privateKey, data)));

    expect(await subtle.verify(algorithm, publicKey, signature, data)).toBe(true);
  });

  test('a key of type rsa-pss comes from the seed', async () => {
    const key = await seeded(() => restricted().privateKey.export({ format: 'pem', type: 'pkcs8' }));

    expect(nodeCrypto.createPrivateKey(key).asymmetricKeyDetails).toEqual(
      restricted().privateKey.asymmetricKeyDetails,
    );
  });

  test.each([
    { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc' },
    { type: 'pkcs8', format: 'der', cipher: 'des-ede3-cbc' },
    { type: 'sec1', format: 'pem', cipher: 'aes-192-cbc' },
  ] as const)('the encryption of a key as %o comes from the seed, and Node.js opens it', async (given) => {
    const options = { ...given, passphrase: 'secret' } as {
      type: 'pkcs8';
      format: 'pem';
      passphrase: string;
    };
    const { privateKey } = onCurve('P-256');
    const key = await seeded(() => privateKey.export(options));

    expect(key.length).toBe(privateKey.export(options).length);
    expect(nodeCrypto.createPrivateKey({ key, ...options }).equals(privateKey)).toBe(true);
  });
});

test('marks, events and the uptime follow the clock of the node', async () => {
  const times = await simulated(async () => {
    await timers.setTimeout(100);
    performance.mark('start');
    const event = new Event('early');
    await timers.setTimeout(400);
    return [
      performance.measure('wait', 'start').duration,
      event.timeStamp,
      os.uptime(),
      performance.getEntries().length,
    ];
  });
  expect(times).toEqual([400, 100, 0.5, 2]);
});

test('the event loop is never late', async () => {
  const delays = await simulated(async () => {
    const histogram = process.getBuiltinModule('node:perf_hooks').monitorEventLoopDelay({ resolution: 20 });
    const switches = [histogram.enable(), histogram.enable()];
    histogram.reset();
    await timers.setTimeout(100);
    return [...switches, Math.round(histogram.mean / 1e6), histogram.disable()];
  });
  expect(delays).toEqual([true, false, 20, true]);
});

test.each([
  ['ed25519', {}],
  ['ec', { namedCurve: 'P-256' }],
  ['ec', { namedCurve: 'P-521' }],
  ['rsa', { modulusLength: 512 }],
])('a key pair of %s works, and depends only on the seed', async (type, options) => {
  const generate = (): unknown => {
    const { publicKey, privateKey } = nodeCrypto.generateKeyPairSync(
      type as 'rsa',
      options as { modulusLength: number },
    );
    const isValid = nodeCrypto.verify(null, data, publicKey, nodeCrypto.sign(null, data, privateKey));
    return isValid && publicKey.export({ format: 'pem', type: 'spki' });
  };
  const first = await simulated(generate);
  expect(first).toContain('PUBLIC KEY');
  expect(await simulated(generate)).toBe(first);
  expect(await simulated(generate, 2)).not.toBe(first);
});

test('a listener for uncaught exceptions keeps the node alive, until it is gone', async () => {
  let count = 0;
  const { ends } = await simulate(() => {
    process.once('uncaughtException', () => {});
    setInterval(() => {
      throw new Error(`\n  number ${++count}`);
    }, 5);
  });
  expect(ends).toEqual(['n1 exited: Error: number 2']);
});

type Locks = { request(name: string, ...rest: unknown[]): Promise<unknown> };
const { locks } = Object(Reflect.get(globalThis, 'navigator')) as { locks: Locks };

test('Web Locks are granted in the order of Node.js, and each node has its own', async () => {
  const contend = async (): Promise<string> => {
    const events: string[] = [];
    const hold = (label: string, options: object) =>
      locks.request('a', options, async (lock: unknown) => {
        events.push(lock === null ? `no ${label}` : `+${label}`);
        if (lock !== null)
          await new Promise((resolve) => setTimeout(resolve, 5)).then(() => events.push(`-${label}`));
      });
    await Promise.all([
      hold('1', { mode: 'shared' }),
      hold('2', { mode: 'shared' }),
      hold('3', {}),
      hold('4', { mode: 'shared' }),
    ]);
    await locks.request('a', () => hold('5', { ifAvailable: true }));
    return events.join();
  };
  const results: string[] = [];
  await simulate(async () => results.push(await contend()), undefined, { nodes: 2 });

  expect(results).toEqual(Array(2).fill(await contend()));
});
