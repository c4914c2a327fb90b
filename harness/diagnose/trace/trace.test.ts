/** `faultline trace`, through the built command. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import type { TraceEvent } from './event.ts';
import { canDebug, Project } from '../debug/testing/project.ts';

const eventsIn = (stdout: string): TraceEvent[] =>
  stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as TraceEvent);
const isInOrder = (events: readonly TraceEvent[]): boolean =>
  events.every(({ time }, index) => time >= (events[index - 1]?.time ?? 0));

test('the timeline of a simulation is in order of time, and is filtered by node, time and kind', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-trace-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const trace = (...args: string[]): ReturnType<typeof faultlineIn> => faultlineIn(folder, 'trace', ...args);
  await faultlineIn(
    folder,
    'run',
    'raft-kv',
    '--host',
    'sim',
    '--seed',
    '1',
    '--time',
    '2s',
    '--set',
    'workload.rate=50/s',
  );
  const all = eventsIn((await trace('--json')).stdout);
  expect(new Set(all.map(({ kind }) => kind))).toEqual(new Set(['op', 'fault', 'log', 'event']));
  expect(isInOrder(all)).toBe(true);

  const [node] = all.find(({ kind, time }) => kind === 'log' && time >= 1e8)!.nodes;
  const filteredEvents = eventsIn(
    (await trace('--json', '--node', node!, '--kind', 'op,log', '--time', '100ms..1.5')).stdout,
  );
  expect(filteredEvents.length).toBeGreaterThan(0);
  expect(filteredEvents).toEqual(
    all.filter(
      ({ nodes, kind, time }) => nodes[0] === node && /op|log/.test(kind) && time >= 1e8 && time <= 15e8,
    ),
  );
  expect(await trace('--node', 'n9')).toMatchObject({
    exitCode: 254,
    stderr: expect.stringContaining('has no node n9') as string,
  });
  expect(await trace('--syscalls')).toMatchObject({
    exitCode: 254,
    stderr: expect.stringContaining('--host lockstep') as string,
  });
  expect((await trace('--time', '2s..1s')).exitCode).toBe(254);
});

describe.runIf(canDebug)('trace with a replay', { tags: ['deep'] }, () => {
  test("a node's system calls appear between an operation's invocation and its completion", async () => {
    const project = await Project.create('cc -o server server.c');
    await project.run('forget');
    const { stdout, all } = await project.faultline('trace', '--syscalls', '--node', 'n1');
    const lines = stdout.split('\n');
    const start = lines.findIndex((line) => line.includes('invoke write k1'));
    const end = lines.findIndex((line) => line.includes('ok write k1'));
    expect(
      lines.slice(start, end).flatMap((line) => /: (accept|read|write)\([34]</.exec(line)?.[1] ?? []),
      all,
    ).toEqual(['accept', 'read', 'write']);
    expect(stdout).toMatch(/: read\(4<.*>, "PUT \/ HTTP\/1.1\\r\\n/);
    expect(stdout).toMatch(/n1 +log +listening/);
  });

  test('a system call in which a node waits is listed at the time of the crash that ends it', async () => {
    const project = await Project.create('cc -o server server.c');
    await project.run('forget', { schedule: [{ at: '2ms', for: '50ms', fault: 'crash', nodes: ['n1'] }] });
    const { stdout } = await project.faultline('trace', '--syscalls', '--json');
    const events = eventsIn(stdout);
    const { time } = events.find(({ text }) => text === '▼ crash n1')!;
    expect(events.find(({ call, result }) => call === 'accept' && result === null)).toMatchObject({ time });
  });

  test("`faultline trace` shows a recorded program's output with times and threads, and its system calls with results", async () => {
    const project = await Project.create('cc -pthread -o ledger ledger.c');
    const { seed } = await project.exec('--no-holds', '--', 'sh', '-c', './ledger; cat missing');
    const events = eventsIn((await project.faultline('trace', seed, '--syscalls', '--json')).stdout);
    expect(isInOrder(events)).toBe(true);
    const total = events.find(({ line }) => line === 'total 66')!;
    expect(total).toMatchObject({ kind: 'log', program: 'ledger', thread: 1 });
    expect(total.time / 1e9).toBeCloseTo(0.33, 1);
    expect(events.filter(({ call }) => call === 'clock_nanosleep').map(({ thread }) => thread)).toEqual([
      2, 3, 2, 3, 2, 3,
    ]);
    expect(events.filter(({ call }) => call === 'execve').map(({ result }) => result)).toEqual([0, 0]);
    expect(events).toContainEqual(
      expect.objectContaining({
        call: 'openat',
        args: ['AT_FDCWD', '"missing"', '0', '00'],
        error: 'ENOENT',
      }),
    );
    // The shell's wait is restarted by the tracer, and still listed once.
    expect(events.find(({ call, result }) => call === 'wait4' && result !== 0)).toMatchObject({
      result: total['pid'],
    });
  });
});
