/** Nothing harmless turns a failure into a pass, or a correct run into a finding. */
import { describe, expect, test } from 'vitest';
import type { CheckerName } from '../../../checkers/catalogue.ts';
import type { Excuse } from '../../../checkers/caveats.ts';
import { faults, type FaultName, type NemesisEntry } from '../../../nemesis/faults/index.ts';
import { randomStream, type Random } from '../../../nemesis/random.ts';
import { clockTiming, fixedSpan, diskEntry, flipEntry } from '../../../nemesis/testing/scene.ts';
import { workloads } from '../../../workloads/index.ts';
import { outcomeOf } from '../../campaign/outcome.ts';
import { triage } from '../../campaign/triage.ts';
import { planFrom } from '../../campaign/workers/fixtures/plans.ts';
import { decideRun, findingsOf, storedDecision } from '../../judge/findings.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { formatCaveats } from '../../views/terminal/caveat-lines.ts';
import { runModel, type ModelRun } from './testing/model-run.ts';
import { WRONG_ANSWER } from '../../../checkers/run/answers.ts';

const PLAN = {
  ...planFrom(`
system:
  nodes: 3
  command: 'true'
  status: { http: 'GET :80/', role: role }
  client: { http: 80, add: { do: 'PUT /{value}', ok: 200 }, read: { do: 'GET /', ok: { 200: json } } }
workload: { name: set }
require: { okOps: 1 }
time: 4s`),
  host: 'lockstep',
  calm: 'idle',
} as const;

const REGISTER = 'put "1" "1"; get null "1"; put "2" "2"; get null <"2"|"1">';
const SET = 'add 1 1; read null [1]; add 2 2; read null <[1,2]|[2]>';
const HEALTHY_SET = 'add 1 1; read null [1]; read null [1]';
const COUNTER = 'add 1 1; read null <1|5>';
const QUEUE = 'enqueue 1 1; receive null <1|9>; ack 1 1; receive null null';
const LIST = 'txn [["append","k",1]] [["append","k",1]]; txn [["r","k",null]] [["r","k",<[1]|[9]>]]';
const job = (lines: string): string =>
  `{"parts":[],"counters":{"lines":${lines},"pairs":0,"keys":0,"out":0}}`;
const lease = (holder: string): string => `{"holder":"${holder}","ttl":2000}`;

/** `<RIGHT|WRONG>` gives the two forms of a script. Checks that read no results get their defects from `DEFECTS`. */
const SCRIPTS: Record<
  Exclude<CheckerName, 'invariants' | 'log-pattern' | 'races' | 'replicas' | 'settled-state' | 'workload'>,
  string
> = {
  linearizable: REGISTER,
  sequential: REGISTER,
  causal: REGISTER,
  'read-your-writes': REGISTER,
  'monotonic-reads': 'put "1" "1"; put "2" "2"; get null "2"; get null <"2"|"1">',
  'regular-register': REGISTER,
  'gfs-regions': 'write "1" "1"; read null <"1"|"9">',
  set: SET,
  'set-full': SET,
  everywhere: SET,
  'regular-set': SET,
  echo: 'echo 1 1; echo 2 <2|3>',
  'total-queue': 'enqueue 1 1; drain null <[1]|[]>',
  'acked-queue': QUEUE,
  'acked-queue-strict': QUEUE,
  counter: COUNTER,
  'final-sum': COUNTER,
  logs: 'send 7 [0,7]; poll-all ["k"] {"k":[[0,<7|9>]]}',
  'unique-ids': 'generate null 1; generate null <2|1>',
  bank: 'read null {"a":2,"b":0}; transfer {"from":"a","to":"b","amount":1} null; read null {"a":1,"b":<1|0>}',
  'record-append': 'append "a" 0; records null <[[0,"a"]]|[]>',
  transactions: LIST,
  durability: LIST,
  'mapreduce-output': `run {} ${job('1')}; sequential {} ${job('1')}; output null ${job('<1|2>')}`,
  draws: 'draw null "a"; draw null "b"; read null <"b"|"a">',
  ticks: 'tick null 5; tick null <6|4>',
  watch: 'open {"from":1} null; put "a" 1; poll null [{"position":1,"key":"k","value":<"a"|"z">}]',
  lease: `acquire ${lease('a')} 1; <release|renew> ${lease('a')} true; acquire ${lease('b')} 2; acquire ${lease('c')} false`,
  answers: `echo 1 1; echo 2 <2|!${WRONG_ANSWER}no body>; echo 3 3`,
};

