/**
 * Tests the errors for invalid plans: position, field, message and hint.
 *
 * @module-tag deep
 */
import { describe, expect, test } from 'vitest';
import { componentCatalogue } from './testing/catalogue.ts';
import { resolvePlan } from './resolve.ts';
import type { Overrides } from './overrides.ts';

const VALID_PLAN = `system: { name: raft-kv, nodes: 5 }
workload: { name: kv }
`;

function problemsOf(text: string, overrides: Overrides = {}): string {
  const resolved = resolvePlan(text, 'p.yaml', overrides, componentCatalogue);
  if ('plan' in resolved) return 'a plan';
  return resolved.problems
    .map(({ line, column, option, path, message, expected, hint }) => {
      const location = option === undefined ? `${line}:${column} ${path}` : `${option}:`;
      const expectedSuffix =
        expected !== undefined && !message.includes(expected) ? `\n    expected ${expected}` : '';
      return `${location} ${message}${expectedSuffix}${hint === undefined ? '' : `\n    ${hint}`}`;
    })
    .join('\n');
}
const problemsWithFields = (extraYaml: string): string => problemsOf(VALID_PLAN + extraYaml);
/** Returns a valid plan with this single `nemesis` entry, which starts at line 3, column 10. */
const problemsWithFault = (entry: string): string => problemsWithFields(`nemesis: [${entry}]\n`);

test('a valid plan produces no errors', () => expect(problemsOf(VALID_PLAN)).toBe('a plan'));

describe('YAML syntax', () => {
  test.each([
    ['empty', ''],
    ['comments only', '# nothing\n'],
    ['a list', '- a\n'],
    ['a string', 'hello\n'],
    ['two documents', `${VALID_PLAN}---\n${VALID_PLAN}`],
    ['a tab', 'system:\n\tname: raft-kv\n'],
    ['an open quote', 'name: "x\n'],
    ['an open bracket', 'checks: [linearizable\nname: x\n'],
    ['a reserved character', 'name: @x\n'],
    ['an extra colon', 'name: a: b\n'],
    ['the same field twice', `${VALID_PLAN}seed: 1\nseed: 2\n`],
    ['the same field twice, and another mistake', `${VALID_PLAN}seed: 1\nseed: 2\nhots: process\n`],
    ['a tag that would run code', `${VALID_PLAN}name: !!js/function "function () {}"\n`],
    ['an unknown tag', `${VALID_PLAN}seed: !seed 7\n`],
    ['bytes', `${VALID_PLAN}name: !!binary aGVsbG8=\n`],
    ['an undefined alias', `${VALID_PLAN}nemesis: *faults\n`],
    ['a list that holds itself', `${VALID_PLAN}nemesis: &all [*all]\n`],
    ['nested deeply', `name: ${'['.repeat(15_000)}`],
    ['deep nesting in another style', `${'- '.repeat(15_000)}`],
    ['thousands of keys', Array.from({ length: 1001 }, (_, i) => `f${i}: 1\n`).join('')],
    ['too long', `# ${'x'.repeat(1_100_000)}`],
    ['a merge key', `${VALID_PLAN}<<: { seed: 1 }\n`],
    ['a list as the name of a field', `${VALID_PLAN}? [a]\n: 1\n`],
    ['__proto__', `${VALID_PLAN}__proto__: { seed: 1 }\n`],
  ])('invalid YAML is reported: %s', (_, text) => expect(problemsOf(text)).toMatchSnapshot());

  test('the number of errors reported for a plan is limited', () => {
    const fields = Array.from({ length: 600 }, (_, i) => `x${i}: 1\n`).join('');
    expect(problemsWithFields(fields).split('\n').slice(-1)).toEqual([
      '503:1  100 more errors are not listed',
    ]);
  });

  test('a plan may use a moderate number of YAML aliases', () => {
    expect(problemsWithFields('nemesis: [&p { fault: pause }, *p]\n')).toBe('a plan');
  });

  test('an alias bomb is rejected', () => {
    const bomb = Array.from(
      { length: 12 },
      (_, i) => `x${i}: &x${i} [${i ? `*x${i - 1}, `.repeat(9) : 'lol'}]`,
    );
    expect(problemsOf(bomb.join('\n'))).toMatchInlineSnapshot(`
      "2:10  aliases expand to more than 100 nodes
          replace the aliases with their values"
    `);
  });
});

