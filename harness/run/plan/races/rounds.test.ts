/** Which scenarios a plain list gets, in what order, and what a run says if it cannot finish them. */
import { expect, test } from 'vitest';
import { runList, type Request, type Service, type Tools } from './testing/memory-service.ts';

type Reply = ReturnType<ReturnType<Service>>;

/** Counts the writes to each path. Those to `/racy` lose updates. `override` answers first, unless it returns null. */
const counters =
  (override: (request: Request, tools: Tools) => Reply | null = () => null, ms = 2): Service =>
  (tools) => {
    const counts = new Map<string, number>();
    return async (request) => {
      const key = request.path.join('/');
      const early = counts.get(key) ?? 0;
      const reply = override(request, tools);
      if (reply !== null) return reply;
      if (request.method === 'GET') return [200, { count: early }];

      await tools.sleep(ms);
      counts.set(key, (key.startsWith('racy') ? early : (counts.get(key) ?? 0)) + 1);
      return [204];
    };
  };

const listOf = (...kinds: string[]) =>
  kinds.flatMap((kind) => [{ do: `POST /${kind}/{fresh}` }, { do: `GET /${kind}/{fresh}` }]);
const requestsIn = ({ ops }: { ops: readonly { type: string }[] }) =>
  ops.filter(({ type }) => type === 'invoke').length;
const verdictsOf = ({ details }: Awaited<ReturnType<typeof runList>>) => [
  ...new Set(
    details.scenarios.filter(({ kind }) => kind !== 'start').map(({ kind, verdict }) => `${kind} ${verdict}`),
  ),
];

test('a race at the end of the list is announced in the first round, and is still raced', async () => {
  const { events, ops, details } = await runList(listOf('a', 'b', 'racy'), counters(undefined, 200));
  const announced = events.filter(({ event }) => event.kind === 'race');
  expect(announced).toMatchObject([{ event: { proof: { scenario: 'POST /racy/{fresh} twice' } } }]);
  expect(announced[0]!.ops).toBeLessThan(0.3 * ops.length);
  expect(details.proofs[0]!.trials).toBeGreaterThan(24);
});

test('a seed of a search states its depth in a caveat, which the search prints', async () => {
  const { caveats } = await runList(listOf('a'), counters(), { workload: { copies: 4 } });
  expect(caveats).toMatch(/depth of one seed: at least 26 concurrent trials for each pair of writes \(6%/);
});

test('a slow start costs no rounds', async () => {
  const { details } = await runList(listOf('a'), counters(), { startsAt: 200_000 });
  expect(details.scenarios.map(({ trials }) => trials)).toEqual([50, 48, 48, 48, 3]);
});

test('a slow service gets eight rounds of its writes, and a fast one sixteen of everything', async () => {
  const depthsAt = async (ms: number) => {
    const { details } = await runList(listOf('a'), counters(undefined, ms));
    return details.scenarios.map(({ trials }) => trials);
  };
  expect(await depthsAt(2000)).toEqual([26, 12, 12, 12, 3]);
  expect(await depthsAt(2)).toEqual([50, 48, 48, 48, 3]);
});

test('a named race is the only scenario', async () => {
  const [write, read] = listOf('a');
  expect(verdictsOf(await runList([{ race: [write, write] }, read!], counters()))).toEqual(['pair valid']);
});

test('`time` leaves a verdict only after four rounds', async () => {
  const [write, read] = listOf('a');
  const endAfter = (time: string) =>
    runList([{ race: [write, write] }, read!], counters(undefined, 1000), { time });
  expect(await endAfter('40s')).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('raise `time`'),
  });
  expect(await endAfter('75s')).toMatchObject({
    verdict: 'valid',
    summary: expect.stringMatching(/at least (1\d|2[0-3]) concurrent trials .*% chance/),
  });
});

test('`time` that ends after the writes leaves the other kinds unknown', async () => {
  const result = await runList(listOf('a'), counters(undefined, 1000), { time: '70s' });
  expect(verdictsOf(result)).toEqual(['pair valid', 'users unknown', 'reads unknown']);
  expect(result.summary).toMatch(/no verdict for two users.*raise `time`/);
});

