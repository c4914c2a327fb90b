/** Generated services, judged by an exhaustive search of their interleavings. */
import { expect, test } from 'vitest';
import { createRandom, type Random } from '../../../../nemesis/random.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { runList, type Service, type Tools } from './testing/memory-service.ts';

type Instruction = { op: 'load' | 'store' | 'add' | 'check'; cell: number; amount: number };
type Thread = { at: number; local: number; status?: number };

/** A request loads a cell, may refuse because of it, and changes cells. Each instruction is atomic. */
function drawProgram(random: Random): Instruction[] {
  const draw = (op: Instruction['op']) => ({ op, cell: random.int(2), amount: 1 + random.int(3) });
  return [
    draw('load'),
    ...(random.int(2) === 0 ? [draw('check')] : []),
    ...Array.from({ length: 1 + random.int(2) }, () => draw(random.int(2) === 0 ? 'store' : 'add')),
  ];
}

function step(program: Instruction[], thread: Thread, cells: number[]): void {
  const { op, cell, amount } = program[thread.at++]!;
  if (op === 'load') thread.local = cells[cell]!;
  if (op === 'store') cells[cell] = thread.local + amount;
  if (op === 'add') cells[cell]! += amount;
  if (op === 'check' && thread.local >= amount) thread.status = 403;
  else if (thread.at === program.length) thread.status = 200;
}

/** Returns the outcome of each interleaving, or with `isSerial` only of the two orders. */
function outcomesOf(programs: Instruction[][], isSerial: boolean): string[] {
  const search = (threads: Thread[], cells: number[]): string[] => {
    const open = [0, 1].filter((id) => threads[id]!.status === undefined);
    if (open.length === 0) return [`${threads.map(({ status }) => status)} ${cells}`];
    const started = open.filter((id) => threads[id]!.at > 0);
    return (isSerial && started.length > 0 ? started : open).flatMap((id) => {
      const [next, memory] = structuredClone([threads, cells] as const);
      step(programs[id]!, next[id]!, memory);
      return search(next, memory);
    });
  };
  return search(
    [
      { at: 0, local: 0 },
      { at: 0, local: 0 },
    ],
    [0, 0],
  );
}

/** A request may also be refused without effect, if some order refuses it. */
function allowedOutcomes(programs: Instruction[][]): Set<string> {
  const serial = outcomesOf(programs, true);
  const alone = [0, 1].flatMap((id) => {
    if (!serial.some((outcome) => outcome.split(/[, ]/)[1 - id] === '403')) return [];
    const thread: Thread = { at: 0, local: 0 };
    const cells = [0, 0];
    while (thread.status === undefined) step(programs[id]!, thread, cells);
    return `${id === 0 ? [200, 403] : [403, 200]} ${cells}`;
  });
  return new Set([...serial, ...alone]);
}

function serve(programs: Instruction[][], hasLock: boolean): Service {
  return ({ sleep, random, now }) => {
    const objects = new Map<string, number[]>();
    let lock = Promise.resolve([0] as readonly [number, unknown?]);
    const run = async (program: Instruction[], cells: number[]) => {
      const thread: Thread = { at: 0, local: 0 };
      while (thread.status === undefined) {
        await sleep(1 + random(4));
        step(program, thread, cells);
      }
      return [thread.status, { id: `r${random(1e9)}` }] as const;
    };
    return ({ method, path: [name = '', id] }) => {
      const cells = objects.get(name) ?? objects.set(name, [0, 0]).get(name)!;
      if (method === 'GET')
        return [200, { cells: { x: cells[0], y: cells[1] }, at: new Date(now()), trace: random(1e9) }];
      return hasLock
        ? (lock = lock.then(() => run(programs[Number(id)]!, cells)))
        : run(programs[Number(id)]!, cells);
    };
  };
}

const LIST = [{ race: [{ do: 'POST /{fresh}/0' }, { do: 'POST /{fresh}/1' }] }, { do: 'GET /{fresh}' }];

test(
  'a violation is reported if, and only if, some interleaving has no order',
  { tags: ['drawn'] },
  async () => {
    const counts = { racy: 0, found: 0, clean: 0 };
    for (let seed = 1; seed <= caseCount(150, 10); seed++) {
      const random = createRandom(seed);
      const programs = [drawProgram(random), drawProgram(random)];
      const allowed = allowedOutcomes(programs);
      const all = outcomesOf(programs, false);
      const share = all.filter((outcome) => !allowed.has(outcome)).length / all.length;

      const locked = await runList(LIST, serve(programs, true), { seed });
      const { verdict } = await runList(LIST, serve(programs, false), { seed });
      const name = `seed ${seed}: ${JSON.stringify(programs)}`;
      expect(locked.verdict, name).toBe('valid');
      if (share === 0) expect(verdict, name).toBe('valid');
      if (share >= 0.4) expect(verdict, name).toBe('invalid');
      counts[share === 0 ? 'clean' : 'racy']++;
      if (verdict === 'invalid') counts.found++;
    }

    expect(counts.clean).toBeGreaterThan(0);
    // A rare interleaving may be missed.
    expect(counts.racy - counts.found, JSON.stringify(counts)).toBeLessThanOrEqual(
      Math.ceil(counts.racy / 10),
    );
  },
);

/** Calls `visit` with each order in which two sequences of these lengths can take turns. */
function eachInterleaving(
  left: readonly number[],
  visit: (turns: number[]) => void,
  turns: number[] = [],
): void {
  if (left.every((count) => count === 0)) visit(turns);
  for (const [id, count] of left.entries())
    if (count > 0) eachInterleaving(left.with(id, count - 1), visit, [...turns, id]);
}