/** What a run got besides its defect, in the terms of the manual. */
interface Addition {
  readonly cause: Excuse['cause'];
  readonly node: string;
}

interface Defect extends Partial<ModelRun> {
  /** The only additions with which the run may pass. */
  readonly isExcusedBy?: (addition: Addition) => boolean;
}

const threadCrash = (name: string): readonly string[] => [
  'Exception in thread Thread-1:',
  'Traceback (most recent call last):',
  `  File "a.py", line 1, in ${name}`,
  `RuntimeError: ${name}`,
];
const failedAssertion = (message: string): string =>
  JSON.stringify({ antithesis_assert: { assert_type: 'always', message, condition: false, hit: true } });
const invariant = (name: string, observe: () => unknown) => () => ({ name, about: '', observe }) as never;
const withInvariants = (...invariants: ReturnType<typeof invariant>[]): Defect => ({
  check: 'invariants',
  options: { invariants: { system: 'model', invariants } },
});
const isOnDiskOf = (target: string, { cause, node }: Addition): boolean =>
  node === target && (cause === 'damaged-data' || cause === 'disk-error');
const excusesLag = ({ cause, node }: Addition): boolean => cause === 'member-change' || node !== 'n2';
const isExit = ({ cause }: Addition): boolean => cause === 'service-stopped';

const scripts = Object.entries(SCRIPTS) as [CheckerName, string][];
const formOf = (script: string, form: '$1' | '$2'): string => script.replace(/<(.*)\|(.*)>/, form);
const withFinalError = (script: string, error: string): string =>
  formOf(script, '$1').replace(/\S+$/, `!${error}`);

const DEFECTS: readonly (readonly [name: string, defect: Defect])[] = [
  ...scripts.flatMap(([check, script]): [string, Defect][] => [
    [
      `a violation of ${check}`,
      {
        check,
        script: formOf(script, '$2'),
        isExcusedBy: ({ cause }) => check === 'lease' && cause === 'clock-jump',
      },
    ],
    [`a refused final read of ${check}`, { check, script: withFinalError(script, 'status 500') }],
    [
      `an unanswered final read of ${check}`,
      { check, script: withFinalError(script, 'timeout'), isExcusedBy: isExit },
    ],
  ]),
  ['a malformed result', { script: 'add 1 1; read null "x"' }],
  ['reads that always time out', { script: `add 1 1${'; read null !timeout'.repeat(12)}` }],
  ['a read that never succeeds, while writes do', { script: 'add 1 1; read null !timeout' }],
  ['a broken invariant', withInvariants(invariant('rule', () => ({ what: 'broken' })))],
  [
    'an invariant that throws',
    withInvariants(
      invariant('rule', () => JSON.parse('')),
      invariant('harmless', () => ({ what: 'broken' })),
    ),
  ],
  ['a forbidden line', { check: 'log-pattern', output: { n3: ['FATAL'] }, options: { logPattern: 'FATAL' } }],
  [
    "a workload's own check",
    {
      check: 'workload',
      options: {
        workload: { ...workloads['kv']!, check: () => ({ verdict: 'invalid', summary: 'overdrawn' }) },
      },
    },
  ],
  ['a missed goal', { script: `add 5 !busy; ${HEALTHY_SET}`, options: { goals: { availability: 1 } } }],
  ['a failed assertion', { assertions: [failedAssertion('terms grow')] }],
  ['an unreadable assertion', { assertions: ['{"antithesis_assert": ?}', '{}'] }],
  ['a crash', { exits: { n3: 'it was killed by SIGBUS' } }],
  ['an orderly exit', { exits: { n3: 'it exited with code 0' } }],
  ['a crashed thread', { output: { n3: threadCrash('apply') }, isExcusedBy: (one) => isOnDiskOf('n3', one) }],
  [
    'refused writes',
    { behaviours: { n1: 'read-only' }, isExcusedBy: (one) => isOnDiskOf('n1', one) || isExit(one) },
  ],
  ['a node left behind', { behaviours: { n3: 'closed' }, isExcusedBy: excusesLag }],
  [
    'a node behind while idle',
    { behaviours: { n3: 'lazy' }, isExcusedBy: (one) => excusesLag(one) || one.cause === 'node-down' },
  ],
  [
    'a stale copy',
    {
      behaviours: { n3: 'frozen' },
      isExcusedBy: (one) => excusesLag(one) && !(one.cause === 'damaged-data' && one.node === 'n3'),
    },
  ],
  [
    'a replica that lacks a write',
    {
      behaviours: { n3: 'forgetful' },
      isExcusedBy: ({ cause, node }) =>
        cause === 'member-change' || (cause === 'clock-jump' && node !== 'n2'),
    },
  ],
];

