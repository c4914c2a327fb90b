import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readListedResponse } from './listed-response.ts';

const TEXT = Buffer.from('{"total":2}');
/** A frame with one raw block (RFC 8878, section 3.1.1). */
const zstd = (bytes: Buffer): Buffer =>
  Buffer.concat([
    Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0x20, bytes.length, (bytes.length << 3) | 1, 0, 0]),
    bytes,
  ]);

const read = (coding: string, bytes: Buffer) =>
  readListedResponse(
    { do: 'GET /', take: { total: 'json.total' } },
    { status: 200, body: '', bytes, headers: { 'content-encoding': coding } },
    {},
  );

test.for<[string, Buffer]>([
  ['GZIP', gzipSync(TEXT)],
  ['x-gzip', gzipSync(TEXT)],
  ['deflate', deflateSync(TEXT)],
  ['deflate', deflateRawSync(TEXT)],
  ['zstd', zstd(TEXT)],
  ['gzip, br', brotliCompressSync(gzipSync(TEXT))],
  ['identity', TEXT],
  ['utf-8', TEXT],
])('a body with the coding %s is read', ([coding, bytes]) => {
  expect(read(coding, bytes)).toMatchObject({ reply: { json: { total: 2 } }, taken: { total: 2 } });
});

test.for<[string, Buffer]>([
  ['compress', Buffer.from([0x1f, 0x9d, 0x90, 0])],
  ['gzip', gzipSync(TEXT).subarray(0, 15)],
  ['zstd', zstd(TEXT).subarray(0, 15)],
  ['br', TEXT],
])('a body that %s cannot decode is marked', ([coding, bytes]) => {
  const { reply, lack } = read(coding, bytes);
  expect(reply).toMatchObject({ undecoded: expect.stringContaining(coding) as string });
  expect([reply.json, reply.text]).toEqual([undefined, undefined]);
  expect(lack).toContain(coding);
});

test('a small body cannot expand without limit', () => {
  expect(() => read('gzip', gzipSync(Buffer.alloc(17 * 2 ** 20)))).toThrow('longer than 16 MB');
});
