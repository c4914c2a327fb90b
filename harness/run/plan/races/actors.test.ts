/** The races between different actors, distant requests and the first requests of a process. Each service is tried with and without its bug. */
import { describe, expect, test } from 'vitest';
import { runList, type Request, type Service, type Tools } from './testing/memory-service.ts';

type Handle = (request: Request) => ReturnType<ReturnType<Service>>;
type Case = readonly [
  list: readonly object[],
  create: (tools: Tools, bug: boolean) => Handle,
  found: readonly string[],
];

const OWN_NOTES = [{ do: 'POST /notes/{fresh}' }, { do: 'GET /notes/{fresh}' }];

/** The requests of one user take turns, so only two users can lose a note. */
const notes =
  (show: (own: readonly string[], all: readonly string[], user: string, tools: Tools) => unknown): Case[1] =>
  (tools, bug) => {
    let stored: string[] = [];
    const turns = new Map<string, Promise<unknown>>();
    return async ({ method, path: [, user = ''] }) => {
      if (method === 'GET')
        return [
          200,
          show(
            stored.filter((one) => one === user),
            stored,
            user,
            tools,
          ),
        ];

      const key = bug ? user : '';
      const turn = Promise.resolve(turns.get(key)).then(async () => {
        const early = stored;
        await tools.sleep();
        stored = [...early, user];
      });
      turns.set(key, turn);
      await turn;
      return [201, { total: stored.length }];
    };
  };

const seats =
  (isGuestKnown: (request: Request, guests: ReadonlyMap<string, string>) => string | undefined): Case[1] =>
  ({ sleep, random }, bug) => {
    const sessions = new Map<string, string>();
    const events: string[][] = [];
    return async (request) => {
      const {
        method,
        path: [kind, id],
        body,
      } = request;
      if (kind === 'signup') {
        const token = `t${1e8 + random(1e8)}x${random(1e9)}`;
        return (sessions.set(token, body['name']), [201, { token }]);
      }
      if (kind === 'events') return [201, { id: events.push([]) - 1 }];

      const booked = events[Number(id ?? body['event'])]!;
      if (method === 'GET') return [200, { sold: booked.length }];
      const guest = isGuestKnown(request, sessions);
      if (guest === undefined) return [401];

      const wasFull = booked.length > 0;
      await sleep();
      if (booked.includes(guest) || (bug ? wasFull : booked.length > 0)) return [409];
      return (booked.push(guest), [201]);
    };
  };
const EVENT = { do: 'POST /events', take: { event: 'json.id' } };
const SOLD = { do: 'GET /seats/{event}' };

