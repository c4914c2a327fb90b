/**
 * `npm run bench -- transactions`: CPU time and memory of checking transaction isolation, first excluding and then
 * including reading the file. Each measurement uses a separate process. Times without reading are the best of several
 * rounds.
 */
import { execa } from 'execa';
import { closeSync, mkdtempDisposableSync, openSync, readFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { simulate, type TrafficSettings } from '../checkers/transactions/testing/store.ts';
import { TransactionsChecker } from '../checkers/transactions/transactions.ts';
import type { Json, Op } from '../history/op.ts';
import { runCheckCommand } from './check/check-command.ts';
import { resetPeakMemory, readResidentMemory } from './check/proc.ts';
import {
  createLongForkAnomaly,
  generateSnapshotIsolationHistory,
  type WorkloadSize,
} from './check/snapshot-store.ts';
import { writeHistory } from './check/write-history.ts';

interface BenchmarkCase extends TrafficSettings {
  readonly name: string;
  /** The goal for time, in seconds, and for memory, in MB. */
  readonly goal: readonly [seconds: number, megabytes: number] | undefined;
}

const STRICT_SERIALIZABLE = { isolation: 'strict-serializable' } as const;
const cases: readonly BenchmarkCase[] = [
  { name: 'lists, 10,000', objectType: 'lists', transactions: 1e4, ...STRICT_SERIALIZABLE, goal: undefined },
  {
    name: 'lists, 100,000',
    objectType: 'lists',
    transactions: 1e5,
    ...STRICT_SERIALIZABLE,
    goal: [0.25, 100],
  },
  {
    name: 'lists, 100,000, with write skew',
    objectType: 'lists',
    transactions: 1e5,
    isolation: 'strong-snapshot-isolation',
    goal: [0.5, 200],
  },
  {
    name: 'lists, a million',
    objectType: 'lists',
    transactions: 1e6,
    ...STRICT_SERIALIZABLE,
    goal: [2, 600],
  },
  {
    name: 'lists, a million, with write skew',
    objectType: 'lists',
    transactions: 1e6,
    isolation: 'strong-snapshot-isolation',
    goal: [4, 1200],
  },
  {
    name: 'registers, 100,000',
    objectType: 'registers',
    transactions: 1e5,
    ...STRICT_SERIALIZABLE,
    goal: [1, Infinity],
  },
];
const ROUNDS = 4;
const HEAP_MB = 8000;
const OPS_PER_WRITE = 10_000;

interface Measurement {
  readonly verdict: string;
  readonly seconds: number;
  readonly megabytes: number;
}

const { values } = parseArgs({ options: { only: { type: 'string' }, pieces: { type: 'string' } } });
if (values.pieces === undefined) await measureAll(values.only ?? '');
else console.log(JSON.stringify(measureCheck(values.pieces)));

async function measureAll(nameFilter: string): Promise<void> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'bench-transactions-'));
  const folder = temporary.path;
  const file = join(folder, 'pieces');
  for (const { name, goal, ...traffic } of cases) {
    if (!name.includes(nameFilter)) continue;
    writeInBatches(file, simulate(traffic), (ops) => `${JSON.stringify(ops)}\n`);
    const program = [`--max-old-space-size=${HEAP_MB}`, '--expose-gc', fileURLToPath(import.meta.url)];
    const { stdout } = await execa(process.execPath, [...program, '--pieces', file]);
    const { verdict, seconds, megabytes } = JSON.parse(stdout) as Measurement;
    const goalText =
      goal === undefined ? '' : `goal ${goal[0]} s${goal[1] < Infinity ? `, ${goal[1]} MB` : ''}`;
    printFigure(name, `${seconds.toFixed(2)} s, ${megabytes.toFixed(0)} MB, ${verdict}`, goalText);
  }
  await measureRegisterFiles(folder, nameFilter);
  if ('a file of a million'.includes(nameFilter)) await measureFiles(folder);
}

/**
 * Parses the history in chunks, outside the timed sections. Keeping a million transactions as objects would slow down
 * every garbage collection during the check.
 */