/** Adds up to three faults, one after the other, and findings with `harmless` in their signatures. */
function withAdditions(
  base: ModelRun,
  random: Random,
): { readonly run: ModelRun; readonly additions: readonly Addition[] } {
  const pick = <T>(...choices: readonly T[]): T => choices[random.int(choices.length)]!;
  const additions: Addition[] = [];
  const entries = Array.from({ length: random.int(4) }, (_, nth) => {
    const fault = pick(
      pick(...(Object.keys(faults) as FaultName[]).filter((name) => name !== 'procedure')),
      pick<FaultName>('clock', 'disk', 'flip', 'do'),
    );
    const node = pick('n1', 'n2', 'n3');
    const [cause, fields] = pick<readonly [Excuse['cause']?, object?]>(...(VARIANTS[fault] ?? [[]]));
    if (cause !== undefined) additions.push({ cause, node });
    return {
      ...faults[fault].defaults,
      fault,
      target: { node },
      timing: clockTiming(1e6, 400, 400 + 1000 * nth),
      ...fields,
    } as NemesisEntry;
  });
  const flipped = additions.find(({ cause }) => cause === 'damaged-data')?.node;
  const haltsOnDamage = flipped === 'n2' && pick(true, false);
  const exits = !haltsOnDamage && pick(true, false, false);
  if (exits) additions.push({ cause: 'service-stopped', node: 'n2' });
  if (exits || haltsOnDamage) additions.push({ cause: 'node-down', node: 'n2' });
  const run = {
    ...base,
    faults: entries,
    haltsOnDamage,
    isScheduled: pick(true, false),
    exits: { ...base.exits, ...(exits && { n2: 'it exited with code 2: panic: harmless' }) },
    output: { ...base.output, n1: pick([], threadCrash('harmless')) },
    assertions: [...pick([], [failedAssertion('harmless')]), ...(base.assertions ?? [])],
  };
  return { run, additions };
}

const VARIANTS: Partial<Record<FaultName, readonly (readonly [Excuse['cause']?, object?])[]>> = {
  clock: [
    [undefined, { offset: fixedSpan(100) }],
    [undefined, { offset: fixedSpan(-100) }],
    ['clock-jump', { offset: fixedSpan(3_600_000) }],
  ],
  disk: [
    [undefined, { trouble: 'slow', delay: 50 }],
    ['disk-error', { trouble: 'fail' }],
    ['disk-error', { trouble: 'full' }],
  ],
  flip: [['damaged-data']],
  do: [
    [undefined, { run: 'compact' }],
    ['member-change', { run: 'gc' }],
    ['member-change', { run: 'remove-member' }],
  ],
  stall: [[undefined, { target: 'clients' }]],
  hold: [
    [
      undefined,
      {
        timing: {
          kind: 'moment',
          moment: { when: 'before', operation: 'sync' },
          every: fixedSpan(1e6),
          for: fixedSpan(20),
        },
      },
    ],
  ],
};

/** Decides as `run` does, and requires that a campaign agrees. */
async function decide(run: ModelRun) {
  const checks = await runModel(PLAN, run);
  const known = new Set(
    findingsOf({ checks })
      .map(signatureOf)
      .filter((one) => one.includes('harmless')),
  );
  const { status } = decideRun({ checks }, { known });
  const stored = storedDecision({ checks } as never, { known });
  const verdict = ['invalid', 'unknown', 'valid'].find((one) =>
    checks.some((check) => check.verdict === one),
  );
  const seed = triage(
    outcomeOf({ verdict, checks, history: [], schedule: [] } as never) as never,
    known,
    undefined,
  );
  // A seed leaves what it has not checked to the others. Without them, that makes the campaign unknown.
  const leavesGap = seed.caveats?.some(({ stance }) => stance === 'unchecked');
  expect({ passed: ['valid', 'known'], failed: ['invalid'], unknown: ['unknown'] }[status]).toContain(
    leavesGap ? 'unknown' : seed.status,
  );
  if (stored.met) expect(new Set(seed.caveats)).toEqual(new Set(stored.caveats));
  const text = JSON.stringify({
    run,
    checks: checks.map(({ verdict, summary }) => `${verdict}: ${summary}`),
    leftOut: stored.leftOut,
  });
  return { status, leftOut: stored.leftOut!, warnings: formatCaveats(stored.caveats!), text };
}

