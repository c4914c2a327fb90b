/**
 * `npm run bench -- twins`: what one violation adds to the CPU time and the memory of a check. Each figure is the lowest of its runs.
 *
 *     npm run bench -- twins --only 'queue' --operations 20000 --through report
 *     npm run bench -- twins --only '^run' --operations 20000
 */
import { Command, Option } from 'commander';
import { execa } from 'execa';
import { createWriteStream, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import type { RunVerdict } from '../../harness/store/verdict.ts';
import type { Op } from '../../history/op.ts';
import { etcd, etcdReport } from './etcd.ts';
import { FOLDER_TWINS, runArguments, writeFolder, type FolderTwin } from './folders.ts';
import { twinHistory, type Shape, type Violation } from './history.ts';
import { TWINS, type Twin } from './stores.ts';

const VIOLATIONS = ['none', 'early', 'late'] as const;
const MAIN = fileURLToPath(new URL('../../harness/cli/main.js', import.meta.url));
/** A module that prints the `Cost` of its process. It reads the peak memory from Linux, because `maxRSS` starts at the size of the parent. */
const PRINT_COST = `data:text/javascript,${encodeURIComponent(`
  import { readFileSync } from 'node:fs';
  process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    const [, kilobytes] = /VmHWM:\\s*(\\d+)/.exec(readFileSync('/proc/self/status', 'utf8'));
    console.error(JSON.stringify({ seconds: (user + system) / 1e6, megabytes: kilobytes / 1024 }));
  });`)}`;
/** A script that passes a history to `assertLinearizable` as an array, as a test would, and exits with the codes of `check`. */
const ASSERT = `
  import { readFileSync } from 'node:fs';
  import { assertLinearizable } from '${new URL('../../bundled/index.js', import.meta.url).href}';
  const [file, model] = process.argv.slice(1);
  const history = readFileSync(file, 'utf8').trim().split('\\n').map((line) => JSON.parse(line));
  await assertLinearizable(history, model, { keepIn: file + '.kept' }).catch(({ message }) => {
    process.exitCode = message.startsWith('not linearizable') ? 1 : 2;
  });`;

const { only, through, times, keep, ...shape } = new Command('npm run bench -- twins')
  .option('--only <pattern>', 'histories whose name has this regular expression', '')
  .option('--operations <n>', 'the length of each history', Number, 200_000)
  .option('--timeouts <n>', 'let one call in this many time out', Number, 0)
  .addOption(new Option('--through <interface>').choices(['check', 'report', 'assert']).default('check'))
  .option('--times <n>', 'how often each history is checked', Number, 3)
  .option('--seed <n>', 'the seed of the histories', Number, 1)
  .option('--keep <folder>', 'an existing folder in which to leave the histories')
  .parse()
  .opts<Shape & { only: string; through: string; times: number; keep?: string }>();

interface Cost {
  readonly seconds: number;
  readonly megabytes: number;
}

/** Writes a twin at or beside `path`, and returns the arguments of Node.js that judge it, or undefined if there is no such twin. */
type Prepare = (path: string, violation: Violation) => Promise<readonly string[] | undefined>;

using scratch = mkdtempDisposableSync(join(tmpdir(), 'faultline-bench-'));
let simulation: Promise<unknown> | undefined;

const rows = new Map<string, Prepare>();
for (const [name, twin] of TWINS)
  if (through !== 'assert' || twin.model !== undefined) rows.set(name, prepareHistory(twin));
if (through !== 'assert') rows.set('model etcd', prepareHistory({ create: etcd }, etcdReport));
if (through !== 'assert' && shape.timeouts === 0)
  for (const [check, twin] of Object.entries(FOLDER_TWINS))
    rows.set(`run ${check}`, prepareFolder(check, twin));

console.log(`${'history'.padEnd(30)}${'valid'.padEnd(18)}early (CPU, memory)  late (CPU, memory)`);
for (const [name, prepare] of rows) {
  if (!new RegExp(only).test(name)) continue;
  const [valid, ...invalid] = await measureTwins(name, prepare);
  const ratios = invalid.map((cost) =>
    cost === undefined
      ? '-'
      : [cost.seconds / valid!.seconds, cost.megabytes / valid!.megabytes]
          .map((ratio) => ratio.toFixed(2).padEnd(6))
          .join(''),
  );
  const cost = `${valid!.seconds.toFixed(2)} s, ${Math.round(valid!.megabytes)} MB`;
  console.log(
    `${name.padEnd(30)}${cost.padEnd(18)}${ratios.map((cell) => cell.padEnd(21)).join('')}`.trimEnd(),
  );
}