describe('fields', () => {
  test.each([
    ['an empty plan', '{}'],
    ['no system', 'workload: { name: kv }'],
    ['no names', 'system: { nodes: 3 }\nworkload:\n  rate: max\n'],
    ['a system that is not a mapping', 'system: raft-kv\nworkload: [kv]\n'],
    ['an empty system', 'system:\nworkload: { name: kv }\n'],
    ['unknown names', 'system: { name: raftkv }\nworkload: { name: vk }\n'],
    ['names of Object.prototype members', 'system: { name: constructor }\nworkload: { name: __proto__ }\n'],
    ['a workload that does not fit', 'system: { name: raft-kv }\nworkload: { name: queue }\n'],
    [
      'further errors after an unknown system',
      'system: { name: raft-vk, bugs: [stale-raed] }\nworkload: { name: kv }\n',
    ],
    [
      'further errors after an unknown workload',
      'system: { name: log }\nworkload: { name: quue, ops: { enq: 1 } }\n',
    ],
    ['nodes', 'system: { name: raft-kv, nodes: 12 }\nworkload: { name: kv }\n'],
    ['no nodes', 'system: { name: raft-kv, nodes: 0 }\nworkload: { name: kv }\n'],
    [
      'too many nodes for any system',
      'system: { name: raft-kv, nodes: 1e9 }\nworkload: { name: kv }\nnemesis: [{ fault: pause, target: n7 }]\n',
    ],
    ['a fractional number of nodes', 'system: { name: raft-kv, nodes: 2.5 }\nworkload: { name: kv }\n'],
    ['nodes in quotes', 'system: { name: raft-kv, nodes: "5" }\nworkload: { name: kv }\n'],
    [
      'a node count for a system of fixed size',
      'system: { name: log, nodes: 5 }\nworkload: { name: queue }\n',
    ],
    [
      'bugs',
      'system: { name: raft-kv, bugs: [stale-red, 7, stale-read, stale-read] }\nworkload: { name: kv }\n',
    ],
    [
      'invariants for a system that has none',
      'system: { name: log }\nworkload: { name: queue }\nchecks: [total-queue, invariants]\n',
    ],
    [
      'bugs for a system that has none',
      'system: { name: log, bugs: [stale-read] }\nworkload: { name: queue }\n',
    ],
    ['one bug', 'system: { name: raft-kv, bugs: stale-read }\nworkload: { name: kv }\n'],
    [
      'options',
      'system: { name: raft-kv, options: { electionTimeout: 5, snapshotEvery: 0, preVote: yes, snapshotevery: 1, __proto__: 1 } }\nworkload: { name: kv }\n',
    ],
    [
      'options that are a choice',
      'system: { name: log, options: { ack: al } }\nworkload: { name: queue }\nexplore: { options: { ack: { min: one, max: all } } }\n',
    ],
    [
      'an option that is a choice, a number',
      'system: { name: log, options: { ack: 3 } }\nworkload: { name: queue }\n',
    ],
    [
      'options out of range',
      'system: { name: raft-kv, options: { electionTimeout: 5ms, preVote: [] } }\nworkload: { name: kv }\n',
    ],
  ])('an invalid system or workload is reported: %s', (_, text) =>
    expect(problemsOf(text)).toMatchSnapshot(),
  );

  test.each([
    ['name', 'name: a/b'],
    ['a name that leaves the results folder', 'name: ..'],
    ['name, taken', 'name: latest'],
    ['a number as the name', 'name: 42'],
    ['an unknown field', 'sede: 1'],
    ['host', 'host: proces'],
    ['an unknown host', 'host: sim'],
    ['time', 'time: 30'],
    ['time, none', 'time: 0s'],
    ['a list as the time', 'time: [1s]'],
    ['seed', 'seed: -1'],
    ['a string as the seed', 'seed: abc'],
    ['a seed that is too large', 'seed: 99999999999999999999'],
    ['checks', 'checks: [linearisable, serializable]'],
    ['a check that does not apply to the workload', 'checks: [linearizable, set-full]'],
    ['no checks', 'checks: []'],
    ['one check', 'checks: linearizable'],
    ['require', 'require: { okops: 1 }'],
    ['a number as `require`', 'require: { okOps: 1_000 }'],
    ['a requirement of zero', 'require: { okOps: 0 }'],
    ['expect', 'expect: violation'],
    ['an `expect` that is not a string', 'expect: true'],
    ['nemesis', 'nemesis: { fault: pause }'],
  ])('an invalid top-level field is reported: %s', (_, line) =>
    expect(problemsWithFields(`${line}\n`)).toMatchSnapshot(),
  );

  test.each([
    ['clients', 'clients: 0'],
    ['clients, negative', 'clients: -3'],
    ['clients, endless', 'clients: .inf'],
    ['clients, impossible', 'clients: 1e400'],
    ['a number of clients that is not a number', 'clients: .nan'],
    ['clients, nothing', 'clients:'],
    ['rate', 'rate: 500'],
    ['rate, nothing', 'rate:'],
    ['keys', 'keys: many'],
    ['ops', 'ops: { get: 5, putt: 1, cas: -1, put: 1.5 }'],
    ['a list as `ops`', 'ops: [get]'],
    ['ops, none', 'ops: { get: 0 }'],
    ['ops, nothing', 'ops: {}'],
    ['opTimeout', 'timeout: 1s'],
  ])('an invalid workload field is reported: %s', (_, line) =>
    expect(problemsOf(`system: { name: raft-kv }\nworkload:\n  name: kv\n  ${line}\n`)).toMatchSnapshot(),
  );
});

