/** Each rule and each mask has a correct service that needs it, and the nearest bug, which must still fail. */
import { describe, expect, test } from 'vitest';
import { runList, type Request, type Service, type Tools } from './testing/memory-service.ts';

type Item = { n: number; seat?: string };
type State = {
  items: Item[];
  count: number;
  isBusy?: boolean;
  expires?: number;
  cached?: { count: number; since: number };
};
type Handler = (
  request: Request & { state: State },
  tools: Tools & { bug: boolean; shared: State },
) => unknown;

/** Each first segment of a path has a state of its own. */
const serve =
  (write: Handler, read: Handler, bug: boolean): Service =>
  (tools) => {
    const states = new Map();
    const shared = { items: [], count: 0 };
    return (request) => {
      const name = request.path[0];
      const state = states.get(name) ?? states.set(name, { items: [], count: 0 }).get(name);
      return (request.method === 'GET' ? read : write)(
        { ...request, state },
        { ...tools, bug, shared },
      ) as never;
    };
  };

const post = (json?: object, fields?: object) => ({ do: 'POST /{fresh}', json, ...fields });
const READ = { do: 'GET /{fresh}' };
const twice = (fields?: object) => [{ race: [post(undefined, fields), post(undefined, fields)] }, READ];
const TWO_ITEMS = [{ race: [post({ n: 1 }), post({ n: 2 })] }, READ];
const SHARED_LIST = [{ race: [post({ n: 1 }), post({ n: 2 })] }, { do: 'GET /all' }];
const readState: Handler = ({ state }) => [200, { items: state.items, count: state.count }];

/** Appends an item. With the bug, it overwrites one that has come meanwhile. */
const append =
  (item: Handler, owner = (state: State, _shared: State) => state): Handler =>
  async (request, tools) => {
    const list = owner(request.state, tools.shared);
    const early = list.items;
    await tools.sleep();
    list.items = [...(tools.bug ? early : list.items), item(request, tools) as Item];
    return [201];
  };
const appendNumber = append(({ body }) => ({ n: body['n'] }));
const token = ({ random }: Tools) =>
  Array.from({ length: 24 }, () => 'abcdefghijklmnopqrstuvwxyzABCDEF012345'[random(38)]).join('');

/** Counts a request unless another is in progress, which then gets the reply of `busy`. */
const exclusive =
  (busy: Handler): Handler =>
  async (request, tools) => {
    const { state } = request;
    if (state.isBusy) return busy(request, tools);
    state.isBusy = true;
    await tools.sleep();
    state.isBusy = false;
    state.count++;
    return [200];
  };

interface Case {
  list: readonly object[];
  write: Handler;
  read?: Handler;
  caveat?: RegExp;
  path?: string;
  settle?: string;
}

/** The state of the last login, by service. */
const sessions = new WeakMap<State, State>();

