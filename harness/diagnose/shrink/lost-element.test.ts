/** `shrink` on a server that loses an element of a set. Its tries wait only briefly for missing elements. */
import { expect, test } from 'vitest';
import { canDebug, Project } from '../debug/testing/project.ts';

const client = {
  http: 8080,
  add: { do: 'PUT /{value}', ok: 200 },
  read: { do: 'GET /', ok: { 200: 'json' } },
};

test.runIf(canDebug).for([0, 4])(
  'if elements appear after %i s, the shrunk plan still loses one, and does not just read too early',
  { tags: ['deep'] },
  async (lag) => {
    const project = await Project.create(`cc -DLAG=${lag} -o set lagging-set.c`);
    await project.run('forget', {
      system: { nodes: 1, command: './set', ready: { port: 8080 }, client },
      workload: { name: 'set', clients: 1, keys: 1, rate: '20/s', ops: { add: 1 } },
      checks: ['set'],
    });

    const shrunk = await project.faultline('shrink', '--confirm', '0', '--jobs', '1');
    expect(shrunk.all).toMatch(/shrunk to 1 node, 3 operations/);
    const replay = await project.faultline('replay');
    expect(replay.all).toMatch(/1 lost element[^]*identical, byte for byte/);
  },
);