describe('nemesis', () => {
  test.each([
    ['an entry that is not a mapping', 'pause'],
    ['no fault', '{ target: one }'],
    ['an unknown fault', '{ fault: teleport }'],
    ['further errors after an unknown fault', '{ fault: partiton, shape: rign, every: 1s, for: 2s }'],
    ['a field of another fault', '{ fault: pause, shape: one }'],
    ['an unknown shape', '{ fault: partition, shape: majority-ring }'],
    ['an unknown direction', '{ fault: partition, shape: one, direction: inwards }'],
    ['a direction for a shape that has none', '{ fault: partition, shape: majorities-ring, direction: in }'],
    ['an unknown mode', '{ fault: partition, mode: stal }'],
    ['a mode that the host does not support', '{ fault: partition, mode: discard }'],
    ['a target for a shape that has none', '{ fault: partition, shape: bridge, target: n1 }'],
    ['an unknown target', '{ fault: pause, target: leaders }'],
    ['an unknown role', '{ fault: pause, target: backup }'],
    ['a target that is not a name', '{ fault: pause, target: The Leader }'],
    ['a list as the target', '{ fault: pause, target: [n1] }'],
    ['an unknown node', '{ fault: pause, target: n6 }'],
    ['a trigger without a mark', '{ fault: crash, target: trigger }'],
    ['links', '{ fault: delay, links: node }'],
    ['a delay of zero', '{ fault: delay, delay: 0, jitter: 0 }'],
    ['a delay without a unit', '{ fault: delay, delay: 30 }'],
    ['a fault that the host does not support', '{ fault: packet, loss: 5% }'],
    ['all probabilities zero', '{ fault: packet, loss: 0, reorder: 0% }'],
    ['an invalid probability', '{ fault: packet, loss: 5, duplicate: often, reorder: -1% }'],
    ['an unknown clock mode', '{ fault: clock, mode: bumb }'],
    ['fields of another clock mode', '{ fault: clock, drift: 2%, period: 1s }'],
    ['an offset of a drift', '{ fault: clock, mode: drift, offset: 1s }'],
    ['an offset without a unit', '{ fault: clock, offset: -30 }'],
    ['an offset of zero', '{ fault: clock, offset: 0 }'],
    ['an offset of days', '{ fault: clock, offset: 48h }'],
    ['a reversed offset range', '{ fault: clock, offset: { min: 1s, max: -1s } }'],
    ['a drift of zero', '{ fault: clock, mode: drift, drift: 0% }'],
    ['a drift that stops the clock', '{ fault: clock, mode: drift, drift: -100% }'],
    ['a strobe without a period', '{ fault: clock, mode: strobe, period: 0 }'],
    ['an unknown disk mode', '{ fault: disk, trouble: slwo }'],
    ['a delay of a disk that fails', '{ fault: disk, trouble: fail, delay: 1s }'],
    ['no delay of a slow disk', '{ fault: disk, delay: 0 }'],
    ['a flip with extra fields', '{ fault: flip, where: 0.5 }'],
    ['`for` equal to `every`', '{ fault: pause, every: 5s, for: 5s }'],
    ['a default `for` longer than `every`', '{ fault: pause, every: 2s }'],
    ['`for` longer than the default `every`', '{ fault: pause, for: 11s }'],
    ['overlapping ranges', '{ fault: pause, every: { min: 1s, max: 9s }, for: { min: 500ms, max: 2s } }'],
    ['a reversed range', '{ fault: pause, every: { min: 9s, max: 5s }, for: 1s }'],
    ['an incomplete range', '{ fault: pause, every: { min: 9s }, for: 1s }'],
    ['a range with extra fields', '{ fault: pause, every: { min: 5s, max: 9s, mean: 7s }, for: 1s }'],
    ['a range given as a list', '{ fault: pause, every: [5s, 9s], for: 1s }'],
    ['a range with invalid units', '{ fault: pause, every: { min: 5, max: x }, for: 1s }'],
    ['a duration of zero', '{ fault: pause, every: 5s, for: 0s }'],
    ['an interval of zero', '{ fault: pause, every: 0, for: 1s }'],
    ['`always` together with an interval', '{ fault: pause, always: true, every: 5s, after: 1s, on: voted }'],
    ['always, maybe', '{ fault: pause, always: maybe }'],
    ['after the end', '{ fault: pause, every: 5s, for: 1s, after: 30s }'],
    ['first after the end', '{ fault: pause, every: 45s, for: 1s }'],
  ])('an invalid nemesis entry is reported: %s', (_, entry) =>
    expect(problemsWithFault(entry)).toMatchSnapshot(),
  );

  test('a fault that needs more nodes than the plan has is reported', () => {
    const faults = [
      'partition, shape: bridge',
      'partition, shape: one',
      'pause, target: minority',
      'flip',
      'pause, target: n3',
    ];
    const nemesis = faults.map((fault) => `  - { fault: ${fault} }\n`).join('');
    expect(problemsOf(`system: { name: raft-kv, nodes: 1 }\nworkload: { name: kv }\nnemesis:\n${nemesis}`))
      .toMatchInlineSnapshot(`
        "4:32 nemesis.0.shape shape \`bridge\` needs at least 3 nodes; this system has 1
            expected clients
        5:32 nemesis.1.shape shape \`one\` needs at least 2 nodes; this system has 1
            expected clients
        6:29 nemesis.2.target target \`minority\` needs at least 3 nodes; this system has 1
        7:14 nemesis.3.fault a flipped bit can disable a node permanently, and a cluster of 1 node cannot lose one
            expected a system of at least 3 nodes
        8:29 nemesis.4.target no node \`n3\`
            expected n1, or one of one, minority, majority, all, leader, followers, random, trigger"
      `);
  });

  test('more than 100 faults are rejected', () => {
    expect(problemsWithFault('{ fault: pause },'.repeat(101))).toMatchInlineSnapshot(`"a plan"`);
  });

  test('a crash may have a duration of 0', () => {
    expect(problemsWithFault('{ fault: crash, every: 5s, for: 0 }')).toBe('a plan');
  });
});

