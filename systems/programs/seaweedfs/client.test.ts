import { expect, test } from 'vitest';
import { clientFor, envWithPorts, httpResponse, invokeAndWait, mockServer } from '../testing/mock.ts';
import { system } from './index.ts';

const hexName = (text: string): string => `x${Buffer.from(text).toString('hex')}`;
const listingPage = (elements: readonly string[], hasMore = false): string =>
  httpResponse(
    200,
    JSON.stringify({
      Entries: elements.map((element) => ({ FullPath: `/faultline/set/${hexName(element)}` })),
      LastFileName: 'next',
      ShouldDisplayLoadMore: hasMore,
    }),
  );
const NOT_FOUND = httpResponse(404, '');

/** Returns a function that reads the set `key` from a filer that answers each request with `answer`. */
async function createSetReader(key: string, answer: (path: string) => string) {
  const { port } = await mockServer((text, socket) => socket.write(answer(text.split(' ')[1]!)));
  const client = clientFor(system, envWithPorts(port));
  return (overrides: { readonly final?: true } = {}) =>
    invokeAndWait(client, { f: 'read', key, object: 'set', ...overrides });
}

test.each([
  ['the directory does not exist', () => NOT_FOUND, { type: 'ok', value: [] }],
  [
    'the first page fails',
    (path: string) => (path.includes('metadata') ? httpResponse(200, '{}') : NOT_FOUND),
    { type: 'fail' },
  ],
  [
    'a later page fails',
    (path: string) => (path.endsWith('=') ? listingPage(['1'], true) : NOT_FOUND),
    { type: 'fail' },
  ],
])(
  'a SeaweedFS directory listing that gets 404 is complete only if it is empty: %s',
  async (_, answer, expected) => {
    expect(await (await createSetReader('k1', answer))()).toMatchObject(expected);
  },
);

test('a SeaweedFS final read fails until every listed file is readable, and returns the contents', async () => {
  const files = new Map([[hexName('1'), '1']]);
  const read = await createSetReader('final', (path) => {
    if (path.includes('limit=')) return listingPage(['1', '2']);
    const content = files.get(path.split('/').at(-1)!);
    return content === undefined ? httpResponse(500, 'read chunk: 404') : httpResponse(200, content);
  });
  expect(await read()).toMatchObject({ type: 'ok', value: [1, 2] });
  expect(await read({ final: true })).toMatchObject({
    type: 'fail',
    error: 'the file of 2: status 500: read chunk: 404',
  });
  files.set(hexName('2'), 'damaged');
  expect(await read({ final: true })).toMatchObject({ type: 'ok', value: [1, 'damaged'] });
});
