/** @module-tag deep */
import { execa, execaSync } from 'execa';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { STORE_PASSWORD, writeForgetfulStore } from '../../cli/testing/forgetful-store.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';

const root = temporaryFolder('faultline-issue-');
const hasLockstep = (await lockstepAvailability()).available;
const canRunScript = !execaSync(
  'unshare',
  ['--net', '--mount', 'sh', '-c', 'nft list tables && ip link && curl -V'],
  { reject: false },
).failed;

function newFolder(name: string): string {
  mkdirSync(join(root, name));
  return join(root, name);
}

async function issueIn(folder: string): Promise<string> {
  const { exitCode, stderr } = await faultlineIn(folder, 'report', '--out', 'issue.md');
  expect(exitCode, stderr).toBe(0);
  return readFileSync(join(folder, 'issue.md'), 'utf8');
}

test.runIf(hasLockstep).for([
  ['crash', /^kill -KILL /m],
  ['partition', /^on n2 nft .*ip saddr \{ 10\.9\.0\.1 \} drop/m],
] as const)(
  'the script in the report of a %s shows the failure without Faultline',
  async ([fault, command]) => {
    const folder = newFolder(fault);
    writeForgetfulStore(folder, fault);
    const run = await faultlineIn(folder, 'run', 'plan.yaml');
    expect(run.exitCode, run.stdout + run.stderr).toBe(1);

    const text = await issueIn(folder);
    expect(text).toMatch(command);
    expect(text).toContain('should have found the value "a"');
    expect(text).toContain('It was not tried in real time.');
    expect(text).toMatch(/^````text\n.*store <b>ready<\/b> ``` with \*\*\*/m);
    for (const hidden of [STORE_PASSWORD, folder, 'BY HAND']) expect(text).not.toContain(hidden);
    if (!canRunScript) return;

    writeFileSync(join(folder, 'reproduce.sh'), /^```bash\n(.*?)^```/ms.exec(text)![1]!);
    const { all } = await execa('bash', ['reproduce.sh'], {
      cwd: folder,
      all: true,
      env: { TMPDIR: folder },
    });
    expect(all).toMatch(
      /put k1 .*\na \[HTTP 200\][^]*recorded run\nThe answer this time:\nNoSuchKey \[HTTP 404\]/,
    );
  },
);

test.runIf(hasLockstep && canRunScript)(
  "a report quotes an operator's script, without its passwords",
  async () => {
    const folder = newFolder('operator');
    writeForgetfulStore(folder, 'crash');
    const plan = JSON.parse(readFileSync(join(folder, 'plan.yaml'), 'utf8')) as object;
    const schedule = [{ at: '1s', fault: 'procedure', module: './bounce.sh', args: ['n1', 'a b'] }];
    writeFileSync(join(folder, 'plan.yaml'), JSON.stringify({ ...plan, schedule }));
    const script =
      '#!/bin/bash\nexport PGPASSWORD=Xk29-hush-hush\nssh "$1" systemctl restart store\n# redis-cli -h n1 -a one; mysql -uroot -ptwo; curl -su me:three; redis-cli -a $KEY\n';
    writeFileSync(join(folder, 'bounce.sh'), script, { mode: 0o755 });
    const run = await faultlineIn(folder, 'run', 'plan.yaml');
    expect(run.exitCode, run.stdout + run.stderr).toBe(1);

    const text = await issueIn(folder);
    expect(text).toContain(script.replaceAll(/Xk29-hush-hush|one|two|three/g, '***'));
    expect(text.match(/BY HAND: .*/g)).toEqual(["BY HAND: run ./bounce.sh n1 'a b'"]);
    expect(text).toContain('# bounce.sh runs: ssh "$1" systemctl restart store');

    writeFileSync(join(folder, 'bounce.sh'), '#!/bin/bash\n\necho other\n');
    const later = await issueIn(folder);
    expect(later).toContain('edited since the run');
    expect(later).not.toContain('runs: echo other');
  },
);

test.runIf(hasLockstep)('a report has the text of a configuration file, without its passwords', async () => {
  const folder = newFolder('configured');
  writeForgetfulStore(folder, 'crash');
  const plan = join(folder, 'plan.yaml');
  writeFileSync(plan, readFileSync(plan, 'utf8').replace('{peers}', './store.conf'));
  writeFileSync(join(folder, 'store.conf'), 'appendonly yes\nrequirepass Xk29-hush-hush\n');
  await faultlineIn(folder, 'run', 'plan.yaml');
  const text = await issueIn(folder);
  expect(text).toMatch(/appendonly yes\nrequirepass '"\$\{SECRET_FILE\}"/);
  expect(text).not.toContain('hush');
});

test('the report of a simulation is about the shrunk run, and replaces only an earlier report', async () => {
  const folder = newFolder('simulated');
  await faultlineIn(folder, 'run', 'bugs/primary-backup/no-output-rule', '--host', 'sim', '--seed', '1');
  expect(await issueIn(folder)).toMatch(/more requests before the failure/);

  const original = (await execa('realpath', ['results/latest'], { cwd: folder })).stdout;
  await faultlineIn(folder, 'shrink');
  const shrunk = await issueIn(folder);
  expect(shrunk).not.toMatch(/more requests before the failure/);
  await faultlineIn(folder, 'report', original, '--out', 'issue.md');
  expect(readFileSync(join(folder, 'issue.md'), 'utf8')).toBe(shrunk);

  writeFileSync(join(folder, 'README.md'), 'mine');
  expect(await faultlineIn(folder, 'report', '--out', 'README.md')).toMatchObject({ exitCode: 254 });
  expect(readFileSync(join(folder, 'README.md'), 'utf8')).toBe('mine');
});

test('a run without a finding gets no report', async () => {
  const folder = newFolder('valid');
  await faultlineIn(folder, 'run', 'raft-kv', '--host', 'sim', '--seed', '1', '--time', '2s');
  expect((await faultlineIn(folder, 'report', '--out', 'issue.md')).stderr).toContain('has no finding');
  expect(existsSync(join(folder, 'issue.md'))).toBe(false);
});