describe('schedule', () => {
  test.each([
    ['an entry that is not a mapping', 'pause'],
    ['no times', '{ fault: pause, nodes: [n1] }'],
    ['times without a unit', '{ at: 1, for: 300, fault: pause, nodes: [n1] }'],
    ['further errors after an unknown fault', '{ at: 1s, for: 1s, fault: puase, nodes: n1 }'],
    ['fields of a generated fault', '{ at: 1s, for: 1s, fault: pause, target: leader }'],
    ['an empty list of nodes', '{ at: 1s, for: 1s, fault: crash, nodes: [] }'],
    ['an unknown node', '{ at: 1s, for: 1s, fault: crash, nodes: [n1, n6] }'],
    ['no node', '{ at: 1s, for: 1s, fault: crash, nodes: [boss] }'],
    ['a link to an unknown node', '{ at: 1s, for: 1s, fault: partition, links: [n1-n2, n7>n1] }'],
    ['malformed links', '{ at: 1s, for: 1s, fault: partition, links: [n1, n1>n1, "n1 > n2", 7] }'],
    ['one link', '{ at: 1s, for: 1s, fault: partition, links: n1-n2 }'],
    [
      'a mode that the host does not support',
      '{ at: 1s, for: 1s, fault: partition, links: [n1-n2], mode: discard }',
    ],
    ['a duration of zero', '{ at: 1s, for: 0s, fault: pause, nodes: [n1] }'],
    ['after the end', '{ at: 30s, for: 1s, fault: pause, nodes: [n1] }'],
    ['beyond the end', '{ at: 29s, for: 1001ms, fault: pause, nodes: [n1] }'],
  ])('an invalid schedule entry is reported: %s', (_, fault) =>
    expect(problemsWithFields(`schedule: [${fault}]\n`)).toMatchSnapshot(),
  );

  test('a schedule that is not a list is reported', () =>
    expect(problemsWithFields('schedule: { at: 1s }\n')).toMatchSnapshot());

  test('`nemesis` and `schedule` are rejected together', () => {
    expect(problemsWithFields('nemesis: [{ fault: pause }]\nschedule: []\n')).toMatchInlineSnapshot(`
      "4:1 schedule \`nemesis\` and \`schedule\` are mutually exclusive: one generates faults, the other lists them
          keep one of them"
    `);
  });

  test('a fault schedule may have a fault that ends with the run, an instant crash and links to clients', () => {
    const faults = [
      '{ at: 29s, for: 1s, fault: pause, nodes: [n5] }',
      '{ at: 1s, for: 0, fault: crash, nodes: [n1] }',
      '{ at: 1s, for: 1s, fault: partition, links: [clients>n1, n2-clients], mode: reset }',
    ];
    expect(problemsWithFields(`schedule: [${faults.join(', ')}]\n`)).toBe('a plan');
  });
});

