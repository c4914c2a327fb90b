/**
 * `npm run bench -- shrink`: how far the failure of each seeded bug with a plan shrinks. Simulates each plan with seeds
 * from 1 until one fails, then shrinks that run. `-- NAME...` selects bugs, `--budget 60s` sets the time limit per bug,
 * and `--system txn-kv` selects a system other than raft-kv.
 */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  formatProblems,
  loadCatalogue,
  loadPlan,
  parseDuration,
  type Catalogue,
} from '../harness/plan/index.ts';
import { simulate } from '../harness/run/plan/run-in-memory.ts';
import { measurePlanSize, type FailingRun, type PlanSize } from '../harness/diagnose/shrink/failing.ts';
import { shrinkRun } from '../harness/diagnose/shrink/shrink.ts';
import { findingsOf } from '../harness/judge/findings.ts';
import { violationText } from '../harness/diagnose/recording/same-failure.ts';

const MAX_SEEDS = 200;

interface Row {
  readonly bug: string;
  readonly cells: readonly string[];
  readonly size: PlanSize | undefined;
}

const { values, positionals } = parseArgs({
  options: { budget: { type: 'string', default: '60s' }, system: { type: 'string', default: 'raft-kv' } },
  allowPositionals: true,
});
const plansFolder = join('plans/bugs', values.system);
const shrinkTimeBudget = parseDuration(values.budget, { positive: true });
if ('problem' in shrinkTimeBudget) throw new Error(`--budget: ${shrinkTimeBudget.problem}`);
const planCatalogue = await loadCatalogue();

const rows: Row[] = [];
for (const file of readdirSync(plansFolder).sort()) {
  const bug = basename(file, '.yaml');
  if (positionals.length > 0 && !positionals.includes(bug)) continue;
  const row = await measureBug(bug, join(plansFolder, file), planCatalogue, shrinkTimeBudget.value);
  rows.push(row);
  process.stderr.write(`${bug}: ${row.cells.join(' · ')}\n`);
}
const shrunkSizes = rows.flatMap(({ size }) => size ?? []);
const headerRow = [
  'bug',
  'seed',
  'found in',
  'as it was',
  'nodes',
  'clients',
  'keys',
  'faults',
  'ops',
  'time',
  'runs',
  'took',
  'violation',
];
const tableLines = [headerRow, headerRow.map(() => '---'), ...rows.map(({ bug, cells }) => [bug, ...cells])];
process.stdout.write(tableLines.map((line) => `| ${line.join(' | ')} |\n`).join(''));
process.stdout.write(
  `\nmedian of ${shrunkSizes.length}: ${median(shrunkSizes.map(({ ops }) => ops))} operations, ${median(shrunkSizes.map(({ faults }) => faults))} faults\n`,
);

async function measureBug(bug: string, file: string, catalogue: Catalogue, budget: number): Promise<Row> {
  const begin = performance.now();
  const found = await firstFailingRun(file, catalogue);
  if (found === undefined) return { bug, cells: [`none of ${MAX_SEEDS}`], size: undefined };
  const elapsedMs = performance.now() - begin;
  const shrunk = await shrinkRun(found.plan, { catalogue, budget });
  if (shrunk === undefined)
    return { bug, cells: [`${found.plan.seed}`, 'does not fail again'], size: undefined };
  const before = measurePlanSize(found);
  const size = measurePlanSize(shrunk.smallestRun);
  const cells = [
    found.plan.seed,
    formatSeconds(elapsedMs),
    `${before.ops} ops, ${before.faults} faults`,
    size.nodes,
    size.clients,
    size.keys,
    size.faults,
    size.ops,
    `${Math.round(size.time)} ms`,
    shrunk.attemptCount,
    `${formatSeconds(shrunk.elapsedMs)}${shrunk.isMinimal ? '' : ', not done'}`,
    violationText(shrunk.violation),
  ];
  return { bug, cells: cells.map(String), size };
}

async function firstFailingRun(file: string, catalogue: Catalogue): Promise<FailingRun | undefined> {
  for (let seed = 1; seed <= MAX_SEEDS; seed++) {
    const loaded = loadPlan(file, { host: 'sim', seed }, catalogue);
    if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
    const run = await simulate(loaded.plan);
    if (findingsOf(run).length > 0) return { plan: loaded.plan, run };
  }
  return undefined;
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length / 2;
  return sorted.length === 0
    ? Number.NaN
    : ((sorted[Math.ceil(middle) - 1] ?? 0) + (sorted[Math.floor(middle)] ?? 0)) / 2;
}
