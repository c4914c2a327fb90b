/** Replays of a server that prints its status, which earlier releases read line by line. */
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSurroundings, writeSurroundings } from '../../store/surroundings.ts';
import { canDebug, Project } from '../debug/testing/project.ts';

const system = {
  nodes: 1,
  command: './counter',
  ready: { port: 8080 },
  status: { log: '^STATUS ', role: 'role', term: 'term', commit: 'commit' },
  client: {
    http: 8080,
    get: { do: 'GET /', ok: { 200: 'text', 404: null } },
    put: { do: 'PUT /{value}', ok: 200 },
  },
};

test.runIf(canDebug)(
  'a replay reads statuses in batches only if its recording did',
  { tags: ['deep'] },
  async () => {
    const project = await Project.create('cc -DPRINTS -o counter counter.c');
    await project.run('forget', { system, time: '3s' });
    const latest = (): string => realpathSync(join(project.folder, 'results/latest'));
    const history = (): string => readFileSync(join(latest(), 'history.jsonl'), 'utf8');
    const inBatches = history();
    expect((await project.faultline('replay')).all).toContain('identical, byte for byte');

    writeSurroundings(latest(), { ...readSurroundings(latest()), batchesStatuses: undefined });
    await project.faultline('replay');
    expect(history()).not.toBe(inBatches);
    expect((await project.faultline('replay')).all).toContain('identical, byte for byte');
  },
);
