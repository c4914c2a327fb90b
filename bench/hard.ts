/**
 * `npm run bench -- hard [--peer COMMAND] [--only PATTERN] [--seconds N] [--seeds N]`: the CPU seconds from the command to the
 * verdict on hard histories, for each seed. The peer is run as `COMMAND MODEL FILE`; `check/porcupine/main.go` is one.
 */
import { execa } from 'execa';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { FAMILIES, hardHistory, type HardSettings } from './check/hard-histories.ts';
import { childrenCpuMs } from './check/proc.ts';
import { writeHistory } from './check/write-history.ts';

const ROWS: readonly Omit<HardSettings, 'seed'>[] = [
  { family: 'register', clients: 20, timeouts: 5 },
  { family: 'append', clients: 20, timeouts: 5 },
  { family: 'queue', clients: 20, timeouts: 5 },
  { family: 'stack', clients: 20, timeouts: 5 },
  { family: 'set', clients: 20, timeouts: 5 },
  { family: 'set', clients: 100, timeouts: 20, violation: 'stale' },
  { family: 'cas', clients: 20, timeouts: 5 },
  { family: 'cas', clients: 5, timeouts: 5, violation: 'flip' },
  { family: 'counter', clients: 5, timeouts: 5 },
  { family: 'counter', clients: 20, timeouts: 0 },
  { family: 'priority', clients: 20, timeouts: 0 },
  { family: 'versioned', clients: 5, timeouts: 5 },
  { family: 'set-removes', clients: 20, timeouts: 0 },
  { family: 'queue-repeats', clients: 5, timeouts: 0 },
];

const { values: options } = parseArgs({
  options: {
    peer: { type: 'string' },
    only: { type: 'string', default: '' },
    seconds: { type: 'string', default: '20' },
    seeds: { type: 'string', default: '3' },
  },
});
const built = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const folder = mkdtempSync(join(tmpdir(), 'bench-hard-'));
const file = join(folder, 'history.jsonl');
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));

for (const row of ROWS) {
  const name = `${row.family}; ${row.clients}; ${row.timeouts} %${row.violation ? `; ${row.violation}` : ''}`;
  if (!new RegExp(options.only).test(name)) continue;

  const { model } = FAMILIES[row.family];
  const args =
    model === 'versioned'
      ? [built('check/versioned.js')]
      : [built('../harness/cli/main.js'), 'check', '--model', model];
  const commands = [
    [process.execPath, ...args],
    ...(options.peer === undefined ? [] : [[options.peer, model]]),
  ];
  const columns = commands.map((): string[] => []);
  for (let seed = 1; seed <= Number(options.seeds); seed++) {
    writeHistory(file, hardHistory({ ...row, seed }));
    for (const [i, command] of commands.entries())
      columns[i]!.push(await time(command, row.violation ? 1 : 0));
  }
  console.log(`| ${[name, ...columns.map((column) => column.join(', '))].join(' | ')} |`);
}

/** The exit code of a verdict is 0 for valid and 1 for invalid. */
async function time(command: readonly string[], expectedCode: number): Promise<string> {
  const before = childrenCpuMs();
  const script = 'ulimit -c 0; ulimit -t "$0"; exec "$@"';
  const { exitCode } = await execa('sh', ['-c', script, options.seconds, ...command, file], {
    reject: false,
    stdio: 'ignore',
  });
  if (exitCode === expectedCode) return ((childrenCpuMs() - before) / 1000).toFixed(1);
  if (exitCode !== 1 - expectedCode) return '–';

  process.exitCode = 1;
  return 'WRONG';
}