/** A request as atomic steps. The last one returns its reply. */
type Steps = readonly (() => unknown)[];

/** Returns the share of the interleavings whose replies no order gives. `start` makes two requests on a new state. */
function shareOfRaces(start: () => readonly Steps[]): number {
  const outcomeOf = (turns: readonly number[]): string => {
    const requests = start().map((steps) => [...steps]);
    const replies: unknown[] = [];
    for (const id of turns) replies[id] = requests[id]!.shift()!();
    return JSON.stringify(replies);
  };
  const lengths = start().map((steps) => steps.length);
  const serial = [
    [0, 1],
    [1, 0],
  ].map((order) => outcomeOf(order.flatMap((id) => Array<number>(lengths[id]!).fill(id))));
  const all: string[] = [];
  eachInterleaving(lengths, (turns) => all.push(outcomeOf(turns)));
  return all.filter((outcome) => !serial.includes(outcome)).length / all.length;
}

async function perform(steps: Steps, { sleep, random }: Tools): Promise<readonly [number, unknown]> {
  let reply: unknown;
  for (const next of steps) reply = await sleep(1 + random(4)).then(next);
  return [200, reply];
}

/** Runs a generated service for each seed, and compares the verdict of one kind of scenario with the exhaustive search. */
async function expectAgreement(
  kind: string,
  list: readonly object[],
  draw: (random: Random) => { share: number; service: Service },
) {
  const counts = { racy: 0, found: 0, clean: 0 };
  for (let seed = 1; seed <= caseCount(100, 8); seed++) {
    const { share, service } = draw(createRandom(seed));
    const { details } = await runList(list, service, { seed });
    const verdicts = new Set(
      details.scenarios.filter((one) => one.kind === kind).map(({ verdict }) => verdict),
    );
    if (share === 0) expect([...verdicts], `seed ${seed}`).toEqual(['valid']);
    if (share >= 0.4) expect(verdicts, `seed ${seed}`).toContain('invalid');
    counts[share === 0 ? 'clean' : 'racy']++;
    counts.found += Number(verdicts.has('invalid'));
  }

  expect(Math.min(counts.clean, counts.found), JSON.stringify(counts)).toBeGreaterThan(0);
  expect(counts.racy - counts.found, JSON.stringify(counts)).toBeLessThanOrEqual(Math.ceil(counts.racy / 10));
}

test('a read is reported if, and only if, it can see what no order shows', { tags: ['drawn'] }, () =>
  expectAgreement('reads', [{ do: 'PUT /{fresh}' }, { do: 'GET /{fresh}' }], (random) => {
    // Each step writes or reads one cell, or both at once.
    const drawSteps = () =>
      Array.from({ length: 1 + random.int(2) }, () => [[0], [1], [0, 1]][random.int(3)]!);
    const written = drawSteps();
    const read = drawSteps();
    const write = (cells: number[]): Steps =>
      written.map((some) => () => some.forEach((cell) => cells[cell]!++));
    const get = (cells: number[], seen: object = {}): Steps =>
      read.map(
        (some, at) => () => Object.assign(seen, ...some.map((cell) => ({ [`s${at}c${cell}`]: cells[cell] }))),
      );

    const service: Service = (tools) => {
      const objects = new Map<string, number[]>();
      return ({ method, path: [name = ''] }) => {
        const cells = objects.get(name) ?? objects.set(name, [0, 0]).get(name)!;
        return perform(method === 'GET' ? get(cells) : write(cells), tools);
      };
    };
    return { service, share: shareOfRaces((cells = [0, 0]) => [write(cells), get(cells)]) };
  }),
);

test("two users are reported if, and only if, one can get the other's name", { tags: ['drawn'] }, () =>
  expectAgreement('users', [{ do: 'POST /{fresh}' }, { do: 'GET /{fresh}' }], (random) => {
    // The name moves through variables, each of which belongs to the request or to the process. A step moves it once or twice.
    const isShared = Array.from({ length: 2 + random.int(2) }, () => random.int(3) === 0);
    const isAtomic = isShared.map(() => random.int(2) === 0);
    const get = (name: string, shared: string[], own: string[] = []): Steps => {
      const variables = (at: number) => (isShared[at] ? shared : own);
      const steps: (() => unknown)[][] = [[]];
      for (const at of isShared.keys()) {
        steps.at(-1)!.push(() => (variables(at)[at] = at === 0 ? name : variables(at - 1)[at - 1]!));
        if (!isAtomic[at]) steps.push([]);
      }
      steps.at(-1)!.push(() => variables(isShared.length - 1)[isShared.length - 1]);
      return steps.map((moves) => () => moves.map((move) => move()).at(-1));
    };

    const isPage = random.int(2) === 0;
    const service: Service = (tools) => {
      const shared: string[] = [];
      const feed: string[] = [];
      return async ({ method, path: [name = ''] }) => {
        if (method === 'POST') return (feed.includes(name) || feed.push(name), [201]);
        const [, me] = await perform(get(name, shared), tools);
        const latest = feed.slice(-3);
        return [
          200,
          isPage
            ? `<p>Hello ${me as string}</p>${latest.map((one) => `<p>${one} joined</p>`).join('')}`
            : { me, latest },
        ];
      };
    };
    return { service, share: shareOfRaces((shared: string[] = []) => [get('a', shared), get('b', shared)]) };
  }),
);