const CASES: Record<string, Case> = {
  'list order: a ranking must stay sorted': {
    list: TWO_ITEMS,
    async write({ state, body }, { sleep, bug }) {
      const place = () => state.items.filter(({ n }) => n > body['n']).length;
      const early = place();
      await sleep();
      state.items.splice(bug ? early : place(), 0, body);
      return [201];
    },
    path: 'json.items',
  },
  'list order: a shuffled list must keep its items': {
    list: TWO_ITEMS,
    write: appendNumber,
    read: ({ state }, { random }) => [200, random(2) ? state.items : state.items.toReversed()],
  },
  'refusal: a conflict has no effect': {
    list: twice(),
    write: exclusive(({ state }, { bug }) => ((state.count += Number(bug)), [409])),
    caveat: /forgiven in \d+ trials .* refused without effect/,
  },
  'refusal: 404 is no conflict': { list: twice(), write: exclusive((_, { bug }) => [bug ? 404 : 423]) },
  'refusal: the plan names its status': {
    list: twice({ refused: 400 }),
    write: exclusive((_, { bug }) => [bug ? 403 : 400]),
  },
  'refusal: with status 200, the body must say so': {
    list: twice({ refused: 200 }),
    async write(request, tools) {
      const success = () => [200, { data: { id: token(tools) } }];
      const busy = () => (tools.bug ? success() : [200, { data: null, errors: [{ message: 'locked' }] }]);
      const reply = (await exclusive(busy)(request, tools)) as unknown[];
      return reply.length > 1 ? reply : success();
    },
    caveat: /refused without effect/,
  },
  'server error: 503 is whole or nothing': {
    list: twice(),
    write: exclusive(({ state }, { bug, random }) => ((state.count += bug ? 0.5 : random(2)), [503])),
    caveat: /got 503/,
  },
  'server error: a listed 500 has no effect': {
    list: twice({ refused: 500 }),
    write: exclusive(({ state }, { bug }) => ((state.count += Number(bug)), [500])),
  },
  'no reply is no refusal': { list: twice(), write: exclusive((_, { bug }) => (bug ? undefined : [503])) },
  'pending: the effect is required': {
    list: twice(),
    write: exclusive(({ state }, { bug }) => ((state.count += Number(!bug)), [202])),
    caveat: /got 202/,
  },
  'pending: 202 is no excuse if an order gives it': {
    list: twice(),
    async write({ state }, { sleep, bug }) {
      const wasFirst = state.count === 0;
      await sleep();
      const isFirst = bug ? wasFirst : state.count === 0;
      state.count = 1;
      return [isFirst ? 202 : 200];
    },
  },
  'refusal: both racers get the page with which an order refuses': {
    list: twice({ refused: 200 }),
    async write({ state }, { sleep, bug }) {
      state.items.push({ n: 0 });
      await sleep();
      if (state.items.length > 1)
        return [200, bug && state.count === 0 ? '<p>Welcome.</p>' : '<p>That name is taken.</p>'];
      return (state.count++, [200, '<p>Welcome.</p>']);
    },
    read: ({ state }) => [200, `<p>${state.count} members</p>`],
    caveat: /refused without effect/,
  },
  'racing body: a page counts by its words, except those that a read shows': {
    list: TWO_ITEMS,
    async write({ state, body }, { sleep, bug }) {
      const wasEmpty = state.items.length === 0;
      await sleep();
      const isFirst = bug ? wasEmpty : state.items.length === 0;
      state.items.push({ n: 0, seat: body['n'] === 1 ? 'aisle' : 'window' });
      await sleep();
      const count = `${state.items.length} ${state.items.length === 1 ? 'seat' : 'seats'}`;
      return [
        200,
        `<p>${isFirst ? 'You won' : 'Sorry'}</p><p>${count}</p>${state.items.map(({ seat }) => `<li>${seat}</li>`).join('')}`,
      ];
    },
    read: ({ state }) => [
      200,
      `<ul>${state.items
        .map(({ seat }) => `<li>${seat}</li>`)
        .sort()
        .join('')}</ul>`,
    ],
    path: 'text',
  },
  'a sidebar whose links name this trial and others': {
    list: twice(),
    async write({ state, path }, { sleep, bug, shared }) {
      const early = state.count;
      await sleep();
      if ((bug ? early : state.count) === 0) state.count++;
      shared.items.push({ n: 0, seat: path[0]! });
      return [201];
    },
    read: ({ state, path }, tools) => [
      200,
      `<p>${token(tools)}1</p>${'<p>invited</p>'.repeat(state.count)}<ul>${[
        ...new Set(tools.shared.items.map(({ seat }) => seat)),
      ]
        .filter((seat) => seat !== path[0])
        .map((seat, id) => `<li><a href="?id=${id}&q=${path[0]}">${seat}</a></li>`)
        .join('')}</ul>`,
    ],
    path: 'text',
  },
  'gap: a sequence may skip, but not repeat': {
    list: SHARED_LIST,
    async write(_, { sleep, bug, shared }) {
      const early = shared.count;
      const isRetried = shared.isBusy;
      shared.isBusy = true;
      await sleep();
      shared.isBusy = false;
      shared.count = bug ? early + 1 : shared.count + (isRetried ? 2 : 1);
      return [201];
    },
    read: (_, { shared }) => [200, { lastId: shared.count }],
    caveat: /named like an ID/,
    path: 'json.lastId',
  },
  "a running total in the trial's own read": {
    list: [{ do: 'POST /{fresh}/first', json: { n: 5 } }, ...TWO_ITEMS],
    async write({ body }, { sleep, bug, shared }) {
      const early = shared.count;
      await sleep();
      shared.count = (bug ? early : shared.count) + body['n'];
      return [201];
    },
    read: (_, { shared }) => [200, { raised: shared.count }],
    path: 'json.raised',
  },
  'racing body: only one caller acquires': {
    list: twice(),
    async write({ state }, { sleep, bug }) {
      const wasFree = state.count === 0;
      await sleep();
      const acquired = bug ? wasFree : state.count === 0;
      state.count++;
      await sleep();
      return [200, { count: state.count, acquired }];
    },
    caveat: /a racing write returned the state after the other write/,
  },
  'racing body: a number may be read late, but not early': {
    list: twice(),
    async write({ state }, { sleep, bug }) {
      const early = state.count + 1;
      await sleep();
      state.count++;
      await sleep();
      return [200, { ticket: bug ? early : state.count }];
    },
    path: 'json.ticket',
  },
  'racing body: a number of the state must be one that some order has': {
    list: twice(),
    async write({ state }, { sleep, bug }) {
      const isCrowded = state.isBusy === true;
      state.isBusy = true;
      await sleep();
      state.count++;
      state.isBusy = false;
      return [200, { count: bug && isCrowded ? -1 : state.count }];
    },
    path: 'json.count',
  },
  'racing body: a selector makes a number count': {
    list: twice({ ok: { 200: 'json.ticket' } }),
    async write({ state }, { sleep, bug }) {
      const ticket = ++state.count;
      await sleep();
      return [200, { ticket: bug ? state.count : ticket }];
    },
    path: 'result',
  },
  'deleted twice: the effect happens once': {
    list: [{ race: [{ do: 'DELETE /{fresh}' }, { do: 'DELETE /{fresh}' }] }, READ],
    async write({ state }, { sleep, bug }) {
      if (state.count > 0) return [404];
      await sleep();
      state.count = bug ? state.count + 1 : 1;
      return [204];
    },
    caveat: /two equal reads or DELETE/,
  },
  'late: a wrong count must go away': {
    settle: '10s',
    list: twice(),
    async write({ state }, { sleep, now }) {
      const early = state.count;
      await sleep();
      state.count++;
      state.cached = { count: early + 1, since: now() };
      return [200];
    },
    read: ({ state: { cached, count } }, { now, bug }) => [
      200,
      cached && (bug || now() - cached.since < 5000) ? cached.count : count,
    ],
    caveat: /agreed when it was repeated \(GET \S+ at json: 1 instead of 2\)/,
  },
  'pauses: background jobs may be late, but not race': {
    list: twice(),
    write({ state }, { sleep, bug }) {
      const early = state.count;
      void sleep(200).then(() => (state.count = (bug ? early : state.count) + 1));
      return [202];
    },
  },
  'IDs are distinct': {
    list: twice(),
    async write({ state }, { sleep, bug, shared }) {
      const early = shared.count;
      await sleep();
      state.items.push({ n: (shared.count = (bug ? early : shared.count) + 1) });
      return [201];
    },
    caveat: /masked .*json.items.n/,
    path: 'json.items.n',
  },
  'IDs as keys': {
    list: TWO_ITEMS,
    write: append(({ body }, tools) => [token(tools).slice(0, 9), { n: body['n'] }]),
    read: ({ state }) => [200, { byId: Object.fromEntries(state.items as never) }],
    path: 'json.byId',
  },
  'times: a renewal must not be lost': {
    list: [{ race: [post({ renews: true }), post({ renews: false })] }, READ],
    async write({ state, body }, { sleep, bug, now }) {
      const early = state.expires ?? now() + 1_800_000;
      await sleep();
      state.expires = body['renews'] ? now() + 86_400_000 : bug ? early : (state.expires ?? early);
      return [200];
    },
    read: ({ state }, { now }) => [
      200,
      { expires: new Date(state.expires ?? 0), minute: new Date(now() - (now() % 60_000)) },
    ],
    path: 'json.expires',
  },
  ...Object.fromEntries(
    Object.entries({
      'a time': (end: number) => new Date(end),
      'a countdown': (end: number, now: number) => Math.floor((end - now) / 1000),
    }).map(([form, show]): [string, Case] => [
      `times: five minutes must not be lost in ${form}`,
      {
        list: [post(), ...twice()],
        async write({ state }, { sleep, bug, now }) {
          const early = state.expires ?? now();
          await sleep();
          state.expires = (bug ? early : (state.expires ?? early)) + 300_000;
          return [200];
        },
        read: ({ state }, { now }) => [200, { left: show(state.expires ?? now(), now()) }],
        path: 'json.left',
      },
    ]),
  ),
  'durations: a sum of them is state': {
    list: TWO_ITEMS,
    write: appendNumber,
    read: ({ state }, { random }) => [
      200,
      { duration: state.items.reduce((sum, { n }) => sum + n, 0), tookMs: Number(random(40) === 0) },
    ],
    path: 'json.duration',
  },
  'a random choice among three': {
    list: twice(),
    async write({ state }, { sleep, bug, random }) {
      const free = ['a', 'b', 'c'].filter((seat) => !state.items.some((item) => item.seat === seat));
      if (bug) await sleep();
      state.items.push({ n: 0, seat: free[random(free.length)]! });
      return [201];
    },
  },
  'many random choices': {
    list: TWO_ITEMS,
    write: append(({ body }, { random }) => ({
      n: body['n'],
      color: random(4),
      icon: random(5),
      shard: random(3),
    })),
  },
  'a global sum': {
    list: SHARED_LIST,
    async write({ body }, { sleep, bug, shared }) {
      const early = shared.count;
      await sleep();
      shared.count = (bug ? early : shared.count) + body['n'];
      return [201];
    },
    read: (_, { shared }) => [200, { sum: shared.count.toFixed(2) }],
    path: 'json.sum',
  },
  "other trials' items without a name": {
    list: SHARED_LIST,
    write: append(
      ({ body }, { shared }) => ({ id: ++shared.count, n: body['n'] }),
      (_, shared) => shared,
    ),
    read: (_, { shared }) => [200, shared.items],
  },
  'the newest page of a shared list': {
    list: SHARED_LIST,
    write: append(
      ({ body }, { shared }) => ({ id: ++shared.count, n: body['n'] }),
      (_, shared) => shared,
    ),
    read: (_, { shared }) => [200, { total: shared.items.length, page: shared.items.slice(-50) }],
  },
  "other trials' items must stay": {
    list: SHARED_LIST,
    async write({ path, body }, { sleep, bug, shared }) {
      if (shared.count++ > 0 && bug) shared.items.shift();
      await sleep();
      shared.items.push({ seat: path[0]!, n: body['n'] });
      shared.count--;
      return [201];
    },
    read: (_, { shared }) => [200, shared.items],
    path: 'earlier items',
  },
  'a page with a global total': {
    list: SHARED_LIST,
    write: append(
      ({ body }) => body,
      (_, shared) => shared,
    ),
    read: (_, { shared }) => [200, `<h1>Mug</h1><p>${9000 - shared.items.length} in stock</p>`],
  },
  'a page with the total of a session, beside a clock': {
    list: [{ do: 'POST /{fresh}/login' }, { race: [post({ n: 1 }), post({ n: 2 })] }, { do: 'GET /me' }],
    async write(request, tools) {
      if (request.path[1] === 'login') return (sessions.set(tools.shared, request.state), [200]);
      return appendNumber(request, tools);
    },
    read: (_, { shared, now }) => [
      200,
      `<p>Items: ${sessions.get(shared)?.items.length}</p> at ${new Date(now() * 10).toUTCString()}`,
    ],
  },
  'a page whose clock ticks only after a race': {
    list: SHARED_LIST,
    async write(request, tools) {
      if (tools.shared.isBusy) tools.shared.count++;
      tools.shared.isBusy = true;
      const result = await append(
        ({ body }) => body,
        (_, shared) => shared,
      )(request, tools);
      tools.shared.isBusy = false;
      return result;
    },
    read: (_, { shared }) => [
      200,
      `<p>${shared.items.length} sold</p><p>Rendered at ${new Date(shared.count * 1000).toISOString().slice(11, 19)}</p>`,
    ],
  },
  'a page with another number that may equal the missing one': {
    list: TWO_ITEMS,
    write: appendNumber,
    read: ({ state }, tools) => [
      200,
      `<p>Points: ${state.items.length}</p><p>${1 + tools.random(2)} online</p><p>${token(tools)}1</p>`,
    ],
    path: 'text',
  },
  'a page with a duration that is longer after a race': {
    list: TWO_ITEMS,
    async write(request, tools) {
      const { state } = request;
      if (state.isBusy) state.count = 1;
      state.isBusy = true;
      const result = await appendNumber(request, tools);
      state.isBusy = false;
      return result;
    },
    read: ({ state }) => [200, `<p>${state.items.length} votes</p><p>Made in ${state.count} ms</p>`],
  },
  'a read that is late, and counts itself': {
    settle: '10s',
    list: TWO_ITEMS,
    async write(request, tools) {
      const { state } = request;
      if (state.isBusy) state.expires = tools.now() + 3000;
      state.isBusy = true;
      const result = await appendNumber(request, tools);
      state.isBusy = false;
      return result;
    },
    read: ({ state }, { now }) => [
      200,
      { total: now() < (state.expires ?? 0) ? 0 : state.items.length, views: ++state.count },
    ],
    caveat: /agreed when it was repeated \(GET \S+ at json\.total: 0 instead of 2\)/,
    path: 'json.total',
  },
  'a page with a token, a time and a number that counts': {
    list: TWO_ITEMS,
    write: appendNumber,
    read: ({ state }, tools) => [
      200,
      `<p>Total: ${state.items.reduce((sum, { n }) => sum + 20 * n, 0)}</p><p>Visit ${++tools.shared.count} at ${new Date(tools.now()).toUTCString()}</p><input name="t" value="${token(tools)}">`,
    ],
    path: 'text',
  },
  'XML with prefixes and attributes': {
    list: TWO_ITEMS,
    write: appendNumber,
    read: ({ state }, tools) => [
      200,
      `<d:list xmlns:d="x" id="${token(tools)}"><d:sum n="${state.items.reduce((sum, { n }) => sum + n, 0)}"/></d:list>`,
      { 'content-type': 'application/xml' },
    ],
    path: 'xml.d:list.d:sum.@n',
  },
  'a binary body': {
    list: TWO_ITEMS,
    write: appendNumber,
    read: ({ state }) => [200, Buffer.from([0xff, 0x80 + state.items.reduce((sum, { n }) => sum + n, 0)])],
    path: 'binary.sha256',
  },
  'where a form redirects to': {
    list: twice(),
    async write({ state }, { sleep, bug }) {
      const early = state.count;
      await sleep();
      const hasWon = (bug ? early : state.count) === 0;
      state.count = 1;
      return [303, '', { location: hasWon ? '/won' : '/lost' }];
    },
    path: 'location',
  },
  'an ignored path': {
    list: [TWO_ITEMS[0]!, { ...READ, ignore: 'json.items[].sawOther' }],
    async write(request, tools) {
      const sawOther = request.state.count++ > request.state.items.length;
      return append(({ body }) => ({ n: body['n'], sawOther }))(request, tools);
    },
  },
};

