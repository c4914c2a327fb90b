/** Gives one store with each of eleven bugs to each way of connecting a system. None may pass in silence. The judge's README shows the table. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { format } from 'oxfmt';
import { describe, expect, test } from 'vitest';
import { caveatsOf } from '../../../checkers/caveats.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import type { GivenOp } from '../../assert/given-history.ts';
import { judgeHistory } from '../../assert/linearizable.ts';
import type { HostDefinition } from '../../hosts/definition.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { unpassedChecks } from '../../judge/findings/undecided.ts';
import { faultlineIn } from '../testing/in-process.ts';

const ENTRANCES = ['`defineSystem`', 'handlers', 'cluster', 'service', 'Maelstrom', 'history'] as const;
type Entrance = (typeof ENTRANCES)[number];

/** A new kind of host does not compile until it has an entrance. */
const ENTRANCES_OF_HOSTS: Record<HostDefinition['runs'], readonly Entrance[]> = {
  modules: ['`defineSystem`', 'handlers'],
  programs: ['cluster', 'service'],
  running: ['cluster'],
  maelstrom: ['Maelstrom'],
};

/** For each bug and entrance: `✗ CHECK` for a violation, `? CLASS` for `unknown`, `! CAUSE` for a caveat, or `refused`. */
const TABLE = {
  'lost write': '✗ set, ✗ set, ✗ set, ✗ set, ✗ set, ✗ linearizable',
  'stale read': '✗ regular-set, ✗ regular-set, ✗ regular-set, ✗ regular-set, ✗ regular-set, ✗ linearizable',
  'late duplicate': '✗ set, ✗ set, ! late-work, ✗ set, ! late-work, ✗ linearizable',
  'node that never returns': '✗ recovery, ✗ recovery, ✗ recovery, ✗ recovery, ✗ recovery, ! tolerated',
  'differing copies': '✗ replicas, ✗ replicas, ✗ replicas, ✗ set, ✗ set, ✗ linearizable',
  stall: '✗ recovery, ✗ recovery, ✗ recovery, ✗ recovery, ✗ recovery, ! tolerated',
  'uncaught exception': '✗ nodes, ✗ nodes, ✗ nodes, ✗ nodes, ✗ nodes, ! tolerated',
  'malformed result': '✗ answers, ✗ answers, ✗ answers, ✗ answers, ✗ answers, ✗ linearizable',
  'two leaders': '✗ invariants, ✗ invariants, ✗ invariants, ✗ set, ✗ set, ✗ linearizable',
  'no successful write': '? chance, ? chance, ? chance, ? chance, ? chance, ? chance',
  'broken check': '? defect, ? defect, ? defect, ? defect, refused, ? defect',
};

const { available } = await lockstepAvailability();
const root = fileURLToPath(new URL('../../..', import.meta.url));
const folder = temporaryFolder('entrances');
cpSync(fileURLToPath(new URL('fixtures', import.meta.url)), folder, { recursive: true });
mkdirSync(join(folder, 'node_modules'));
symlinkSync(root, join(folder, 'node_modules/faultline'));

function planOf(entrance: Exclude<Entrance, 'history'>, bug: string) {
  const command = (holder: string) => `${process.execPath} server.mjs {node} ${holder} ${bug}`;
  const read = (path: string) => ({ do: `GET /${path}`, ok: { 200: 'json.value' } });
  const client = { http: 8080, add: { do: 'POST /add/{value}', ok: 200, refused: 409 }, read: read('read') };
  const status = { http: 'GET :8080/status', role: 'role', term: 'term', commit: 'commit' };
  const kinds = { db: { nodes: 1 }, app: { nodes: 2 } };
  const connection = {
    '`defineSystem`': { host: 'sim', system: { name: './defined.mjs', options: { bug } } },
    handlers: { host: 'sim', system: { name: './handlers.mjs', options: { bug } } },
    cluster: {
      host: 'lockstep',
      system: {
        nodes: 2,
        cwd: '.',
        command: command('n1'),
        status,
        client: { ...client, local: read('local') },
      },
    },
    service: {
      host: 'lockstep',
      system: { kinds, cwd: '.', command: command('db'), client: { ...client, to: 'app' } },
    },
    Maelstrom: {
      network: { lockstep: true },
      system: {
        protocol: 'maelstrom',
        nodes: 3,
        command: `${process.execPath} ${join(folder, 'maelstrom.mjs')} ${bug}`,
      },
    },
  }[entrance];

  const isBroken = bug === 'broken-check';
  const hasStatus = entrance !== 'service' && entrance !== 'Maelstrom';
  const name = isBroken ? './broken-check.mjs' : entrance === 'Maelstrom' ? 'g-set' : 'set';
  const route = entrance === 'handlers' || entrance === 'Maelstrom' ? undefined : 'any';
  return {
    ...connection,
    workload: {
      name,
      clients: 3,
      rate: '20/s',
      opTimeout: '500ms',
      route,
      keys: name === 'set' ? 1 : undefined,
    },
    checks: isBroken ? undefined : ['set', 'regular-set', ...(hasStatus ? ['invariants'] : [])],
    schedule: [
      { at: '1500ms', for: '100ms', fault: 'crash', nodes: [entrance === 'service' ? 'app2' : 'n2'] },
    ],
    time: '4s',
    seed: 1,
  };
}