/** Returns a cost for each of `VIOLATIONS`. The histories take turns, so that a change in the machine's load affects all of them. */
async function measureTwins(name: string, prepare: Prepare): Promise<readonly (Cost | undefined)[]> {
  using own = mkdtempDisposableSync(join(scratch.path, 'twins-'));
  const twins = await Array.fromAsync(VIOLATIONS, async (violation) => {
    const path = join(keep ?? own.path, `${name.replaceAll(/\W+/g, '-')}-${violation}`);
    return { violation, path, command: await prepare(path, violation), costs: [] as Cost[] };
  });

  for (let run = 0; run < times; run++)
    for (const { violation, path, command, costs } of twins)
      if (command !== undefined) costs.push(await measure(command, path, violation));
  return twins.map(
    ({ command, costs }) =>
      command && {
        seconds: Math.min(...costs.map(({ seconds }) => seconds)),
        megabytes: Math.min(...costs.map(({ megabytes }) => megabytes)),
      },
  );
}

async function measure(command: readonly string[], path: string, violation: Violation): Promise<Cost> {
  const { exitCode, stdout, stderr } = await execa(process.execPath, ['--import', PRINT_COST, ...command], {
    lines: true,
    reject: false,
  });
  if (exitCode !== (violation === 'none' || through === 'report' ? 0 : 1))
    fail(`${path}: exit code ${exitCode}\n${[...stdout, ...stderr].slice(0, 4).join('\n')}`);
  return JSON.parse(stderr.at(-1)!) as Cost;
}

function fail(message: string): void {
  console.error(message);
  process.exitCode = 1;
}

function prepareHistory(
  { model, checker, create }: Twin,
  format = (ops: Generator<Op>): Generator<object> => ops,
): Prepare {
  return async (path, violation) => {
    const file = `${path}.jsonl`;
    const lines = format(twinHistory(create, violation, shape)).map((op) => `${JSON.stringify(op)}\n`);
    await pipeline(lines, createWriteStream(file));
    if (through === 'assert') return ['--input-type=module', '--eval', ASSERT, file, model!];
    const choice = model ? ['--model', model] : checker ? ['--checker', checker] : [];
    return [MAIN, through, file, ...choice, ...(through === 'report' ? ['--out', `${file}.html`] : [])];
  };
}

function prepareFolder(check: string, twin: FolderTwin): Prepare {
  return async (folder, violation) => {
    if (violation === 'early' && twin.isLateOnly) return undefined;
    await (simulation ??= execa(process.execPath, [MAIN, ...runArguments(shape), '--out', scratch.path]));
    rmSync(folder, { recursive: true, force: true });
    await writeFolder(join(scratch.path, 'latest'), folder, twin, violation);

    const command = [MAIN, 'check', folder, ...(twin.needsOption ? ['--checker', check] : [])];
    const { exitCode, stdout } = await execa(process.execPath, [...command, '--json'], { reject: false });
    const { verdict, ops, checks, findings, explanation } = JSON.parse(stdout) as RunVerdict;
    const broken = checks.filter((one) => one.verdict === 'invalid').map((one) => one.checker);
    if (violation === 'none' ? exitCode !== 0 : exitCode !== 1 || broken.join() !== check)
      fail(`${folder}: exit code ${exitCode}, invalid checks: ${broken.join(', ') || 'none'}`);

    // `report` shows the stored verdict, and does not check a folder again.
    const file = join(folder, 'verdict.json');
    const stored = JSON.parse(readFileSync(file, 'utf8')) as RunVerdict;
    writeFileSync(
      file,
      JSON.stringify({ ...stored, verdict, ops, checks, findings, explanation, met: exitCode === 0 }),
    );
    return through === 'report' ? [MAIN, 'report', folder] : command;
  };
}
