import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseOps } from '../../../checkers/testing/ops.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { register } from '../../../workloads/register.ts';
import { findingsOf } from '../../judge/findings.ts';
import { matchesAnySignature, signatureOf } from '../../judge/findings/finding.ts';
import { judge } from '../../judge/judge.ts';

const folder = temporaryFolder('stalls');

test("the hash of a server's many idle functions still matches its stall", async () => {
  const ops = parseOps(
    '0 0 invoke write x 1\n1 0 ok write x\n2 runner info final-reads\n3 0 invoke read x\n9 runner info stuck {"within":1000}',
  );
  const threads = [...'abcdefghijklmnopqrst'].map((name) => ({ functions: [name], awaitsLock: false }));
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, ops.map((op) => `${JSON.stringify(op)}\n`).join(''));
  writeFileSync(join(folder, 'waiting.json'), JSON.stringify(threads));

  const [finding] = findingsOf(
    await judge(file, { workload: register, checks: [], require: { okOps: 1, faults: 0 }, timeout: 60_000 }),
  );
  expect(signatureOf(finding!)).toBe('recovery: stuck (in many-functions)');
  const matches = (hash: string): boolean =>
    matchesAnySignature(finding!, new Set([`recovery: stuck (in a,b,c,others@${hash})`]));
  expect([matches('23b96303'), matches('0')]).toEqual([true, false]);
});
