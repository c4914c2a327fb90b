/**
 * The messages and states that `faultline trace` lists, compared with what the nodes and the history say.
 *
 * @module-tag deep
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Op } from '../../../history/op.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { canDebug } from '../debug/testing/project.ts';
import { EventBuffer } from './event-buffer.ts';
import type { TraceEvent } from './event.ts';
import { isMessage } from './messages.ts';
import { isStatus } from './states.ts';

const folder = temporaryFolder('faultline-events-');
const latest = (file: string): string => join(folder, 'results/latest', file);
const RAFT = `
system: { name: raft-kv, nodes: 3 }
workload: { name: kv, clients: 1, rate: 10/s }
checks: [linearizable, invariants]
schedule: [{ at: 600ms, for: 300ms, fault: crash, nodes: [n1] }]
time: 1500ms`;

async function run(plan: string, host: string): Promise<void> {
  writeFileSync(join(folder, 'plan.yaml'), plan);
  const { exitCode, stderr } = await faultlineIn(folder, 'run', 'plan.yaml', '--host', host, '--seed', '1');
  expect(exitCode, stderr).toBeLessThan(3);
}

async function trace(kinds: string): Promise<{ events: TraceEvent[]; stderr: string }> {
  const { stdout, stderr, exitCode } = await faultlineIn(folder, 'trace', '--kind', kinds, '--json');
  expect(exitCode, stderr).toBe(0);
  return {
    events: stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as TraceEvent),
    stderr,
  };
}

test('a simulation lists every message and brief roles, and its states agree with the recorded samples', async () => {
  await run(RAFT, 'sim');
  const { events, stderr } = await trace('message,status');
  expect(stderr).toBe('');
  const messages = events.filter(isMessage);
  expect(messages).toHaveLength(readFileSync(latest('messages.jsonl'), 'utf8').trimEnd().split('\n').length);
  for (const { to, at, fate } of messages)
    expect(fate).toBe(to === 'n1' && at > 6e8 && at < 9e8 ? 'down' : 'ok');
  const statuses = events.filter(isStatus);
  expect(statuses.map(({ fields }) => fields['role'])).toContain('candidate');
  const samples = statuses.filter(({ op }) => op !== undefined);
  expect(samples.length).toBeGreaterThan(10);
  for (const { op, fields } of samples) {
    const { facts: _, leader: __, ...sampled } = (op as Op).value as Record<string, unknown>;
    expect(fields).toMatchObject(sampled);
  }
});

test('a simulation that no longer repeats lists only what it recorded, and says so', async () => {
  await run(RAFT, 'sim');
  writeFileSync(latest('plan.yaml'), readFileSync(latest('plan.yaml'), 'utf8').replace('seed: 1', 'seed: 2'));
  const { events, stderr } = await trace('status');
  expect(stderr).toContain('differs from the recording');
  expect(events.filter(({ op }) => op === undefined)).toEqual([]);
});

test('in real time, a candidate logs its election before it asks for votes', async () => {
  await run(RAFT, 'process');
  const { events, stderr } = await trace('log,message,status');
  const timeOf = (start: string): number => events.find(({ text }) => text.startsWith(start))!.time;
  expect(timeOf('starting an election')).toBeLessThan(timeOf('ask-vote pre false') + 20e6);
  expect(stderr).toContain('States are samples');
});

test.runIf(canDebug)("a program's write is listed as arrived exactly if its peer read it", async () => {
  vi.stubEnv('PEER_TOKEN', 'hunter2');
  onTestFinished(() => void vi.unstubAllEnvs());
  cpSync(join(import.meta.dirname, 'fixtures/counting.py'), join(folder, 'counting.py'));
  const plan = `
system:
  nodes: 2
  command: python3 counting.py {node} {ip} {nodes}
  lists: { nodes: { of: all, each: '{node}={host}' } }
  ready: { port: 8080 }
  client: { http: 8080, get: { do: GET /, ok: { 200: text } }, put: { do: PUT /, body: '{value}', ok: 204 } }
workload: { name: register, clients: 1, rate: 1/s, opTimeout: 50ms }
schedule:
  - { at: 200ms, for: 200ms, fault: partition, links: [n1-n2] }
  - { at: 600ms, for: 200ms, fault: crash, nodes: [n2] }
  - { at: 1400ms, for: 200ms, fault: power-loss, nodes: [n1] }
  - { at: 2200ms, for: 200ms, fault: partition, links: [n1-n2], mode: reset }
time: 3s`;
  await run(plan, 'lockstep');
  const { events } = await trace('message,log');
  const received = new Set(
    events.flatMap(({ kind, text }) => (kind === 'log' ? /got (\S+)/.exec(text)?.[1] : [])),
  );
  const writes = events.filter(isMessage).filter(({ text, time }) => /^(tcp|udp)/.test(text) && time < 3e9);
  expect(writes.filter(({ fate, text }) => (fate === 'ok') !== received.has(text.split(' ')[0]))).toEqual([]);
  expect(writes.map(({ fate }) => fate)).toEqual(expect.arrayContaining(['ok', 'cut', 'closed']));
  expect(writes.some(({ fate, time, at }) => fate === 'ok' && at - time > 1e8)).toBe(true);
  expect(writes.filter(({ text }) => !text.endsWith(' ***\n'))).toEqual([]);
});

test('a full buffer keeps the faults, and all events of the span that it calls complete', () => {
  const events = Array.from({ length: 1000 }, (_, time): TraceEvent => ({
    time,
    kind: time % 100 === 0 ? 'fault' : 'log',
    nodes: [],
    text: '',
  }));
  const buffer = new EventBuffer(650, 100);
  for (const event of events) buffer.push(event);
  const [from, until] = buffer.completeSpan!;
  expect(until - from).toBeGreaterThan(70);
  expect(until - from).toBeLessThan(110);
  expect(buffer.sorted()).toEqual(
    events.filter(({ kind, time }) => kind === 'fault' || (time > from && time < until)),
  );
});
