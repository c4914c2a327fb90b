/**
 * `npm run bench -- twins`: what one violation adds to the CPU time and the memory of a check. Each figure is the lowest of its runs.
 *
 *     npm run bench -- twins --only 'queue' --operations 20000 --through report
 */
import { Command, Option } from 'commander';
import { execa } from 'execa';
import { createWriteStream, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { twinHistory, type Shape, type Violation } from './history.ts';
import { TWINS, type Twin } from './stores.ts';

const VIOLATIONS = ['none', 'early', 'late'] as const;
const MAIN = fileURLToPath(new URL('../../harness/cli/main.js', import.meta.url));
const PRINT_USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';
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

using scratch = mkdtempDisposableSync(join(tmpdir(), 'faultline-bench-'));
console.log(`${'history'.padEnd(30)}${'valid'.padEnd(18)}early (CPU, memory)  late (CPU, memory)`);
for (const [name, twin] of TWINS) {
  if (!new RegExp(only).test(name) || (through === 'assert' && twin.model === undefined)) continue;
  const [valid, ...invalid] = await measureTwins(name, twin);
  const ratios = invalid.map(({ seconds, megabytes }) =>
    [seconds / valid!.seconds, megabytes / valid!.megabytes]
      .map((ratio) => ratio.toFixed(2).padEnd(6))
      .join(''),
  );
  const cost = `${valid!.seconds.toFixed(2)} s, ${Math.round(valid!.megabytes)} MB`;
  console.log(
    `${name.padEnd(30)}${cost.padEnd(18)}${ratios.map((cell) => cell.padEnd(21)).join('')}`.trimEnd(),
  );
}

/** Returns a cost for each of `VIOLATIONS`. The histories take turns, so that a change in the machine's load affects all of them. */
async function measureTwins(name: string, twin: Twin): Promise<readonly Cost[]> {
  const fileOf = (violation: Violation): string =>
    join(keep ?? scratch.path, `${name.replaceAll(/\W+/g, '-')}-${violation}.jsonl`);
  for (const violation of VIOLATIONS) {
    const lines = twinHistory(twin.create, violation, shape).map((op) => `${JSON.stringify(op)}\n`);
    await pipeline(lines, createWriteStream(fileOf(violation)));
  }

  const runs = VIOLATIONS.map((): Cost[] => []);
  for (let run = 0; run < times; run++)
    for (const [at, violation] of VIOLATIONS.entries())
      runs[at]!.push(await measure(twin, fileOf(violation), violation));
  return runs.map((costs) => ({
    seconds: Math.min(...costs.map(({ seconds }) => seconds)),
    megabytes: Math.min(...costs.map(({ megabytes }) => megabytes)),
  }));
}

async function measure(twin: Twin, file: string, violation: Violation): Promise<Cost> {
  const { exitCode, stdout, stderr } = await execa(
    process.execPath,
    ['--import', PRINT_USAGE, ...argumentsOf(twin, file)],
    { lines: true, reject: false },
  );
  if (exitCode !== (violation === 'none' || through === 'report' ? 0 : 1)) {
    console.error(`${file}: exit code ${exitCode}\n${[...stdout, ...stderr].slice(0, 4).join('\n')}`);
    process.exitCode = 1;
  }
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.at(-1)!) as NodeJS.ResourceUsage;
  return { seconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1024 };
}

function argumentsOf({ model, checker }: Twin, file: string): readonly string[] {
  if (through === 'assert') return ['--input-type=module', '--eval', ASSERT, file, model!];
  const choice = model === undefined ? ['--checker', checker!] : ['--model', model];
  return [MAIN, through, file, ...choice, ...(through === 'report' ? ['--out', `${file}.html`] : [])];
}