describe.each([
  { seeds: 2, tags: [] },
  { seeds: 40, tags: ['deep'] },
])('with $seeds seeds of additions', ({ seeds, tags }) => {
  test.for(DEFECTS)(
    '%s passes only with a printed excuse that covers it',
    { tags },
    async ([name, defect]) => {
      const base: ModelRun = { check: 'set', script: HEALTHY_SET, ...defect };
      const alone = await decide(base);
      expect(name.startsWith('a violation') ? ['failed'] : ['failed', 'unknown'], alone.text).toContain(
        alone.status,
      );
      for (let seed = 0; seed < seeds; seed++) {
        const { run, additions } = withAdditions(base, randomStream(seed, name));
        const { status, leftOut, warnings, text } = await decide(run);
        if (status !== 'passed') continue;
        const causes = additions.filter((one) => defect.isExcusedBy?.(one)).map(({ cause }) => cause);
        expect(
          leftOut.some(({ cause }) => causes.includes(cause)),
          text,
        ).toBe(true);
        expect(warnings.length, text).toBeGreaterThanOrEqual(leftOut.length);
      }
    },
  );

  test.for(scripts)('a correct run of %s has no new finding', { tags }, async ([check, script]) => {
    const base = { check, script: formOf(script, '$1') };
    const alone = await decide(base);
    expect(alone, alone.text).toMatchObject({ status: 'passed', leftOut: [] });
    for (let seed = 0; seed < seeds; seed++) {
      const { run, additions } = withAdditions(base, randomStream(seed, check));
      // The node that the first lasting fault hits does the worst that it may.
      const [{ cause, node } = { cause: undefined, node: '' }] = additions;
      const isDamaged = cause === 'damaged-data' || cause === 'disk-error';
      const behaviours =
        node === 'n1'
          ? isDamaged && { n1: 'read-only' }
          : { [node]: cause === 'damaged-data' ? 'closed' : 'frozen' };
      const { status, text } = await decide({ ...run, behaviours: { ...behaviours } as never });
      expect(status, text).not.toBe('failed');
    }
  });
});

test('a flip does not take away what a disk error excuses', async () => {
  const entries = [
    flipEntry({ node: 'n3' }, clockTiming(1e6, 400, 400)),
    diskEntry('n3', 'full', clockTiming(1e6, 400, 1400)),
  ];
  const run = { check: 'set', script: HEALTHY_SET, behaviours: { n3: 'frozen' } } as const;
  expect((await decide({ ...run, faults: entries.slice(0, 1) })).status).toBe('failed');
  expect((await decide({ ...run, faults: entries })).status).toBe('passed');
});

test('names the clock jump that keeps a damaged node from being compared', async () => {
  const jump = {
    ...faults.clock.defaults,
    fault: 'clock',
    target: { node: 'n3' },
    offset: fixedSpan(3_600_000),
  };
  const entries = [
    flipEntry({ node: 'n3' }, clockTiming(1e6, 400, 400)),
    { ...jump, timing: clockTiming(1e6, 400, 1400) } as NemesisEntry,
  ];
  const run = { check: 'set', script: HEALTHY_SET, behaviours: { n3: 'forgetful' } } as const;
  expect((await decide({ ...run, faults: entries.slice(0, 1) })).status).toBe('failed');
  expect((await decide({ ...run, faults: entries })).leftOut).toMatchObject([
    { check: 'replicas', cause: 'clock-jump', nodes: ['n3'] },
  ]);
});

test.for(scripts)('a known crash of the service explains what %s then lacks', async ([check, script]) => {
  const exits = { n1: 'it exited with code 2: panic: harmless' };
  const { status, text } = await decide({
    check,
    script: formOf(script, '$1').replaceAll(/\S+(?=; |$)/g, '!ECONNREFUSED'),
    exits,
  });
  expect(status, text).toBe('passed');
});