const CASES: Record<string, Case> = {
  'a count of a user is lost': [
    OWN_NOTES,
    notes((own, all, user) => ({ user, mine: own.length, total: all.length, latest: all.at(-1) })),
    ['GET /notes/{fresh} for two users'],
  ],
  'a line of a page is lost, beside its heading, a token and a feed': [
    OWN_NOTES,
    notes(
      (own, all, user, { random }) =>
        `<h1>Notes of ${user}</h1><input value="k${random(1e9)}"><ul>${own.map(() => '<li>Call back</li>').join('')}</ul>` +
        `<p>${all.length} notes in all</p><ul>${all
          .slice(-3)
          .map((name) => `<li>new: ${name}</li>`)
          .join('')}</ul>`,
    ),
    ['GET /notes/{fresh} for two users'],
  ],
  'a count is lost beside random choices': [
    OWN_NOTES,
    notes((own, _, __, { random }) => ({
      mine: own.length,
      tip: random(3),
      colour: ['red', 'blue'][random(2)],
      rank: random(40),
    })),
    ['GET /notes/{fresh} for two users'],
  ],
  'two guests in the body get the last seat': [
    [EVENT, { do: 'POST /seats/{event}', json: { guest: '{fresh}' } }, SOLD],
    seats(({ body }) => body['guest']),
    ['POST /seats/{event} by two actors'],
  ],
  'two guests with their own tokens get the last seat of an event in the body': [
    [
      { do: 'POST /signup', json: { name: '{fresh}' }, take: { token: 'json.token' } },
      EVENT,
      { do: 'POST /seats', json: { event: '{event}' }, headers: { authorization: '{token}' } },
      SOLD,
    ],
    seats(({ headers }, sessions) => sessions.get(headers['authorization']!)),
    ['POST /seats by two actors'],
  ],
  'two buyers with their own carts get the last item': [
    [
      { do: 'POST /products', take: { product: 'json.id' } },
      { do: 'POST /carts', take: { cart: 'json.id' } },
      { do: 'POST /items/{cart}', json: { product: '{product}' } },
      { do: 'POST /checkout/{cart}' },
      { do: 'GET /stock/{product}' },
    ],
    ({ sleep }, bug) => {
      const stock: number[] = [];
      const carts: (number | undefined)[] = [];
      return async ({ path: [kind, id], body }) => {
        if (kind === 'products') return [201, { id: stock.push(1) - 1 }];
        if (kind === 'carts') return [201, { id: carts.push(undefined) - 1 }];
        if (kind === 'stock') return [200, { left: stock[Number(id)] }];
        if (kind === 'items') return ((carts[Number(id)] = Number(body['product'])), [204]);

        const product = carts[Number(id)];
        if (product === undefined || stock[product] === 0) return [409];
        carts[Number(id)] = undefined;
        if (bug) await sleep();
        stock[product]!--;
        return (await sleep(), [201]);
      };
    },
    ['POST /checkout/{cart} by two actors with the same {product}'],
  ],
  'a set under a fresh name loses a member': [
    [{ do: 'POST /tags/{fresh}', json: { tag: '{fresh}' } }, { do: 'GET /tags/{fresh}' }],
    ({ sleep }, bug) => {
      const sets = new Map<string, string[]>();
      return async ({ method, path: [, key = ''], body }) => {
        const early = sets.get(key) ?? [];
        if (method === 'GET') return [200, early];
        await sleep();
        return (sets.set(key, [...new Set([...(bug ? early : (sets.get(key) ?? [])), body['tag']])]), [204]);
      };
    },
    ['POST /tags/{fresh} by two actors'],
  ],
  'a read that is listed before the write fills its cache with old data': [
    [
      { do: 'GET /offer/{fresh}' },
      { do: 'POST /clear/{fresh}' },
      { do: 'PUT /price/{fresh}' },
      { do: 'GET /price/{fresh}' },
    ],
    ({ sleep }, bug) => {
      const prices = new Set<string>();
      const cache = new Map<string, boolean>();
      return async ({ method, path: [kind, key = ''] }) => {
        if (kind === 'price' && method === 'PUT') await sleep().then(() => prices.add(key));
        if (method !== 'GET') return (cache.delete(key), [204]);

        const early = prices.has(key);
        if (kind === 'price' || cache.has(key)) return [200, kind === 'price' ? early : cache.get(key)];
        await sleep();
        if (bug || early === prices.has(key)) cache.set(key, early);
        return [200, early];
      };
    },
    ['PUT /price/{fresh} vs. GET /offer/{fresh}'],
  ],
  'the cache of a feed that all trials share stays stale': [
    [{ do: 'POST /posts', json: { title: '{fresh}' } }, { do: 'GET /posts' }],
    ({ sleep }, bug) => {
      const posts: object[] = [];
      let cached: object[] | undefined;
      return async ({ method, body }) => {
        if (method === 'POST') return (await sleep(), posts.push(body), (cached = undefined), [200]);
        if (cached !== undefined) return [200, cached];

        const early = posts.slice(-5);
        await sleep();
        return [200, (cached = bug ? early : posts.slice(-5))];
      };
    },
    ['POST /posts vs. GET /posts'],
  ],
  'a list of reads meets a table that is still loading': [
    [{ do: 'GET /rates' }],
    ({ sleep }, bug) => {
      let rate: number | undefined;
      let loading: Promise<unknown> | undefined;
      return async () => {
        if (!bug || loading === undefined) await (loading ??= sleep().then(() => (rate = 2)));
        return [200, { rate: rate ?? null }];
      };
    },
    ['GET /rates in a new process'],
  ],
  'a server error and a lost update are two findings': [
    [{ race: [{ do: 'POST /n/{fresh}' }, { do: 'POST /n/{fresh}' }] }, { do: 'GET /n/{fresh}' }],
    ({ sleep, random }, bug) => {
      const counts = new Map<string, number>();
      return async ({ method, path: [, key = ''] }) => {
        const early = counts.get(key) ?? 0;
        if (method === 'GET') return [200, early];
        await sleep();
        if ((counts.get(key) ?? 0) > early && (!bug || random(2) === 0)) return [bug ? 500 : 503];
        return (counts.set(key, early + 1), [204]);
      };
    },
    ['POST /n/{fresh} twice', 'POST /n/{fresh} twice: status 500'],
  ],
  'a read of half a write is not excused by the background work of another': [
    [{ do: 'POST /join/{fresh}' }, { do: 'POST /move/{fresh}' }, { do: 'GET /user/{fresh}' }],
    ({ sleep }, bug) => {
      const users = new Map<string, { from: number; to: number; isGreeted: boolean }>();
      return async ({ path: [kind, key = ''] }) => {
        const user = users.get(key) ?? users.set(key, { from: 9, to: 0, isGreeted: false }).get(key)!;
        if (kind === 'join') void sleep(100).then(() => (user.isGreeted = true));
        if (kind !== 'move') return [200, kind === 'user' ? { ...user } : ''];
        if (!bug) await sleep();
        user.from--;
        if (bug) await sleep();
        return (user.to++, [204]);
      };
    },
    ['POST /move/{fresh} vs. GET /user/{fresh}'],
  ],
  'a list of open tickets has a closed one': [
    [{ do: 'POST /close/{fresh}' }, { do: 'GET /open/{fresh}' }],
    ({ sleep }, bug) => {
      const closed = new Set<string>();
      return async ({ method, path: [, key = ''] }) => {
        if (method === 'POST') return (await sleep(), closed.add(key), [204]);
        const isOpen = !closed.has(key);
        if (bug) await sleep();
        return [200, isOpen ? [{ status: closed.has(key) ? 'closed' : 'open' }] : []];
      };
    },
    ['POST /close/{fresh} vs. GET /open/{fresh}'],
  ],
  'two reads may see both counts, but must not lose one': [
    [{ do: 'GET /views/{fresh}' }, { do: 'GET /count/{fresh}' }],
    ({ sleep }, bug) => {
      const views = new Map<string, number>();
      return async ({ path: [kind, key = ''] }) => {
        const early = views.get(key) ?? 0;
        if (kind === 'count') return [200, early];
        await sleep();
        views.set(key, (bug ? early : (views.get(key) ?? 0)) + 1);
        await sleep();
        return [200, { views: views.get(key) }];
      };
    },
    ['GET /views/{fresh} twice'],
  ],
};