function measureCheck(file: string): Measurement {
  const text = readFileSync(file);
  const rounds = Array.from({ length: ROUNDS }, (): Measurement => {
    globalThis.gc?.();
    resetPeakMemory();
    const before = readResidentMemory('self', 'VmRSS') ?? 0;
    const checker = new TransactionsChecker();
    let seconds = 0;
    for (let from = 0, to = 0; from < text.length; from = to + 1) {
      to = text.indexOf('\n', from);
      const ops = JSON.parse(text.toString('utf8', from, to)) as readonly Op[];
      const start = process.cpuUsage();
      for (const op of ops) checker.push(op);
      seconds += secondsSince(start);
    }
    const start = process.cpuUsage();
    const { verdict } = checker.finish();
    seconds += secondsSince(start);
    const megabytes = ((readResidentMemory('self', 'VmHWM') ?? 0) - before) / 1e6;
    return { verdict, seconds, megabytes };
  });
  const best = rounds.reduce((fastest, one) => (one.seconds < fastest.seconds ? one : fastest));
  return { ...best, megabytes: Math.max(...rounds.map(({ megabytes }) => megabytes)) };
}

function secondsSince(start: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1e6;
}

async function measureFiles(folder: string): Promise<void> {
  const ops = simulate({ transactions: 1e6, objectType: 'lists', ...STRICT_SERIALIZABLE });
  writeHistory(join(folder, 'history.jsonl'), ops);
  writeInBatches(join(folder, 'history.edn'), ops, (batch) => batch.map(formatEdnOp).join(''));
  for (const name of ['history.jsonl', 'history.edn']) {
    const { verdict, cpuMs, peakBytes } = await runCheckCommand(
      join(folder, name),
      '--workload',
      'list-append',
    );
    const figure = `${(cpuMs / 1000).toFixed(1)} s, ${(peakBytes / 1e6).toFixed(0)} MB in all, ${verdict}`;
    printFigure(`a million, ${name} read and judged`, figure, 'goal 10 s to read it');
  }
}

/** Measures `faultline check` on register histories of a snapshot store, from the command to the verdict. */
interface RegisterFile extends WorkloadSize {
  readonly level: string;
  /** Whether to list one session after another without timestamps, as research data sets do. */
  readonly isBySession?: boolean;
  readonly hasFork?: boolean;
}

async function measureRegisterFiles(folder: string, nameFilter: string): Promise<void> {
  const file = join(folder, 'registers.jsonl');
  const research = { level: 'session-snapshot-isolation', isBySession: true };
  const files: readonly RegisterFile[] = [
    { transactions: 400, clients: 6, keys: 360, steps: 20, hasFork: true, ...research },
    { transactions: 1000, clients: 20, keys: 5000, steps: 15, ...research },
    { transactions: 5e4, clients: 10, keys: 1000, steps: 4, level: 'session-causal' },
    { transactions: 1e6, clients: 10, keys: 1000, steps: 4, level: 'session-causal' },
  ];
  for (const { level, isBySession, hasFork, ...traffic } of files) {
    const name = `register file, ${traffic.transactions}${hasFork ? ' with a long fork' : ''}, ${level}`;
    if (!name.includes(nameFilter)) continue;
    const ops = generateSnapshotIsolationHistory(traffic);
    const listed = isBySession ? ops.toSorted((a, b) => Number(a.process) - Number(b.process)) : ops;
    writeInBatches(file, hasFork ? [...listed, ...createLongForkAnomaly(traffic)] : listed, (batch) =>
      batch.map((op) => `${JSON.stringify(op)}\n`).join(''),
    );
    const { verdict, ms, cpuMs, peakBytes } = await runCheckCommand(file, '--level', level);
    const time = `${(ms / 1000).toFixed(1)} s, CPU ${(cpuMs / 1000).toFixed(1)} s`;
    printFigure(name, `${time}, ${(peakBytes / 1e6).toFixed(0)} MB, ${verdict}`, '');
  }
}

function writeInBatches<T>(file: string, ops: readonly T[], textOf: (ops: readonly T[]) => string): void {
  const fd = openSync(file, 'w');
  for (let from = 0; from < ops.length; from += OPS_PER_WRITE) {
    writeSync(fd, textOf(ops.slice(from, from + OPS_PER_WRITE)));
  }
  closeSync(fd);
}

/** Formats an op as EDN, as Jepsen does. */
function formatEdnOp({ index, time, process, type, f, value }: Op): string {
  const steps = (value as readonly (readonly [string, string, Json])[]).map(
    ([f, key, value]) => `[:${f} ${JSON.stringify(key)} ${ednValue(value)}]`,
  );
  return `{:index ${index}, :time ${time}, :process ${process}, :type :${type}, :f :${f}, :value [${steps.join(' ')}]}\n`;
}

function ednValue(value: Json): string {
  return value === null ? 'nil' : Array.isArray(value) ? `[${value.join(' ')}]` : String(value);
}

function printFigure(name: string, figure: string, goal: string): void {
  console.log(`${name.padEnd(40)} ${figure.padEnd(36)} ${goal}`.trimEnd());
}
