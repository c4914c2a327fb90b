/** The verdict depends on what a service does, and not on its names, the size of its numbers, its format or its encoding. */
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createRandom, type Random } from '../../../../nemesis/random.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { runList, type Service } from './testing/memory-service.ts';

const NAMES = ['total', 'overtime', 'durationMs', 'took', 'elapsed', 'lastId', 'updatedAt', 'latency'];
/** Among them are the service's present time in seconds and in milliseconds. */
const STARTS = [0, 1e6, 2e9, 1_893_499_000, 1_893_499_000_000, 1.7e15];

const FORMATS = {
  json: (name: string, value: number, trace: number) => [
    'application/json',
    JSON.stringify({ [name]: value, trace }),
  ],
  xml: (name: string, value: number, trace: number) => [
    'application/xml',
    `<r trace="${trace}"><${name}>${value}</${name}></r>`,
  ],
  html: (name: string, value: number, trace: number) => [
    'text/html',
    `<p>${name}: ${value}</p><p>Trace #${trace}</p>`,
  ],
};

/** A frame with one block that is not compressed (RFC 8878, 3.1.1). */
function zstd(bytes: Buffer): Buffer {
  const header = Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0x20, bytes.length, 0, 0, 0]);
  header.writeUIntLE((bytes.length << 3) | 1, 6, 3);
  return Buffer.concat([header, bytes]);
}

const ENCODINGS: readonly (readonly [string, (bytes: Buffer) => Buffer])[] = [
  ['identity', (bytes) => bytes],
  ['gzip', gzipSync],
  ['deflate', deflateSync],
  ['deflate', deflateRawSync],
  ['br', brotliCompressSync],
  ['zstd', zstd],
  ['gzip, br', (bytes) => brotliCompressSync(gzipSync(bytes))],
];

const pick = <Item>(items: readonly Item[], random: Random): Item => items[random.int(items.length)]!;

test('a lost update fails and a correct total passes in every disguise', { tags: ['drawn'] }, async () => {
  for (let seed = 1; seed <= caseCount(100, 14); seed++) {
    const random = createRandom(seed);
    const disguise = {
      name: pick(NAMES, random),
      start: pick(STARTS, random),
      amount: pick([1, 30, -7, 3600], random),
      format: pick(Object.keys(FORMATS) as (keyof typeof FORMATS)[], random),
      isGlobal: random.int(2) === 0,
      isNamed: random.int(3) === 0,
    };
    const [encoding, encode] = ENCODINGS[seed % ENCODINGS.length]!;

    const serve =
      (bug: boolean): Service =>
      ({ sleep, random: draw }) => {
        const totals = new Map<string, number>();
        return async ({ method, path: [owner = ''] }) => {
          const early = totals.get(owner) ?? disguise.start;
          if (method === 'GET') {
            const [type = '', body = ''] = FORMATS[disguise.format](disguise.name, early, draw(1e6));
            return [200, encode(Buffer.from(body)), { 'content-type': type, 'content-encoding': encoding }];
          }
          await sleep();
          totals.set(owner, (bug ? early : (totals.get(owner) ?? early)) + disguise.amount);
          return [204];
        };
      };
    const path = disguise.isGlobal ? '/all' : '/{fresh}';
    const write = { do: `POST ${path}` };
    const list = [disguise.isNamed ? { race: [write, write] } : write, { do: `GET ${path}` }];

    const name = `seed ${seed}: ${JSON.stringify({ ...disguise, encoding })}`;
    expect(await runList(list, serve(false), { seed }), name).toMatchObject({
      verdict: 'valid',
      warningText: '',
    });
    expect((await runList(list, serve(true), { seed })).anomalies?.[0]?.kind, name).toBe(`${write.do} twice`);
  }
});

/** A recorded reply and every object have members with these names. */
const OWN_NAMES = [
  'text',
  'json',
  'xml',
  'binary',
  'result',
  'location',
  'status',
  'taken',
  'constructor',
  '__proto__',
  'toString',
  'length',
  '',
];

test.each([null, 1, true, 'two\nlines', [null], { text: null }].map((value) => [value]))(
  'fields that hold %j may have any name',
  async (value) => {
    const fields = Object.fromEntries(OWN_NAMES.map((name) => [name, value]));
    const serve =
      (bug: boolean): Service =>
      ({ sleep }) => {
        const totals = new Map<string, number>();
        return async ({ method, path: [owner = ''] }) => {
          const early = totals.get(owner) ?? 0;
          if (method === 'GET') return [200, { ...fields, data: fields, total: early }];
          await sleep();
          totals.set(owner, (bug ? early : (totals.get(owner) ?? 0)) + 1);
          return [200, fields];
        };
      };
    const list = [{ do: 'POST /{fresh}' }, { do: 'GET /{fresh}' }];

    expect(await runList(list, serve(false))).toMatchObject({ verdict: 'valid', warningText: '' });
    expect((await runList(list, serve(true))).anomalies?.[0]?.kind).toBe('POST /{fresh} twice');
  },
);
