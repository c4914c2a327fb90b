/** The trials that confirm a race omit the unrelated requests of the list. They must keep the related ones, and must not hide a second race. */
import { expect, test } from 'vitest';
import { Form } from '../../../../checkers/races/forms.ts';
import { isConcurrent, TrialReader, type ScenarioRecord } from '../../../../checkers/races/trials.ts';
import type { Op } from '../../../../history/op.ts';
import { runList, type Request, type Service } from './testing/memory-service.ts';

const WRITE = { do: 'POST /racy/{fresh}' };
const READ = { do: 'GET /racy/{fresh}' };
/** Any read may show the first write of a list, because none has been sent before it. */
const FIRST = { do: 'POST /first/{fresh}' };
const UNRELATED = [{ do: 'POST /other/{fresh}' }, { do: 'GET /other/{fresh}' }];
const PAIR = `${WRITE.do} twice`;

interface Behaviour {
  /** Overrides the reply to a request. If it returns undefined, the service replies as usual. */
  readonly answer?: (request: Request, countOf: (kind: string) => number) => [number, unknown?] | undefined;
  /** Returns the status of the `nth` write to `/racy` that meets another, and what it adds to the count. */
  readonly collide?: (nth: number, name: string) => readonly [status: number, change: number];
}

/** Counts the writes to each path. By default, a write to `/racy` that meets another is lost. */
const counters =
  ({ answer, collide = () => [204, 0] }: Behaviour = {}): Service =>
  ({ sleep }) => {
    const counts = new Map<string, number>();
    const busy = new Set<string>();
    let collisions = 0;
    return async (request) => {
      const [kind = '', name = ''] = request.path;
      const countOf = (one: string): number => counts.get(`${one} ${name}`) ?? 0;
      const reply = answer?.(request, countOf);
      if (reply !== undefined) return reply;
      if (request.method === 'GET') return [200, { count: countOf(kind) }];

      const key = `${kind} ${name}`;
      const [status, change] = kind === 'racy' && busy.has(key) ? collide(++collisions, name) : [204, 1];
      busy.add(key);
      await sleep(500);
      busy.delete(key);
      counts.set(key, countOf(kind) + change);
      return [status];
    };
  };

function recordOf(ops: readonly Op[]): ScenarioRecord {
  const reader = new TrialReader();
  for (const op of ops) reader.push(op);
  return [...reader.records.values()].find(({ scenario }) => scenario.name === PAIR)!;
}

async function run(list: readonly object[], behaviour?: Behaviour) {
  const { details, ops, verdict, caveats } = await runList([FIRST, ...list], counters(behaviour));
  const proof = details.proofs.find(({ scenario }) => scenario === PAIR);
  const signatures = details.proofs.map(({ scenario }) => scenario);
  return {
    ...recordOf(ops),
    proof,
    steps: proof?.steps!.map((step) => step.do),
    signatures,
    verdict,
    caveats,
  };
}

test('a single hit is confirmed by 80 references, which send only the related steps', async () => {
  const { proof, steps, trials } = await run([...UNRELATED, WRITE, READ], {
    collide: (nth) => [204, Number(nth > 1)],
  });
  expect(steps).toEqual([FIRST.do, WRITE.do, WRITE.do, READ.do]);
  expect(proof!.hits).toBe(1);
  expect(proof!.references).toBeGreaterThan(80);
  expect(trials.filter(({ isShort }) => !isShort).length).toBeLessThan(20);
});

test('without a difference, every trial sends the unrelated steps', async () => {
  const { verdict, trials } = await run([...UNRELATED, WRITE, READ], { collide: () => [204, 1] });
  expect(verdict).toBe('valid');
  expect(trials.filter(({ isShort }) => isShort)).toEqual([]);
});

test('the trials that have differed need an explanation only in the narrowed form', async () => {
  const { scenario, trials } = await run([...UNRELATED, WRITE, READ]);
  const racesIn = (isShort: boolean) =>
    new Form(scenario, isShort)
      .trialsOf(trials)
      .map(({ name }) => name)
      .filter((name) => scenario.narrowedFor!.includes(name));
  expect(racesIn(true)).not.toEqual([]);
  expect(racesIn(false)).toEqual([]);
});

test('a confirmation keeps a read that shows the race, but no write in sequence', async () => {
  const damaged = new Set<string>();
  const { proof } = await run([WRITE, READ, { do: 'GET /audit/{fresh}' }], {
    collide: (_, name) => (damaged.add(name), [204, 0]),
    answer: ({ path: [kind, name] }) => (kind === 'audit' ? [200, { ok: !damaged.has(name!) }] : undefined),
  });
  expect(proof!.rows.filter(({ differs }) => differs).map((row) => row.do)).toContain('GET /audit/{fresh}');
});

test('a confirmation keeps a setup without which the racers are refused', async () => {
  const { proof, steps } = await run([...UNRELATED, WRITE, READ], {
    answer: ({ method, path: [kind] }, countOf) =>
      method === 'POST' && kind === 'racy' && countOf('other') === 0 ? [403] : undefined,
  });
  expect(steps).toContain(UNRELATED[0]!.do);
  expect(proof!.hits).toBeGreaterThan(12);
});

test('a confirmation keeps a write that resets shared data', async () => {
  const { steps } = await run([{ do: 'DELETE /quota' }, ...UNRELATED, WRITE, READ]);
  expect(steps).toContain('DELETE /quota');
});

test.each([
  [204, true],
  [409, false],
])('a later write with status %i may release something, so that it is kept: %s', async (status, isKept) => {
  const later = { do: 'POST /later/{fresh}', ok: status };
  const { steps } = await run([...UNRELATED, WRITE, READ, later], {
    answer: ({ path: [kind] }) => (kind === 'later' ? [status] : undefined),
  });
  expect(steps!.includes(later.do)).toBe(isKept);
});

test.each([false, true])(
  'after a server error, whole trials search for a wrong result (bug: %s)',
  async (bug) => {
    const damaged = new Set<string>();
    const { signatures, trials, caveats } = await run([WRITE, READ, { do: 'GET /audit/{fresh}' }], {
      // The damage begins after the error has been confirmed.
      collide: (nth, name) => (bug && nth > 12 && damaged.add(name), [500, 0]),
      answer: ({ path: [kind, name] }) => (kind === 'audit' ? [200, { ok: !damaged.has(name!) }] : undefined),
    });
    expect(signatures).toEqual([...(bug ? [PAIR] : []), `${PAIR}: status 500`]);
    expect(trials.filter(isConcurrent).some(({ isShort }) => isShort)).toBe(true);
    expect(caveats).not.toContain('a further race may be hidden');
  },
);
