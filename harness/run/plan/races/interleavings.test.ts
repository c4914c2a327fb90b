/** Generated services, judged by an exhaustive search of their interleavings. */
import { expect, test } from 'vitest';
import { createRandom, type Random } from '../../../../nemesis/random.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { runList, type Service } from './testing/memory-service.ts';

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
      return [thread.status, { id: `r${random(1e9)}`, cells: [...cells] }] as const;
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