test.each([
  [158, ['POST /buy/{fresh}', 'GET /buy/{fresh}', 'DELETE /tmp']],
  [158, ['POST /buy', 'POST /a/{fresh}', 'GET /a/{fresh}']],
])('a stock of %i lasts for the usual rounds of %j', async (stock, lines) => {
  let sold = 0;
  const { details } = await runList(
    lines.map((line) => ({ do: line })),
    counters(({ method, path }) => (method === 'POST' && path[0] === 'buy' && ++sold > stock ? [409] : null)),
  );
  const pairs = details.scenarios.filter(({ kind }) => kind === 'pair');
  expect(pairs.map(({ verdict }) => verdict)).toEqual(pairs.map(() => 'valid'));
});

test.each([429, 402, 507])(
  'status %i leaves a pass only if every kind of race has had its rounds',
  async (status) => {
    for (const quota of [130, 600]) {
      let count = 0;
      const result = await runList(
        listOf('a'),
        counters(() => (++count > quota ? [status] : null)),
      );
      expect(result.verdict, `${quota}: ${result.summary}`).toBe(quota === 130 ? 'unknown' : 'valid');
      expect(result.details.scenarios[0]!.verdict).toBe('valid');
      expect(result.summary + result.warningText).toContain(String(status));
    }
  },
);

test('a pause is announced with the expected duration', async () => {
  const background: Service = ({ sleep }) => {
    const done = new Set<string>();
    return ({ method, path }) =>
      method === 'GET' ? [200, done.has(path[1]!)] : (void sleep(200).then(() => done.add(path[1]!)), [202]);
  };
  const { events, verdict } = await runList(listOf('a'), background);
  expect(verdict).toBe('valid');
  expect(events.map(({ event }) => event)).toContainEqual({
    kind: 'notice',
    text: expect.stringMatching(/pause of 800 ms; the trials will take about \d+ \w+ of virtual time/),
  });
});

test(
  'a long list leaves out unrelated steps, and still finds its last race',
  { tags: ['deep'] },
  async () => {
    const service = counters(undefined, 500);
    const long = await runList(listOf(...'abcdefghi', 'racy'), service);
    expect(long.anomalies!.map(({ kind }) => kind)).toEqual(['POST /racy/{fresh} twice']);
    expect(requestsIn(long)).toBeLessThan(60 * requestsIn(await runList(listOf('a'), service)));
  },
);

test('a long list keeps a step that only the outcomes show to be needed', { tags: ['deep'] }, async () => {
  const unlocked = new Set<string>();
  const guard = ({ method, path: [kind, name] }: Request): Reply | null =>
    kind === 'unlock'
      ? (unlocked.add(name!), [204])
      : kind === 'racy' && method === 'POST' && !unlocked.has(name!)
        ? [403]
        : null;
  const { details } = await runList(
    [{ do: 'POST /unlock/{fresh}' }, ...listOf(...'abcde', 'racy')].toSpliced(0, 0, ...listOf('z')),
    counters(guard),
  );
  expect(details.proofs).toMatchObject([{ scenario: 'POST /racy/{fresh} twice' }]);
  expect(details.proofs[0]!.hits).toBeGreaterThan(12);
});

test('a race that shows only after a later write is found', async () => {
  const hidden: Service = (tools) => {
    const inner = counters()(tools);
    const opened = new Set<string>();
    return (request) => {
      if (request.path[0] === 'open') return (opened.add(request.path[1]!), [204]);
      return request.method === 'GET' && !opened.has(request.path[1]!) ? [200, {}] : inner(request);
    };
  };
  const { anomalies } = await runList(listOf('racy').toSpliced(1, 0, { do: 'POST /open/{fresh}' }), hidden);
  expect(anomalies!.map(({ kind }) => kind)).toEqual(['POST /racy/{fresh} twice']);
});