describe.each(Object.entries(CASES))('%s', (_, [list, create, found]) => {
  test.each([false, true])('bug: %s', async (bug) => {
    const { verdict, summary, anomalies = [] } = await runList(list, (tools) => create(tools, bug));
    expect(anomalies.map(({ kind }) => kind)).toEqual(bug ? found : []);
    expect(verdict, summary).toBe(bug ? 'invalid' : 'valid');
  });
});

test('a second actor without a right to the target is left out', async () => {
  const owned: Service =
    () =>
    ({ method, path: [, owner], body }) => [method === 'GET' || body['by'] === owner ? 200 : 403];
  const { verdict, caveats } = await runList(
    [{ do: 'PUT /a/{fresh}', json: { by: '{fresh}' } }, { do: 'GET /a/{fresh}' }],
    owned,
  );
  expect(verdict).toBe('valid');
  expect(caveats).toContain(
    'left out PUT /a/{fresh} by two actors, because the service refuses a second actor',
  );
});

describe('a write with several IDs in its body', () => {
  /** A unique key over all IDs stops a duplicate. The bug lets two bookings agree in the IDs of `key`. */
  const bookings =
    (key: readonly string[], bug: boolean): Service =>
    ({ sleep }) => {
      const serials = new Map<string, number>();
      const booked: Record<string, string>[] = [];
      return async ({ method, path: [kind = '', id], body }) => {
        if (method === 'GET') return [200, booked.filter(({ room }) => String(room) === id)];
        if (kind !== 'bookings')
          return [201, { id: serials.set(kind, (serials.get(kind) ?? 0) + 1).get(kind) }];

        const isTaken = (names: readonly string[]): boolean =>
          booked.some((one) => names.every((name) => one[name] === body[name]));
        if (isTaken(key)) return [409];
        await sleep();
        if (isTaken(bug ? Object.keys(body).filter((name) => name !== 'note') : key)) return [409];
        return [201, { id: booked.push(body) }];
      };
    };
  const listOf = (created: readonly string[], more: object = {}, path = '/bookings'): readonly object[] => [
    ...created.map((name) => ({
      do: `POST /${name}s`,
      json: { name: '{fresh}' },
      take: { [name]: 'json.id' },
    })),
    {
      do: `POST ${path}`,
      json: { ...Object.fromEntries(created.toSorted().map((name) => [name, `{${name}}`])), ...more },
    },
    { do: 'GET /rooms/{room}' },
  ];

  describe.each([
    [['room', 'guest'], ['room'], {}],
    [['guest', 'room'], ['room'], {}],
    [['room', 'guest'], ['room'], { note: '{fresh}' }],
    [['room', 'guest', 'night'], ['night', 'room'], {}],
  ])('created as %j, with a limit on %j and the further fields %j', (created, key, more) => {
    test.each([false, true])('bug: %s', async (bug) => {
      const {
        verdict,
        summary,
        caveats,
        anomalies = [],
      } = await runList(listOf(created, more), bookings(key, bug));
      const alias = 'POST /bookings by two actors';
      const kind = `${alias} with the same {${key.join('} and {')}}`;
      expect(anomalies).toMatchObject(bug ? [{ kind, alias }] : []);
      expect(verdict, summary).toBe(bug ? 'invalid' : 'valid');
      expect(caveats).not.toContain('not tried');
    });
  });

  test.each([
    [listOf(['room', 'guest'], {}, '/bookings/{guest}'), 1, 'POST /bookings/{guest} with the same {room}'],
    [listOf(['room', 'a', 'b', 'c']), 8, 'POST /bookings with the same 2 of {a} and {b} and {c} and {room}'],
  ])('a pass names the targets that were not tried (%#)', async (list, count, untried) => {
    const { verdict, summary, caveats, details } = await runList(list, bookings(['room'], false));
    expect(verdict, summary).toBe('valid');
    expect(details.scenarios.filter(({ name }) => /bookings.* by two actors/.test(name))).toHaveLength(count);
    expect(caveats).toContain(`two actors were not tried for ${untried}`);
  });
});