describe.each(Object.entries(CASES))(
  '%s',
  (_, { list, write, read = readState, caveat = /^/, path, settle }) => {
    test('passes without the bug', async () => {
      const { verdict, summary, caveats } = await runList(list, serve(write, read, false), { settle });
      expect(verdict, summary).toBe('valid');
      expect(caveats).toMatch(caveat);
      expect(caveats).not.toMatch(/no read shows/);
    });

    test('fails with it', async () => {
      const { verdict, summary, details } = await runList(list, serve(write, read, true), { settle });
      expect(verdict, summary).toBe('invalid');
      const paths = details.proofs[0]!.rows.flatMap(({ differences }) => differences.map((one) => one.path));
      if (path !== undefined) expect(paths).toContain(path);
      expect(paths).not.toContain('json.views');
    });

    test('gives both verdicts with other seeds', { tags: ['deep'] }, async () => {
      for (let seed = 2; seed <= 3; seed++)
        for (const bug of [false, true]) {
          const { verdict, summary } = await runList(list, serve(write, read, bug), { seed, settle });
          expect(verdict, `seed ${seed}: ${summary}`).toBe(bug ? 'invalid' : 'valid');
        }
    });
  },
);

test('a value of a racing write that is not compared is not called absent', async () => {
  const write = exclusive(() => [200, { edit: null }]);
  const reply: Handler = async (request, tools) => [
    200,
    ((await write(request, tools)) as unknown[])[1] ?? { edit: { n: 1 } },
  ];
  const { details } = await runList(twice(), serve(reply, readState, true));
  const differences = details.proofs[0]!.rows.flatMap((row) => row.differences);
  expect(differences).toContainEqual({ path: 'json.edit', actual: 'null', expected: 'an object' });
});

