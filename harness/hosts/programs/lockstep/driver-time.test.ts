import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readHistory } from '../../../../history/reader.ts';
import { smallStore } from '../../../cli/testing/small-store.ts';
import { lockstepAvailability } from './support.ts';

const { available } = await lockstepAvailability();

/** Returns the times of the history of a run whose client executes `work` in its first request. */
async function timesWith(work: string) {
  const client = `
    let hasWorked = false;
    export async function add({ value }, { host }) {
      if (!hasWorked) { ${work} }
      hasWorked = true;
      await (await fetch(\`http://\${host}:8080/\${value}\`, { method: 'POST' })).text();
    }
    export const read = async (_, { host }) => (await fetch(\`http://\${host}:8080/\`)).json();`;
  const faultline = smallStore({
    system: { client: { module: './client.mjs', operations: ['add', 'read'] } },
    plan: { host: 'lockstep', seed: 1, time: '500ms' },
    files: { 'client.mjs': client },
  });
  const { cwd, all, exitCode } = await faultline('run', 'plan.yaml');
  expect(exitCode, all).toBe(0);
  return [...readHistory(join(cwd, 'results/latest/history.jsonl'))].map(({ time }) => time);
}

test.skipIf(!available)(
  'many clock reads of the driver take no virtual time, but a loop that watches the clock ends',
  { tags: ['deep'] },
  async () => {
    const plain = await timesWith('');

    // A garbage collection of Node.js 22 reads the clock this often.
    expect(await timesWith('for (let n = 0; n < 500_000; n++) performance.now();')).toEqual(plain);
    expect(await timesWith('for (const end = Date.now() + 20; Date.now() < end; );')).not.toEqual(plain);
  },
);