test('a pass names the pairs that do not interact', async () => {
  const counters: Service = () => {
    const counts = new Map<string, number>();
    return ({ method, path }) => {
      const count = (counts.get(path.join()) ?? 0) + Number(method === 'POST');
      return (counts.set(path.join(), count), [200, method === 'GET' ? count : '']);
    };
  };
  const list = ['a', 'b'].flatMap((key) => [{ do: `POST /${key}/{fresh}` }, { do: `GET /${key}/{fresh}` }]);
  expect((await runList(list, counters)).caveats).toMatch(
    /left out, because no read .*POST \/b\/\{fresh\} vs. GET \/a\/\{fresh\}/,
  );
});

test('a burst behind a throttle passes, and `copies: 0` sends none', async () => {
  const throttle: Service = ({ now }) => {
    const users = new Map<string, { sent: number; at: number }>();
    return ({ method, path: [, key = ''] }) => {
      const { sent = 0, at = 0 } = users.get(key) ?? {};
      if (method === 'POST' && now() - at >= 100) users.set(key, { sent: sent + 1, at: now() });
      return method === 'POST' ? [204] : [200, { sent }];
    };
  };
  const { verdict, summary, caveats } = await runList(OWN_NOTES, throttle, { workload: { copies: 32 } });
  expect(verdict, summary).toBe('valid');
  expect(caveats).toContain('depend on the pace of its copies: json.sent');
  expect((await runList(OWN_NOTES, throttle, { workload: { copies: 0 } })).summary).not.toContain('burst');
});

test('a read that makes a random choice each time is not stale', { tags: ['deep'] }, async () => {
  const tips: Service =
    ({ random }) =>
    ({ method, path }) => [200, method === 'GET' ? { user: path[1], tip: random(6) } : ''];
  for (let seed = 1; seed <= 8; seed++) {
    const { verdict, summary } = await runList(OWN_NOTES, tips, { seed });
    expect(verdict, `seed ${seed}: ${summary}`).toBe('valid');
  }
});

test('the table of a read that has seen half of a write has both halves', async () => {
  const [list, create] = CASES['a read of half a write is not excused by the background work of another']!;
  const { details } = await runList(list, (tools) => create(tools, true));
  const read = details.proofs[0]!.rows.find(({ label }) => label === 'B')!;
  expect(read.differences.map(({ path, actual }) => `${path} ${actual}`).sort()).toEqual([
    'json.from 8',
    'json.to 0',
  ]);
});

test.each([true, false])(
  'a read that shows its user at some place in the list can show a leak: %s',
  async (showsUser) => {
    const service: Service = () => {
      const users = new Set<string>();
      return ({ method, path: [, user = ''] }) => {
        if (method === 'GET') return [200, users.has(user) ? [showsUser ? user : 'note'] : []];
        return (method === 'POST' ? users.add(user) : users.delete(user), [204]);
      };
    };
    const { caveats } = await runList(
      [...OWN_NOTES, { do: 'DELETE /notes/{fresh}' }, OWN_NOTES[1]!],
      service,
    );
    expect(caveats.includes('a leak between two users would not show')).toBe(!showsUser);
  },
);