test('a text is shown with its lines in the order in which they were sent', async () => {
  const read: Handler = ({ state }) => [
    200,
    { copy: 'a\nz', html: state.items.length > 1 ? '<p>b</p>\n' : 'z\na' },
  ];
  const { details } = await runList(TWO_ITEMS, serve(appendNumber, read, true));
  expect(details.proofs[0]!.rows.flatMap((row) => row.differences)).toMatchObject([
    { path: 'json.html', actual: '"z\\na"', expected: '"<p>b</p>\\n"' },
  ]);
});

test('an extra row of a page is shown by its visible text', async () => {
  const row = '<tr class="even"><td align="center"><img alt="" class="badge"> paid in full</td></tr>';
  const read: Handler = ({ state }, tools) => [
    200,
    `<p>${token(tools)}1</p><table>${row.repeat(state.items.length)}</table>`,
  ];
  const { details } = await runList(TWO_ITEMS, serve(appendNumber, read, true));
  expect(details.proofs[0]!.rows.flatMap(({ differences }) => differences)).toMatchObject([
    { path: 'text', actual: '1 × "paid in full"', expected: '2 × "paid in full"' },
  ]);
});

test('every outcome is listed, and a rare loss comes before a frequent conflict', async () => {
  let races = 0;
  const write = exclusive(() => (++races % 8 === 0 ? [200] : [200, { error: 'conflict' }]));
  const { details } = await runList(twice(), serve(write, readState, true));
  const [loss, conflict] = details.proofs[0]!.outcomes!;
  expect(loss!.rows.filter(({ differs }) => differs)).toMatchObject([{ do: 'GET /{fresh}' }]);
  expect(loss!.refusal).toBeUndefined();
  expect(conflict).toMatchObject({ refusal: { status: 200 } });
  expect(conflict!.count).toBeGreaterThan(loss!.count!);
  expect(details.proofs[0]!.trial).toBe(loss!.trial);
});