describe('operations', () => {
  const withOperations = (operations: string, extraYaml = ''): string =>
    problemsOf(
      `system: { name: raft-kv }\nworkload:\n  name: kv\n${extraYaml}  operations: ${operations}\ntime: 10s\n`,
    );
  test.each([
    ['an operation that is not a mapping', '[get]'],
    ['a missing time and client', '[{ f: get, key: k1 }]'],
    ['an unknown function', '[{ at: 0s, client: 0, f: gte, key: k1 }]'],
    ['no such client', '[{ at: 0s, client: -1, f: get, key: k1 }]'],
    ['another kind of key', '[{ at: 0s, client: 0, f: get, key: x }]'],
    ['an invalid value', '[{ at: 0s, client: 0, f: put, key: k1, value: .nan }]'],
    ['a value in a field of another name', '[{ at: 0s, client: 0, f: put, key: k1, val: "7" }]'],
    ['after the end', '[{ at: 10s, client: 0, f: get, key: k1 }]'],
    ['operations that are not a list', '{ at: 0s }'],
  ])('an invalid listed operation is reported: %s', (_, operations) =>
    expect(withOperations(operations)).toMatchSnapshot(),
  );

  test('operations that use more clients or keys than the workload has are reported', () => {
    const operations = '[{ at: 0s, client: 3, f: get, key: k3 }]';
    expect(withOperations(operations, '  clients: 3\n  keys: 2\n')).toMatchSnapshot();
    expect(withOperations(operations, '  clients: 1\n  keys: 1\n')).toMatchSnapshot();
    expect(withOperations(operations, '  clients: 4\n  keys: 3\n')).toBe('a plan');
  });

  test('listed operations are rejected together with a rate or weights', () => {
    expect(withOperations('[]', '  rate: 5/s\n  ops: { get: 1 }\n')).toMatchSnapshot();
  });

  test('a check is validated against the functions that the listed operations use', () => {
    const queue = (f: string): string =>
      problemsOf(
        `system: { name: log }\nworkload: { name: queue, operations: [{ at: 0s, client: 0, f: ${f} }] }\nchecks: [set]\n`,
      );
    expect(queue('enqueue')).toMatchSnapshot();
  });
});

