/** @module-tag deep */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const SERVER = `const names = new Set();
require('node:http').createServer(({ url }, response) => {
  if (names.has(url)) return response.writeHead(409).end();
  setTimeout(() => response.end(void names.add(url)), 5);
}).listen(8080);`;

const PLAN = `system: { command: node server.cjs, client: { http: 8080 } }
host: sim
workload: { requests: [{ do: 'POST /users/{fresh}' }, { do: 'POST /teams/{fresh}' }] }`;

test('with --keep-going, the saved plan of each finding reaches it', async () => {
  const folder = temporaryFolder('later-findings');
  writeFileSync(join(folder, 'server.cjs'), SERVER);
  writeFileSync(join(folder, 'plan.yaml'), PLAN);
  const options = '--keep-going --seed 1 --seeds 1 --jobs 1 --no-shrink --json'.split(' ');
  const { failures } = JSON.parse(
    (await faultlineIn(folder, 'explore', 'plan.yaml', ...options)).stdout,
  ) as CampaignReport;

  expect(failures.length).toBeGreaterThan(1);
  for (const { kind, failures: seeds } of failures)
    expect((await faultlineIn(folder, 'run', seeds[0]!.plan!)).stdout).toContain(`${kind}: `);
});
