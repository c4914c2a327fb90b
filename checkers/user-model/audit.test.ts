import { ILLEGAL, type Model } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import { checkersByName } from '../catalogue.ts';
import { DEFECT } from '../conclusion.ts';
import type { Input, Output } from '../linearizable/operations.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { wrapWithModelAudit } from './audit.ts';
import { wrapUserModel, ModelError } from './user-model.ts';

const history = (read: number) => `
  0 0 invoke write x 1
  1 0 ok     write x 1
  2 1 invoke read x
  3 1 ok     read x ${read}`;

/** A register whose `step` returns `rejection` for a wrong read. */
const register = (rejection: unknown): Model<unknown, Input, Output> => ({
  name: 'register',
  init: () => 0,
  step: (state, { f, value }, output) =>
    f === 'write' ? value : output === undefined || output.value === state ? state : rejection,
});

describe.each(['linearizable', 'sequential'] as const)('%s with a user model', (name) => {
  async function check(model: Model<unknown, Input, Output>, text: string) {
    const checker = checkersByName[name].make({ model: wrapUserModel(model), timeout: 60_000 });
    for (const op of parseOps(text)) checker.push(op);
    return checker.finish();
  }

  test.each([
    ['this copy of the package', ILLEGAL],
    ['another copy of the package', Symbol.for('porcupine-ts.illegal')],
  ])('a model rejects a result by returning ILLEGAL from %s', async (_, illegal) => {
    expect((await check(register(illegal), history(1))).verdict).toBe('valid');
    expect((await check(register(illegal), history(7))).verdict).toBe('invalid');
  });

  test.each([[false], [null], [undefined], ['ILLEGAL'], [Symbol('no')], [[false, 0]]])(
    'a model that returns %s instead of ILLEGAL gives unknown',
    async (rejection) => {
      expect(await check(register(rejection), history(7))).toMatchObject({
        verdict: 'unknown',
        summary: expect.stringContaining('step() of your model "register" never rejects a result'),
      });
    },
  );

  const STALE = `${history(1)}
  4 0 invoke write x 2
  5 0 ok     write x 2
  6 1 invoke read x
  7 1 ok     read x 1`;

  test.each([
    [null, undefined],
    [undefined, undefined],
    [null, false],
  ])(
    'a model from %s whose reads return %s for a wrong or unknown result gives unknown',
    async (initial, rejection) => {
      const model: Model<unknown, Input, Output> = {
        name: 'register',
        init: () => initial,
        // Writes can be rejected, so the model as a whole does reject results.
        step: (state, { f, value }, output) =>
          f === 'write' ? (value === state ? ILLEGAL : value) : output?.value === state ? state : rejection,
      };
      expect(await check(model, STALE)).toMatchObject({
        verdict: 'unknown',
        summary: expect.stringContaining(`returned ${rejection} for read`),
      });
    },
  );

  test('a model may use undefined as a state after a read, if it returns ILLEGAL for wrong reads', async () => {
    const slot: Model<unknown, Input, Output> = {
      name: 'slot',
      init: () => undefined,
      step: (state, { f, value }, output) =>
        f === 'write' ? value : output === undefined || output.value === state ? undefined : ILLEGAL,
    };
    expect((await check(slot, history(1))).verdict).toBe('valid');
  });

  test('a user model that accepts everything is a defect', async () => {
    expect(await check({ ...register(ILLEGAL), step: (state) => state }, history(7))).toMatchObject({
      ...DEFECT,
      summary: expect.stringContaining('also accepts made-up results'),
    });
  });

  test('a model with an async step() is reported as returning a Promise', async () => {
    const model = { ...register(ILLEGAL), step: async () => ILLEGAL };
    expect((await check(model, history(7))).summary).toContain('it returned a Promise');
  });

  test('an exception in a model is reported with its text and location', async () => {
    const step = () => {
      throw new RangeError('no such function');
    };
    const { verdict, summary } = await check({ ...register(ILLEGAL), step }, history(1));
    expect(verdict).toBe('unknown');
    expect(summary).toMatch(
      /^step\(\) of your model "register" threw for .*no such function \(audit\.test\.ts:\d+/,
    );
  });

  test('a user model whose step() mutates its state gives the verdict unknown', async () => {
    const step = (state: unknown[], { f, value }: Input, output?: Output) => {
      if (f === 'write') state.push(value);
      return f === 'write' || output?.value === state.at(-1) ? state : ILLEGAL;
    };
    const { verdict, summary } = await check({ name: 'list', init: () => [], step }, history(1));
    expect([verdict, summary]).toEqual(['unknown', expect.stringContaining('modified its state')]);
  });

  test("a model's state may be a symbol or a class instance with private fields", async () => {
    class Mutex {
      readonly #free = Symbol('free');
      readonly #held = Symbol('held');
      readonly name = 'mutex';
      init = () => this.#free;
      step(state: symbol, { f }: Input) {
        if (f === 'acquire') return state === this.#free ? this.#held : ILLEGAL;
        return state === this.#held ? this.#free : ILLEGAL;
      }
    }
    const twice = (f: string) => `
      0 0 invoke acquire x
      1 0 ok     acquire x
      2 0 invoke ${f} x
      3 0 ok     ${f} x`;
    expect((await check(new Mutex(), twice('release'))).verdict).toBe('valid');
    expect((await check(new Mutex(), twice('acquire'))).verdict).toBe('invalid');
  });

  test("a user model checks a result even if it equals the operation's argument", async () => {
    const model = {
      name: 'sum',
      init: () => 0,
      step: (sum: number, _: Input, output?: Output) =>
        output === undefined || output.value === sum + 1 ? sum + 1 : ILLEGAL,
    };
    const adds = (second: number) => `
      0 0 invoke add x 1
      1 0 ok     add x 1
      2 0 invoke add x 1
      3 0 ok     add x ${second}`;
    expect((await check(model, adds(2))).verdict).toBe('valid');
    expect((await check(model, adds(1))).verdict).toBe('invalid');
  });
});

async function auditOf(step: Model<unknown, Input, Output>['step'], script: string) {
  const checker = checkersByName.linearizable.make({
    model: wrapUserModel({ name: 'own', init: () => 0, step }),
    timeout: 60_000,
  });
  for (const op of parseOps(script)) checker.push(op);
  return checker.finish();
}

test.each(['7', 'true', '"a"', '[7]', '{"a":7}'])(
  'a model that checks only the type of the result %s is unknown, and one that compares it is valid',
  async (json) => {
    const expected: unknown = JSON.parse(json);
    const verdictIf = async (accepts: (value: unknown) => boolean) =>
      (
        await auditOf(
          (state, _, output) =>
            (output?.value ?? null) === null || accepts(output!.value) ? state : ILLEGAL,
          `0 0 invoke read x\n1 0 ok read x ${json}`,
        )
      ).verdict;
    expect(await verdictIf((value) => value!.constructor === expected!.constructor)).toBe('unknown');
    expect(await verdictIf((value) => JSON.stringify(value) === json)).toBe('valid');
  },
);

test.each([
  ['changes nothing', 0],
  ['changes the state, and has no argument', 1],
])('a model ignores the results of a function that %s', async (_, change) => {
  const warnings = [
    'your model also accepts made-up results of max; return ILLEGAL for a wrong one, or record no result if any is right',
  ];
  const step: Parameters<typeof auditOf>[0] = (state, { f }, output) =>
    f === 'max' ? Number(state) + change : output?.value === 9 ? ILLEGAL : state;

  expect(
    (await auditOf(step, '0 0 invoke min x\n1 0 ok min x 1\n2 0 invoke max x\n3 0 ok max x 9')).warnings,
  ).toEqual(warnings);
  expect((await auditOf(step, '0 0 invoke min x\n1 0 info min x')).warnings).toBeUndefined();
});

test.each([
  ['step', undefined, /threw for read x: no; output is undefined if the outcome is unknown$/],
  ['step', { value: 1 }, /threw for read x → 1: no$/],
  ['init', undefined, /threw: no$/],
] as const)(
  'an exception in %s with the output %j names what the model was given',
  (method, output, message) => {
    const error: unknown = 'no';
    const model = wrapUserModel({
      ...register(ILLEGAL),
      [method]: () => {
        throw error;
      },
    });
    expect(() => model.step(model.init(), { f: 'read', key: 'x' }, output)).toThrow(message);
  },
);

test.each(['push', 'finish'])(
  'an exception in %s gives unknown only if the model has thrown it',
  async (method) => {
    const model = wrapUserModel({
      ...register(ILLEGAL),
      hash: () => {
        throw new Error('no hash');
      },
    });
    const check = async (fail: () => unknown) => {
      const inner = checkersByName.answers.make({ model, timeout: 0 });
      return runCheckerOnHistory(
        wrapWithModelAudit('mine', model, () => Object.assign(inner, { [method]: fail })),
        parseOps(history(1)),
      );
    };
    expect(() => model.hash!(0)).toThrow(ModelError);
    expect(await check(() => model.hash!(0))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('no hash'),
    });
    await expect(check(() => JSON.parse('{'))).rejects.toThrow(SyntaxError);
  },
);