describe('options of the command line', () => {
  test.each([
    ['no =', 'workload.rate'],
    ['no path', '=5'],
    ['no value', 'seed='],
    ['a gap in the path', 'workload..rate=5/s'],
    ['an unknown field', 'workload.raet=100/s'],
    ['an unknown parent field', 'worklod.rate=100/s'],
    ['a bad value', 'workload.rate=100'],
    ['a value that is not YAML', 'system.bugs=[stale-read'],
    ['a bug', 'system.bugs=[stale-red]'],
    ['a path into a string', 'system.name.first=x'],
    ['a fault index out of range', 'nemesis.3.for=1s'],
    ['a fault index that is not a number', 'nemesis.first.for=1s'],
    ['a field of a fault', 'nemesis.0.fro=1s'],
    ['a time of a fault', 'nemesis.0.for=10s'],
    ['an additional fault', 'nemesis.1={ fault: paus }'],
    ['a field is missing', 'workload={}'],
    ['escape sequences', 'seed=\u001b[31mred'],
    ['a tag', 'seed=!!js/function x'],
    ['a path that is too deep', 'a.b.c.d.e.f.g.h.i.j.k=1'],
    ['a list without its first item', 'system.bugs.1=stale-read'],
  ])('an invalid --set option is reported: %s', (_, set) =>
    expect(
      problemsOf(`${VALID_PLAN}nemesis: [{ fault: pause, every: 5s, for: 1s }]\n`, { set: [set] }),
    ).toMatchSnapshot(),
  );

  test('invalid --seed, --time and --host values are reported', () => {
    expect(problemsOf(VALID_PLAN, { seed: 'x', time: '10', host: 'netns' })).toMatchInlineSnapshot(`
      "--time 10: expected a duration such as 1s or 150ms, found \`10\`
          did you mean \`10s\`?
      --seed x: expected an integer from 0 to 4294967295, found \`x\`
      --host netns: host \`netns\` cannot run this system: the host runs only external programs
          expected process"
    `);
  });

  test('errors in the file are reported before errors in options', () => {
    expect(problemsOf(`${VALID_PLAN}hots: process\n`, { set: ['workload.rate=fast'], seed: '-1' }))
      .toMatchInlineSnapshot(`
        "3:1 hots unknown field \`hots\`
            expected one of extends, name, system, host, sim, network, workload, nemesis, schedule, startup, rounds, time, settle, seed, seeds, branches, checks, checkTimeout, isolation, calm, calmPeriods, traceStatus, traceFiles, traceSends, scenarios, unsyncedStartup, fromCopy, privateLocalhost, cpus, date, maxSteps, enoughAfter, holds, spinLoops, inherit, shareFiles, durableAfter, staleness, delivery, guard, logPattern, require, expect, onUnknown, onViolation, explore
            did you mean \`host\`?
        --set workload.rate=fast: expected a rate such as 500/s, or max, found \`fast\`
        --seed -1: expected an integer from 0 to 4294967295, found \`-1\`"
      `);
  });
});

