/** The network moments and the faults of `startup`, on a real program in lockstep. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readHistory } from '../../../../history/reader.ts';
import { loadCatalogue } from '../../../plan/index.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const PLAN = fileURLToPath(new URL('fixtures/peers.yaml', import.meta.url));
const { hosts } = await loadCatalogue();

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'faultline-dense-'))));
afterEach(() => rmSync(folder, { recursive: true }));

async function runWithField(field: string, value: unknown, ...args: string[]): Promise<void> {
  const { stdout, stderr, exitCode } = await faultlineIn(
    folder,
    'run',
    PLAN,
    '--set',
    `${field}=${JSON.stringify(value)}`,
    ...args,
  );
  expect(exitCode, stdout + stderr).toBe(0);
}

const latestRunPath = (...path: string[]): string => join(folder, 'results', 'latest', ...path);
const outputOf = (node: string): string => readFileSync(latestRunPath('nodes', node, 'output.log'), 'utf8');

describe.skipIf(hosts['lockstep']?.available !== true)('in lockstep', { tags: ['deep'] }, () => {
  const reset = { fault: 'partition', mode: 'reset', for: '20ms', every: '1h' };

  test('a connection reset right after a connect fails the first send, and the run replays', async () => {
    await runWithField('nemesis', [{ ...reset, on: { after: 'connect', node: 'n1' } }]);
    expect(outputOf('n1')).toContain('failed to send');
    expect((await faultlineIn(folder, 'replay')).stdout).toContain('identical, byte for byte');
  });

  test('stalling a server after an accept makes the peer time out while it waits for the reply', async () => {
    await runWithField('nemesis', [
      { fault: 'hold', on: { after: 'accept', node: 'n2' }, for: '900ms', every: '1h' },
    ]);
    expect(outputOf('n1')).toContain('failed to receive');
  });

  test('a crash during a transfer leaves the peer with only the first part of the data', async () => {
    const on = { during: 'transfer', bytes: 5000, node: 'n1' };
    await runWithField('nemesis', [{ fault: 'crash', on, for: '0s', every: '1h' }]);
    expect(outputOf('n2')).toContain('received only 5000 bytes');
  });

  test('a node that restarts while datagrams that it sent are delayed can bind its UDP port again', async () => {
    const delay = { fault: 'delay', links: 'nodes', delay: '300ms', always: true };
    const crash = { fault: 'crash', target: 'n1', after: '400ms', for: '0s', every: '1h' };
    await runWithField(
      'nemesis',
      [delay, crash],
      '--set',
      'system.command="python3 -S datagrams.py {ip} {peer}"',
    );
    expect(outputOf('n1')).not.toContain('Address already in use');
  });

  test('startup faults are active while the nodes start, and end before the first operation', async () => {
    const forming = [{ fault: 'partition', target: 'n1', after: '0s', for: '2s', every: '1h' }];
    await runWithField('startup', { forming, preparing: [{ fault: 'pause', target: 'n2', always: true }] });
    const history = [...readHistory(latestRunPath('history.jsonl'))];
    const before = history.slice(
      0,
      history.findIndex(({ process }) => process === 0),
    );
    const steps = before.filter(({ type, f }) => type === 'ok' && /\.(start|stop)$/.test(f));
    expect(steps.map(({ f }) => f)).toEqual([
      'partition.start',
      'partition.stop',
      'pause.start',
      'pause.stop',
    ]);
    expect(steps.map(({ time }) => Math.floor(time / 1e9))).toEqual([0, 2, 2, 3]);
    expect(outputOf('n1')).toContain('failed to connect');
  });
});
