/** Late events, from a failure to the line that `shrink` and `exec` name. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { buildFixtures } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

describe.runIf((await lockstepAvailability()).available)('shrinking late events', { tags: ['deep'] }, () => {
  test('exec names the line of JavaScript that asked for the late call', async () => {
    const search = ['exec', '--seeds', '200', '--fail-fast', '--jobs', '1'];
    const { stdout } = await faultlineIn(
      await buildFixtures(),
      ...search,
      '--',
      process.execPath,
      'events.mjs',
      'file',
    );
    expect(stdout).toMatch(/ state` was [\d.]+ ms late; it .* in file \(events\.mjs:\d+\)/);
  });

  test('a message between nodes that arrives in two parts is named with the line that sent it', async () => {
    const cwd = await buildFixtures();
    const list = [
      ['n1', 'n2'],
      ['n2', 'n1'],
    ].map(([node, peer]) => ({
      node,
      binary: `a connection to ${peer!}`,
      at: 'split',
      from: 0,
      pass: 1,
      for: 1,
    }));
    const plan = {
      system: {
        nodes: 2,
        command: `${process.execPath} ${join(cwd, 'relay.mjs')} {node}`,
        client: { http: 8080, get: { do: 'GET /{key}', ok: { 200: 'text', 404: null } } },
      },
      workload: { name: 'kv', clients: 1, keys: 1, rate: '20/s', ops: { get: 1 } },
      seed: 1,
      time: '200ms',
      holds: { list },
    };
    writeFileSync(join(cwd, 'plan.yaml'), JSON.stringify(plan));
    const { stdout, stderr } = await faultlineIn(
      cwd,
      'shrink',
      'plan.yaml',
      '--confirm',
      '0',
      '--budget',
      '1s',
    );
    expect(stdout, stderr).toMatch(
      /the second part of the data that n\d sent on a connection to n\d was .* \(?relay\.mjs:10/,
    );
  });
});