describe('the explore section', () => {
  test.each([
    ['an unknown field', '{ node: 3 }', 'unknown field `node`'],
    ['an empty list', '{ nodes: [] }', 'expected at least one number of nodes'],
    ['one of a list', '{ nodes: [3, "5"] }', 'explore.nodes.1 expected an integer'],
    [
      'more nodes than the system has',
      '{ nodes: { min: 3, max: 12 } }',
      'explore.nodes.max expected 1 to 9 nodes',
    ],
    ['an incomplete range', '{ clients: { min: 3 } }', 'explore.clients.max missing field `max`'],
    ['a reversed range', '{ time: { min: 9s, max: 1s } }', 'min is greater than max'],
    ['a range without an end', '{ rate: { min: 1/s, max: max } }', 'a range must be finite'],
    [
      'a reversed weight range',
      '{ ops: { get: { min: 3, max: 1 } } }',
      'explore.ops.get min is greater than max',
    ],
    ['an unknown function', '{ ops: { gte: 1 } }', 'unknown function `gte`'],
    ['all weights zero', '{ ops: { get: 0, put: [0] } }', 'no operation ever has a weight above 0'],
    ['an unknown option', '{ options: { prevote: true } }', 'did you mean `preVote`?'],
    [
      'an option out of range',
      '{ options: { electionTimeout: [150ms, 1ms] } }',
      'explore.options.electionTimeout.1',
    ],
    [
      'a range of flags',
      '{ options: { preVote: { min: false, max: true } } }',
      'expected true, false, or [true, false]',
    ],
    ['an unknown fault', '{ faults: [pause, crush] }', 'explore.faults'],
    ['an invalid probability', '{ sim: { loss: 2 } }', 'a probability such as 5% or 0.05, from 0% to 90%'],
    ['a reversed latency range', '{ sim: { latency: { min: 3ms, max: 1ms } } }', 'a min that is at most max'],
    ['an unknown bug', '{ finds: [stale-read, vote-not-persistd] }', 'did you mean `vote-not-persisted`?'],
    ['a mark that no node reaches', '{ triggers: [leader, votd] }', 'did you mean `voted`?'],
  ])('an invalid explore field is reported: %s', (_, explore, problem) =>
    expect(problemsWithFields(`explore: ${explore}\n`)).toContain(problem),
  );

  test("a plan's list of required coverage marks must name known marks and must not be empty", () => {
    expect(problemsWithFields('require: { marks: [leadr] }\n')).toContain('unknown mark `leadr`');
    expect(problemsWithFields('require: { marks: [] }\n')).toContain('at least one mark');
    expect(problemsWithFields('require: { marks: [leader] }\n')).toBe('a plan');
  });

  test('an explore section with every field is valid', () =>
    expect(
      problemsWithFields(
        'explore: { nodes: 3, clients: [1, 2], rate: [5/s, max], keys: { min: 1, max: 9 }, ops: { get: 1 }, opTimeout: 1s, time: { min: 1s, max: 2s }, options: { preVote: [true, false] }, sim: { fsync: { min: 0, max: 1ms }, loss: 0.1 }, faults: all, lanes: { min: 0, max: 3 }, triggers: [voted], finds: [stale-read] }\n',
      ),
    ).toBe('a plan'));
});