/** Records one operation per second, as a user's own test would. n2 restarts after 20 s. */
async function historyOf(bug: string) {
  const store = (await import(pathToFileURL(join(folder, 'store.mjs')).href)).createStore(bug);
  return Array.from({ length: 60 }, (_, process) => {
    const call = {
      process,
      node: `n${(process % 2) + 1}`,
      ...(process % 4 < 2 ? { f: 'add', value: process } : { f: 'read' }),
    };
    const answer = store({ ...call, from: call.node, number: process === 21 ? 1 : 2 }, process * 1000);
    const error = answer === undefined ? 'timeout' : answer.throws ? 'status 500' : answer.error;
    const type = answer === undefined ? 'info' : error ? 'fail' : 'ok';
    return [
      { ...call, type: 'invoke' },
      { ...call, type, error, ...(answer?.value && { value: answer.value }) },
    ];
  }).flat();
}

async function outcomeOf(entrance: Entrance, bug: string) {
  // Only an assertion takes a model of one's own.
  if (entrance === 'history' && bug === 'broken-check') {
    const { model } = await import(pathToFileURL(join(folder, 'broken-check.mjs')).href);
    const { verdict, message } = await judgeHistory((await historyOf(bug)) as GivenOp[], model, {
      keepIn: false,
    });
    return {
      cell: verdict === 'unknown' && message.includes('not iterable') ? '? defect' : verdict,
      text: message,
    };
  }

  let command = ['run', 'store.yaml'];
  if (entrance === 'history') {
    writeFileSync(
      join(folder, 'history.jsonl'),
      (await historyOf(bug)).map((op, index) => JSON.stringify({ index, time: index, ...op })).join('\n'),
    );
    command = ['check', 'history.jsonl', '--model', 'set'];
  } else writeFileSync(join(folder, 'store.yaml'), JSON.stringify(planOf(entrance, bug)));

  const { exitCode, stdout, stderr } = await faultlineIn(folder, ...command, '--json');
  if (exitCode > 2) return { cell: exitCode === 254 ? 'refused' : 'error', text: stderr };

  const output = JSON.parse(stdout);
  const { checks }: { checks: CheckResult[] } = entrance === 'history' ? output : output.verdict;
  const text = checks.map(({ summary, warnings = [] }) => [summary, ...warnings].join('\n')).join('\n');
  const [first] = unpassedChecks(checks);
  if (exitCode !== 0)
    return { cell: exitCode === 1 ? `✗ ${first!.checker}` : `? ${first!.unknownClass}`, text };
  return { cell: [...new Set(caveatsOf(checks).map(({ cause }) => `! ${cause}`))].join(), text };
}

describe.each(ENTRANCES.map((entrance, column) => [entrance, column] as const))('%s', (entrance, column) => {
  const needsTracer = entrance !== 'history' && !ENTRANCES_OF_HOSTS.modules.includes(entrance);
  const run = test.skipIf(needsTracer && !available);

  run.each(Object.entries(TABLE))('a store with the bug "%s"', { tags: ['deep'] }, async (bug, row) => {
    const { cell, text } = await outcomeOf(entrance, bug.replaceAll(' ', '-'));
    expect(cell, text).toBe(row.split(', ')[column]);
  });

  run(
    'the correct store passes, and says at most that it did not wait for late work',
    { tags: ['deep'] },
    async () => {
      const { cell, text } = await outcomeOf(entrance, 'none');
      expect(['', '! late-work'], text).toContain(cell);
    },
  );
});

test('every bug of the store has a cell for every entrance, and the manual shows them', async () => {
  const seeded = [...readFileSync(join(folder, 'store.mjs'), 'utf8').matchAll(/bug [!=]== '(.+?)'/g)];
  expect(Object.keys(TABLE)).toEqual(
    expect.arrayContaining(seeded.map(([, bug]) => bug!.replaceAll('-', ' '))),
  );

  const words: Record<string, string> = {
    '✗': 'violation',
    '?': 'unknown',
    '!': 'caveat',
    refused: 'refused',
  };
  const rows = Object.entries(TABLE).map(([bug, row]) => [
    bug,
    ...row.split(', ').map((cell) => words[cell.split(' ')[0]!]),
  ]);
  for (const row of rows) expect(row.filter(Boolean)).toHaveLength(1 + ENTRANCES.length);

  const head = ['bug', ...ENTRANCES];
  const table = [head, head.map(() => '-'), ...rows].map((row) => `| ${row.join(' | ')} |\n`).join('');
  const path = join(root, 'harness/judge/README.md');
  const page = readFileSync(path, 'utf8').replace(/^\| bug .*\n(\|.*\n)*/m, table);
  expect(page).toContain(table);
  await expect(
    (await format(path, page, JSON.parse(readFileSync(join(root, '.oxfmtrc.json'), 'utf8')))).code,
  ).toMatchFileSnapshot(path);
});