test('a rare outcome that has nothing to do with concurrency is no violation', async () => {
  // It occurs in an early race, and then only after the least number of further references.
  let reads = 0;
  let hasRaced = false;
  const write: Handler = async ({ state }, { sleep }) => {
    hasRaced ||= state.isBusy === true;
    state.isBusy = true;
    await sleep();
    state.isBusy = false;
    return (state.count++, [200]);
  };
  const read: Handler = ({ state }) => {
    state.expires ??= hasRaced && state.count === 2 && reads++ % 50 === 0 ? 1 : 0;
    return [200, { count: state.count, hasWon: state.expires === 1 }];
  };
  const { verdict, summary } = await runList(twice(), serve(write, read, false));
  expect(verdict, summary).toBe('valid');
  expect(reads).toBeGreaterThan(50);
});

test.each<[string, readonly object[], Handler, RegExp]>([
  [
    'a page that is masked whole',
    twice(),
    (_, { random }) => [
      200,
      Array.from({ length: 8 }, () => `<p>${['ant', 'bee', 'cat', 'dog', 'elk'][random(5)]}</p>`).join(''),
    ],
    /^the body of GET \/\{fresh\} was not compared, because too much of it differs.*`ignore`/m,
  ],
  [
    'a body that cannot be decoded',
    twice(),
    () => [200, Buffer.from([0x1f, 0x9d, 0x90]), { 'content-encoding': 'compress' }],
    /^the body of GET \/\{fresh\} was not compared, because it could not be decoded .*compress/m,
  ],
  [
    'a server error without concurrency',
    twice(),
    ({ state }) => [state.count === 1 ? 500 : 200, { count: state.count }],
    /server error without concurrency: GET \/\{fresh\} got 500/,
  ],
  [
    'a selector that matches nothing',
    [twice()[0]!, { ...READ, ok: { 200: 'json.cuont' } }],
    readState,
    /the selector in `ok` found nothing but null in the replies to GET/,
  ],
  [
    'a selected result that is masked',
    [twice()[0]!, { ...READ, ok: { 200: 'json.stamp' } }],
    ({ state }, { random }) => [200, { count: state.count, stamp: random(1e6) }],
    /the result that `ok` selects for GET \/\{fresh\} differs between repeats/,
  ],
])('a result tells of %s', async (_, list, read, warning) => {
  const write: Handler = ({ state }) => (state.count++, [200]);
  const { verdict, summary, warningText } = await runList(list, serve(write, read, false));
  // Such a read is the only one that could show the write.
  expect(verdict, summary).toBe(warning.source.includes('the body') ? 'unknown' : 'valid');
  expect(warningText).toMatch(warning);
  expect(warningText).not.toContain('add a request that reads');
});