test('a pair of writes keeps its signature beside a read with the same path', async () => {
  const call = (name: string) => ({ do: 'POST /racy/{fresh}', json: { name } });
  const reading = counters(({ body }) => (body['name'] === 'read' ? [200] : null));
  const { details } = await runList([call('write'), { ...call('read'), readOnly: true }], reading);
  expect(details.scenarios.map(({ name }) => name).filter((name) => name.includes('twice'))).toEqual([
    'POST /racy/{fresh} twice',
    expect.stringMatching(/^POST \/racy\/\{fresh\} twice #\w{4}$/),
  ]);
});

test('a count of pages may step during a race', { tags: ['deep'] }, async () => {
  const warnings: string[] = [];
  for (const size of [90, 100, 110]) {
    let posts = 0;
    const paged: Service =
      () =>
      ({ method }) =>
        method === 'POST' ? (posts++, [201]) : [200, { posts, pages: Math.ceil(posts / size) }];
    const { verdict, summary, warningText } = await runList(
      [{ do: 'POST /posts' }, { do: 'GET /posts' }],
      paged,
    );
    expect(verdict, summary).toBe('valid');
    warnings.push(warningText);
  }
  expect(warnings.join()).toContain('too rarely to blame concurrency');
});

test('no trial leaves out the write that frees a slot', async () => {
  const slots: Service = () => {
    const holders = new Map<string, string>();
    return ({ method, path: [action, name = ''] }) => {
      if (method === 'GET') return [200, { state: holders.get(name) ?? 'none' }];
      const held = [...holders].filter(([other, state]) => state === 'held' && other !== name);
      if (action === 'hold' && held.length > 3) return [503];
      return (holders.set(name, action === 'hold' ? 'held' : 'released'), [200]);
    };
  };
  const [hold, read] = listOf('hold');
  const list = [hold!, read!, { do: 'POST /release/{fresh}' }];
  const { ops } = await runList(list, slots, { time: '20s' });
  expect(ops.filter(({ f, value }) => f === 'trial' && 'isShort' in (value as object))).toEqual([]);
});

test('what another pair has left in a shared queue is no race', async () => {
  const queue: Service = () => {
    let jobs: string[] = [];
    return ({ method, path: [action], body }) => {
      if (method === 'DELETE') jobs = [];
      else if (action === 'pop') return [200, { job: jobs.shift() ?? null }];
      else if (method === 'POST') jobs.push(body['job']);
      return [200, method === 'GET' ? jobs : ''];
    };
  };
  const list = [
    { do: 'DELETE /queue' },
    { do: 'POST /queue', json: { job: '{fresh}' } },
    { do: 'POST /pop' },
    { do: 'GET /queue' },
  ];
  const { verdict, summary } = await runList(list, queue);
  expect(verdict, summary).toBe('valid');
});

test('an order may find a shared lock held or free', async () => {
  const lock: Service = () => {
    let holder: string | null = null;
    return ({ method, body }) => {
      if (method === 'POST' && holder !== null && holder !== body['who']) return [423];
      if (method !== 'GET') holder = body['who'] ?? null;
      return [200, method === 'GET' ? { holder } : ''];
    };
  };
  const { verdict, summary } = await runList(
    [{ do: 'DELETE /lock' }, { do: 'POST /lock', json: { who: '{fresh}' } }, { do: 'GET /lock' }],
    lock,
  );
  expect(verdict, summary).toBe('valid');
});

test('a lost edit is found although the revisions in its replies already rule out every order', async () => {
  const wiki: Service = ({ sleep }) => {
    const pages = new Map<string, { text: string; revision: string }>();
    let revisions = 0;
    return async ({ method, path: [, name = ''] }) => {
      const page = pages.get(name) ?? { text: '', revision: `r${revisions++}` };
      if (method === 'GET') return [200, { text: page.text }];
      await sleep();
      pages.set(name, { text: `${page.text}x`, revision: `r${revisions++}` });
      return [200, { base: page.revision, saved: pages.get(name)!.revision }];
    };
  };
  const { anomalies } = await runList(listOf('a'), wiki);
  expect(anomalies!.map(({ kind }) => kind)).toEqual(['POST /a/{fresh} twice']);
});

test.each([
  ['POST', {}, 'unknown'],
  ['GET', {}, 'unknown'],
  ['POST', { ok: 401 }, 'valid'],
  ['GET', { ok: 401 }, 'valid'],
])('a list whose %s always gets 401 with %j is %s', async (failing, fields, verdict) => {
  const result = await runList(
    [...listOf('a'), { do: `${failing} /b/{fresh}`, ...fields }],
    counters(({ path }) => (path[0] === 'b' ? [401] : null)),
  );
  expect(result.verdict, result.summary).toBe(verdict);
  if (verdict === 'valid') return;
  expect(result.summary).toContain(`own order: ${failing} /b/{fresh} got 401`);
  expect(requestsIn(result)).toBeLessThan(30);
});

const SESSION_LIST = [
  { do: 'POST /login', take: { session: 'cookies' } },
  { do: 'POST /items', headers: { cookie: '{session}' } },
  { do: 'GET /items', headers: { cookie: '{session}' } },
];
const login = ({ random }: Tools): Reply => [
  204,
  '',
  { 'set-cookie': `sid=s${1e8 + random(1e8)}x${random(1e9)}` },
];

test('no baseline creates the row whose absence a race needs', async () => {
  const lazy: Service = (tools) => {
    const carts: string[] = [];
    return async ({ method, path, headers: { cookie = '' } }) => {
      if (path[0] === 'login') return login(tools);
      const isNew = !carts.includes(cookie);
      if (method === 'POST') await tools.sleep();
      if (isNew) carts.push(cookie);
      return method === 'POST' ? [201] : [200, { carts: carts.filter((one) => one === cookie).length }];
    };
  };
  expect((await runList(SESSION_LIST, lazy)).anomalies!.map(({ kind }) => kind)).toContain(
    'POST /items twice',
  );
});

test.each([false, true])('a read with a credential may still show all items (bug: %s)', async (bug) => {
  const shared: Service = (tools) => {
    let items: object[] = [];
    return async ({ method, path }) => {
      if (path[0] === 'login') return login(tools);
      if (method === 'GET') return [200, items];
      const early = items;
      await tools.sleep();
      items = [...(bug ? early : items), { text: 'hello' }];
      return [201];
    };
  };
  const { verdict, summary } = await runList(
    SESSION_LIST.with(1, { race: [SESSION_LIST[1], SESSION_LIST[1]] } as never),
    shared,
  );
  expect(verdict, summary).toBe(bug ? 'invalid' : 'valid');
});

test.each([
  ['processing', 'valid'],
  ['paid', 'invalid'],
])('a read that sees the state `%s` without its receipt is %s', async (state, expected) => {
  const payments: Service = ({ sleep }) => {
    const orders = new Map<string, object>();
    return async ({ method, path: [, name = ''] }) => {
      if (method === 'GET') return [200, orders.get(name) ?? { state: 'open', receipt: 0 }];
      if (orders.has(name)) return [409];
      orders.set(name, { state, receipt: 0 });
      await sleep(5);
      orders.set(name, { state: 'paid', receipt: 1 });
      return [200];
    };
  };
  const { verdict, warningText } = await runList(listOf('a'), payments);
  expect(verdict).toBe(expected);
  expect(warningText.includes('in progress')).toBe(expected === 'valid');
});

test.each([false, true])('two users who sign up together get tokens of their own (bug: %s)', async (bug) => {
  const tokens: string[] = [];
  const signUp: Service =
    ({ sleep, random }) =>
    async ({ method }) => {
      if (method === 'GET') return [200];
      const own = tokens[tokens.push(`t${1e8 + random(1e8)}x${1e8 + random(1e8)}`) - 1];
      await sleep();
      return [201, '', { 'set-cookie': `sid=${bug ? tokens.at(-1) : own}` }];
    };
  const list = [{ do: 'POST /users/{fresh}', take: { session: 'cookies' } }, SESSION_LIST[2]!];
  const { anomalies = [], ops } = await runList(list, signUp);
  expect(anomalies.map(({ summary }) => summary)).toEqual(
    bug ? [expect.stringMatching(/^POST .* for two users: one user got another's data/)] : [],
  );
  expect(tokens.filter((token) => JSON.stringify(ops.slice(-500)).includes(token))).toEqual([]);
});

test('a write may name the latest user if a read shares that field', async () => {
  const board =
    (hasRead: boolean): Service =>
    ({ sleep }) => {
      let latest = '';
      return async ({ method, path }) => {
        if (method === 'POST') latest = path[1]!;
        await sleep();
        return [200, method === 'POST' || hasRead ? { latest } : {}];
      };
    };
  expect((await runList(listOf('a'), board(true))).verdict).toBe('valid');
  expect(verdictsOf(await runList(listOf('a'), board(false)))).toContain('users invalid');
});

test("a user may take the other's job from a shared queue", async () => {
  const queue: Service = ({ sleep }) => {
    const jobs: string[] = [];
    let open = 0;
    return async ({ path: [action, name] }) => {
      if (action === 'push') return (jobs.splice(0, jobs.length - 1), jobs.push(name!), [204]);
      // Of two overlapping requests, the later one is served first.
      await sleep(open++ === 0 ? 10 : 1);
      open--;
      return [200, { job: jobs.shift() ?? null }];
    };
  };
  const result = await runList([{ do: 'POST /push/{fresh}' }, { do: 'POST /pop/{fresh}' }], queue);
  expect(verdictsOf(result)).toContain('users valid');
});

/** Answers the copies of a burst. `open` is the number of them in progress. */
type Copy = (counts: { open: number; done: number }, tools: Tools) => Promise<Awaited<Reply>>;

const BURSTS: Record<string, readonly [Copy, string, RegExp?]> = {
  'a limit holds': [async (counts, { sleep }) => (await sleep(), [counts.done++ < 5 ? 201 : 403]), 'valid'],
  'a limit is exceeded': [
    async (counts, { sleep }) => (counts.done >= 5 ? [403] : (await sleep(), counts.done++, [201])),
    'invalid',
  ],
  'a limit of attempts is exceeded': [
    async (counts, { sleep }) => (counts.done >= 5 ? [429] : (await sleep(), counts.done++, [201])),
    'invalid',
  ],
  'a pool runs dry': [
    async ({ open }, { sleep }) => (await (open > 10 ? new Promise(() => {}) : sleep()), [201]),
    'invalid',
  ],
  'a pool fails': [async ({ open }, { sleep }) => (await sleep(), [open > 10 ? 500 : 201]), 'invalid'],
  'load is shed': [
    async ({ open }, { sleep }) => (await sleep(), [open > 10 ? 503 : 201]),
    'valid',
    /got 503/,
  ],
  'work is queued': [
    async ({ open }, { sleep }) => (await sleep(), [open > 10 ? 202 : 201]),
    'valid',
    /got 202/,
  ],
  'a backlog overflows': [
    async ({ open }, { sleep }) => (open > 10 ? undefined : (await sleep(), [201])),
    'valid',
    /got no reply/,
  ],
  'a slow service takes turns': [async ({ open }, { sleep }) => (await sleep(open * 1000), [201]), 'valid'],
};

test.each(Object.entries(BURSTS))('a burst in which %s', async (_, [copy, expected, warning = /^/]) => {
  const service: Service = (tools) => {
    const all = new Map<string, { open: number; done: number }>();
    return async ({ path: [, name = ''] }) => {
      const counts = all.get(name) ?? all.set(name, { open: 0, done: 0 }).get(name)!;
      counts.open++;
      return copy(counts, tools).finally(() => counts.open--);
    };
  };
  const result = await runList(listOf('a').slice(0, 1), service, { workload: { copies: 32 } });
  expect(verdictsOf(result)).toEqual(['pair valid', 'users valid', `burst ${expected}`]);
  expect(result.warningText).toMatch(warning);
  // A known race of the duplicate must not hide what two copies cannot show.
  if (expected === 'invalid') expect(result.anomalies![0]!.alias).not.toBe('POST /a/{fresh} twice');
});

type Limit = readonly [fields: object, accepted: (id: number) => Awaited<Reply>, refused: Awaited<Reply>];

const LIMITS: Record<string, Limit> = {
  'a lockout': [{ ok: 401 }, () => [401], [429]],
  'a listed lockout': [{ ok: [401, 423] }, () => [401], [423]],
  'a result': [{ ok: { 200: 'json.ok' } }, () => [200, { ok: true }], [200, { ok: false }]],
  'a listed refusal': [
    { refused: 302 },
    () => [302, '', { location: '/sent' }],
    [302, '', { location: '/upgrade' }],
  ],
  'a redirect': [{}, () => [302, '', { location: '/sent' }], [302, '', { location: '/upgrade' }]],
  'a redirect to an ID': [
    {},
    (id) => [302, '', { location: `/orders/${id}` }],
    [302, '', { location: '/upgrade' }],
  ],
};

test.each(
  Object.keys(LIMITS).flatMap((name) => ['exact', 'strict', 'racy'].map((how) => [name, how] as const)),
)('a burst meets a limit that shows in %s, and is %s', async (name, how) => {
  const [fields, accepted, refused] = LIMITS[name]!;
  const service: Service = ({ sleep }) => {
    const all = new Map<string, { open: number; done: number }>();
    let id = 0;
    return async ({ path: [, key = ''] }) => {
      const counts = all.get(key) ?? all.set(key, { open: 0, done: 0 }).get(key)!;
      // A strict service also refuses while three others are in progress.
      if (counts.done >= 5 || (how === 'strict' && counts.open >= 3)) return (await sleep(), refused);
      counts.open++;
      if (how !== 'racy') counts.done++;
      await sleep();
      if (how === 'racy') counts.done++;
      counts.open--;
      return accepted(++id);
    };
  };
  const result = await runList([{ do: 'POST /a/{fresh}', ...fields }], service, { workload: { copies: 32 } });
  expect(verdictsOf(result)).toEqual([
    'pair valid',
    'users valid',
    `burst ${how === 'racy' ? 'invalid' : 'valid'}`,
  ]);
  if (how === 'racy') expect(result.anomalies![0]!.alias).not.toBe('POST /a/{fresh} twice');
});

test('a lockout that also answers 401 when it is busy passes with the edit that its finding suggests', async () => {
  const service: Service = ({ sleep }) => {
    const all = new Map<string, { isBusy: boolean; failures: number }>();
    return async ({ method, path: [, key = ''] }) => {
      if (method === 'GET') return [200];
      const card = all.get(key) ?? all.set(key, { isBusy: false, failures: 0 }).get(key)!;
      if (card.isBusy) return [401];
      card.isBusy = true;
      await sleep();
      card.isBusy = false;
      return [++card.failures > 3 ? 423 : 401];
    };
  };
  const runWith = (fields: object) =>
    runList([{ do: 'POST /a/{fresh}', ...fields }, { do: 'GET /a' }], service, { workload: { copies: 32 } });

  expect((await runWith({ ok: 401 })).details.proofs).toMatchObject([
    { kind: 'burst', refusal: { status: 401 } },
  ]);
  const { verdict, warningText } = await runWith({ ok: 401, refused: 401 });
  expect([verdict, warningText]).toEqual(['valid', expect.stringContaining('its reads were not compared')]);
});

test.each([
  [false, 'valid'],
  [true, 'invalid'],
])(
  'a third answer in a burst is a refusal, and hides no exceeded limit (exceeded: %s)',
  async (isRacy, verdict) => {
    const service: Service = ({ sleep }) => {
      const all = new Map<string, { open: number; sold: number }>();
      return async ({ path: [, key = ''] }) => {
        const counts = all.get(key) ?? all.set(key, { open: 0, sold: 0 }).get(key)!;
        if (counts.open >= 8) return [200, { result: 'busy' }];

        const early = counts.sold;
        counts.open++;
        await sleep();
        counts.open--;
        if ((isRacy ? early : counts.sold) >= 3) return [200, { result: 'full' }];
        counts.sold++;
        return [200, { result: 'booked' }];
      };
    };
    const list = [{ do: 'POST /a/{fresh}', ok: { 200: 'json.result' } }];
    expect(verdictsOf(await runList(list, service, { workload: { copies: 32 } }))).toContain(
      `burst ${verdict}`,
    );
  },
);

test.each([
  ['outlast the burst', Infinity, 'invalid', false],
  ['end within the pause', 200, 'valid', true],
] as const)('a burst exceeds a limit of running jobs that %s', async (_, duration, verdict, isBlind) => {
  const service: Service = ({ sleep, now }) => {
    const all = new Map<string, number[]>();
    return async ({ method, path: [, key = ''] }) => {
      const starts = all.get(key) ?? all.set(key, []).get(key)!;
      const running = starts.filter((start) => now() - start < duration).length;
      if (method === 'GET') return [200, { running, done: starts.length - running }];

      await sleep();
      if (running >= 3) return [409];
      starts.push(now());
      return [201];
    };
  };
  const list = [{ do: 'POST /jobs/{fresh}' }, { do: 'GET /jobs/{fresh}' }];
  const result = await runList(list, service, { workload: { copies: 32 } });

  expect(verdictsOf(result)).toContain(`burst ${verdict}`);
  expect(result.caveats.includes('would not show in a burst of POST /jobs/{fresh}')).toBe(isBlind);
});

test.each([
  ['has short jobs', 403, 200, 'valid'],
  ['has short jobs', 500, 200, 'invalid'],
  ['has no background work', 403, 0, 'invalid'],
] as const)(
  'if a service %s, status %i for a fourth running job is judged',
  async (_, status, duration, verdict) => {
    const service: Service = ({ sleep, now }) => {
      const all = new Map<string, number[]>();
      return async ({ method, path: [, key = ''] }) => {
        const ends = all.get(key) ?? all.set(key, []).get(key)!;
        const running = ends.filter((end) => now() < end).length;
        if (method === 'GET') return [200, { running, done: ends.length - running }];
        if (running >= 3) return [status];

        const job = ends.push(Infinity) - 1;
        await sleep(5);
        ends[job] = now() + duration;
        return [201];
      };
    };
    const result = await runList(listOf('jobs'), service, { workload: { copies: 32 } });

    expect(verdictsOf(result)).toContain(`burst ${verdict}`);
    if (verdict === 'valid') expect(result.warningText).toContain('its reads were not compared');
  },
);

test.each([
  ['does every job', Infinity, 'valid'],
  ['drops a job', 30, 'invalid'],
] as const)(
  'a burst waits for one worker that needs longer than `settle`, and %s',
  async (_, room, verdict) => {
    const service: Service = ({ now }) => {
      const all = new Map<string, number[]>();
      return ({ method, path: [, key = ''] }) => {
        const ends = all.get(key) ?? all.set(key, []).get(key)!;
        const done = ends.filter((end) => end <= now()).length;
        if (method === 'GET') return [200, { done }];

        if (ends.length - done < room) ends.push(Math.max(now(), ends.at(-1) ?? 0) + 600);
        return [202];
      };
    };
    const result = await runList(listOf('jobs'), service, { workload: { copies: 32 } });
    expect(verdictsOf(result)).toContain(`burst ${verdict}`);
  },
);

test.each([
  ['a later leak is a finding of its own', {}, 'GET /b/{fresh}', ['a', 'b']],
  [
    'a value that is taken but not used hides no leak',
    { take: { who: 'json.name' } },
    'GET /b/{fresh}',
    ['a', 'b'],
  ],
  ['a correct read of a leaked value is not blamed', { take: { who: 'json.name' } }, 'GET /c/{who}', ['a']],
])('after a leak between two users, %s', async (_, fields, later, expected) => {
  const service: Service = ({ sleep }) => {
    const current = new Map<string, string>();
    return async ({ method, path: [page = '', name = ''] }) => {
      if (method === 'POST') return [204];
      current.set(page, name);
      await sleep(20);
      return [200, { name: page === 'c' ? name : current.get(page)! }];
    };
  };
  const list = [{ do: 'POST /a/{fresh}' }, { do: 'GET /a/{fresh}', ...fields }, { do: later }];
  const { anomalies = [], details } = await runList(list, service);
  expect(anomalies.map(({ kind }) => kind).sort()).toEqual(
    expected.map((page) => `GET /${page}/{fresh} for two users`),
  );
  // Both leaks occur in nearly every trial, so a rare hit would mean that the first has hidden the second.
  for (const { hits, trials } of details.proofs) expect(hits).toBeGreaterThan(trials / 2);
});

test('a late read of two users is unknown, unless the plan has `settle`', async () => {
  const service: Service = ({ sleep, now }) => {
    const shownAt = new Map<string, number>();
    const open = new Set<string>();
    return async ({ method, path: [, name = ''] }) => {
      if (method === 'GET') return [200, { name: now() >= (shownAt.get(name) ?? Infinity) ? name : null }];
      open.add(name);
      await sleep();
      shownAt.set(name, open.size > 1 ? now() + 3000 : 0);
      open.delete(name);
      return [204];
    };
  };
  expect(await runList(listOf('a'), service)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(
      /stale .*GET \/a\/\{fresh\} at json.name: null instead of "\{fresh\}".*`settle`/,
    ),
  });
  expect((await runList(listOf('a'), service, { settle: '10s' })).verdict).toBe('valid');
});

test.each([
  ['laptop', 'valid', true],
  ['{fresh}', 'invalid', false],
])(
  'a leak of the label %s is %s, and only a read without a mark gets a note',
  async (label, expected, isBlind) => {
    const leaking: Service = ({ sleep }) => {
      const labels = new Map<string, string>();
      let current = '';
      return async ({ method, path: [, user = '', sent = ''] }) => {
        if (method === 'PUT') return (labels.set(user, sent), [204]);
        current = user;
        await sleep();
        return [200, { label: labels.get(current) ?? null }];
      };
    };
    const list = [{ do: `PUT /keys/{fresh}/${label}` }, { do: 'GET /keys/{fresh}' }];
    const { verdict, caveats } = await runList(list, leaking);

    expect(verdict).toBe(expected);
    expect(caveats.includes('would not show in GET /keys/{fresh}')).toBe(isBlind);
  },
);

test.each(['before', 'after'])(
  'serial IDs %s a race that were equal by chance are no outcome',
  async (place) => {
    const ids = { a: 0, b: 0 };
    const service = counters(({ path: [table] }) => {
      if (table !== 'a' && table !== 'b') return null;
      // A rollback leaves a gap in one sequence, after the race has been confirmed.
      if (table === 'a' && ids.a === 50) ids.a++;
      return [201, { id: ++ids[table] }];
    });
    const [write, read] = listOf('racy') as [object, object];
    const parts = [[{ do: 'POST /a/{fresh}' }, { do: 'POST /b/{fresh}' }], [{ race: [write, write] }]];
    const { details } = await runList(
      [...(place === 'before' ? parts : parts.toReversed()).flat(), read],
      service,
    );

    const paths = details.proofs[0]!.outcomes.map(({ rows }) =>
      rows.flatMap(({ differences }) => differences.map(({ path }) => path)),
    );
    expect(paths).toEqual([['json.count']]);
    expect(ids.a - ids.b).toBe(1);
  },
);

test.each([
  ['the write', true],
  ['the clock', false],
])('a token that %s renews decides whether a distant read races', async (cause, isRaced) => {
  let writes = 0;
  const service = counters(({ method, path: [name] }, { now }) => {
    if (method === 'POST') writes++;
    const serial = cause === 'the write' ? writes : Math.floor(now() / 1000);
    return name === 'form' ? [200, { stamp: `s${serial}x` }] : null;
  });
  const { details } = await runList([{ do: 'GET /form' }, ...listOf('a')], service, { time: '100s' });
  expect(details.scenarios.some(({ name }) => name === 'POST /a/{fresh} vs. GET /form')).toBe(isRaced);
});
