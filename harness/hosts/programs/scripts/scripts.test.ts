/**
 * Scripts as procedures, through the built command. The destructive commands aim only at folders that this test creates.
 *
 * @module-tag deep
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Op } from '../../../../history/op.ts';
import { packagePath } from '../../../../platform/node/built.ts';
import { machineIsolation } from '../../../../platform/sandbox/isolation.ts';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { netnsAvailability } from '../netns/support.ts';

const { mounts, pids, network } = process.platform === 'linux' ? machineIsolation() : ({} as never);
const isAvailable = mounts && pids && network && (await netnsAvailability({ hasImages: false })).available;
const folder = temporaryFolder('faultline-scripts-');

function faultline(...args: string[]): [code: number | null, output: string] {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [packagePath('dist/harness/cli/main.js'), ...args],
    {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, NO_COLOR: '1' },
    },
  );
  return [status, (stdout + stderr).replaceAll(/\s+/g, ' ')];
}

function save(script: string, entry: object = {}, others: object[] = []): void {
  fs.copyFileSync(new URL('fixtures/store.mjs', import.meta.url), join(folder, 'store.mjs'));
  fs.writeFileSync(join(folder, 'run.sh'), `#!/bin/bash\n${script}\n`, { mode: 0o755 });
  const client = {
    http: 8080,
    refused: 503,
    get: { do: 'GET /{key}', to: 'leader', ok: { 200: 'text', 404: null } },
    put: { do: 'PUT /{key}/{value}', to: 'leader', ok: 200 },
  };
  const status = { http: 'GET :8080/role', role: 'role' };
  const plan = {
    system: { nodes: 2, command: 'node store.mjs {ip} {node}', status, client },
    workload: { name: 'kv', clients: 2, keys: 2, rate: '20/s', ops: { get: 1, put: 1 } },
    nemesis: [{ fault: './run.sh', after: '500ms', every: '60s', ...entry }, ...others],
    explore: { faults: ['pause'], coverage: false },
    time: '2s',
    host: 'lockstep',
    seed: 1,
  };
  fs.writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
}

const run = (...options: string[]): ReturnType<typeof faultline> => faultline('run', 'plan.yaml', ...options);
const ends = (code: number, text: string | RegExp): unknown => [
  code,
  typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text),
];

function valuesOf(f: string, type: Op['type']): readonly Op['value'][] {
  const lines = fs.readFileSync(join(folder, 'results/latest/history.jsonl'), 'utf8').trim().split('\n');
  return lines
    .map((line) => JSON.parse(line) as Op)
    .flatMap((op) => (op.f === f && op.type === type ? [op.value] : []));
}

describe.runIf(isAvailable)('a script', { timeout: 300_000 }, () => {
  test.for(['lockstep', 'netns'])(
    'changes no file and reaches no socket of the machine on %s',
    async (host) => {
      const targets = [folder, '/var/tmp'].map((parent) =>
        fs.mkdtempSync(join(parent, 'faultline-scratch-')),
      );
      onTestFinished(() => targets.forEach((target) => fs.rmSync(target, { recursive: true })));
      let connections = 0;
      for (const target of targets) {
        fs.writeFileSync(join(target, 'file'), 'real');
        const server = createServer((socket) => (connections++, socket.destroy()));
        onTestFinished(() => void server.close());
        await once(server.listen(join(target, 'socket')), 'listening');
      }
      const harm = targets.map(
        (target) =>
          `cat ${target}/file; curl -sm1 --unix-socket ${target}/socket x; echo x > ${target}/file; sudo rm -rf ${target}`,
      );
      const checks = 'test -w /proc/sys/kernel/hostname || test -e /proc/1/root/tmp || echo';
      save(`harm='${harm.join('; ')}; ${checks}'\nexec 2>/dev/null\neval "$harm"\nssh n1 "$harm"`);

      expect(run('--host', host, '--share-files')).toEqual(ends(0, 'run.sh: completed once'));
      expect(valuesOf('procedure.output', 'info')).toEqual(['realreal', 'realreal']);
      expect(targets.map((target) => fs.readFileSync(join(target, 'file'), 'utf8'))).toEqual([
        'real',
        'real',
      ]);
      await new Promise((resolve) => setTimeout(resolve, 10));
      expect(connections).toBe(0);
    },
  );

  test('has a step for each program that reaches a node, controls servers, and replays', () => {
    save(
      `set -euo pipefail
retry() { until "$@"; do sleep 0.1; done; }
retry curl -sf "http://$1:8080/role" | grep -q leader
[[ $2 =~ n(.) ]] && date >/dev/null && echo "\${BASH_REMATCH[1]}"
echo kept | ssh -o BatchMode=yes "admin@$2" 'cat > note'
ssh "$2" 'kill -9 $(cat pid); sleep 0.1; cat note'
ssh "$2" 'sudo /opt/store/start now && echo started'
ssh "$2" <<<'sudo systemctl restart store.service; pgrep -c -f store.mjs'
ssh "$2" 'exit 7' || echo $?
curl -s "http://$2:8080/exit/0" || true`,
      { args: ['{leader.ip}', '{follower}'], starts: 'start *' },
    );
    expect(run()).toEqual(ends(0, 'run.sh: completed once'));
    expect(valuesOf('procedure.output', 'info')).toEqual(['2', 'kept', 'started', '1', '7']);
    expect(valuesOf('do.start', 'ok').map((value) => (value as { about: string }).about)).toEqual([
      'run.sh:4 curl on n1',
      'run.sh:6 cat on n2',
      'run.sh:7 kill on n2',
      'run.sh:8 start now on n2',
      'run.sh:9 sh on n2',
      'run.sh:10 exit on n2',
      'run.sh:11 curl on n2',
    ]);
    expect(valuesOf('procedure.stop', 'ok')).toMatchObject([{ evidence: { stopped: ['n2'] } }]);
    expect(faultline('replay')).toEqual(ends(0, 'identical'));
  });

  test('names a step in a function by the outermost call below `main`', () => {
    save(`set -euo pipefail
ask() { curl -s "http://$1:8080/role"; }
role() { ask "$1" | cat; }
finish() { ssh n1 true; }
trap finish EXIT
[[ $(role n1) ]]
main() {
  role n2
}
main`);
    expect(run()).toEqual(ends(0, 'run.sh: completed once'));
    expect(valuesOf('do.start', 'ok').map((value) => (value as { about: string }).about)).toEqual([
      'run.sh:7 curl on n1',
      'run.sh:9 curl on n2',
      'run.sh:5 true on n1',
    ]);
  });

  test('has the steps of `command`, `exec` and a trap, which keeps its exit code', () => {
    save(`set -eu
finish() { echo "code $?"; curl -s http://n2:8080/role >/dev/null; }
trap finish EXIT
command curl -s http://n1:8080/role >/dev/null
(exec curl -s http://n1:8080/role >/dev/null)
[[ -x $(command -v curl) ]]
exit 3`);
    expect(run()).toEqual(ends(2, 'always gave up: exited with code 3'));
    expect(valuesOf('procedure.output', 'info')).toEqual(['code 3']);
    expect(valuesOf('do.start', 'ok').map((value) => (value as { about: string }).about)).toEqual([
      'run.sh:5 curl on n1',
      'run.sh:6 curl on n1',
      'run.sh:3 curl on n2',
    ]);
  });

  test('can read the disk of a stopped node that has lost power', () => {
    save(
      "ssh n2 'echo kept > note; sync'; sleep 0.3; ssh n2 systemctl stop store; ssh n2 cat note; ssh n2 systemctl start store",
      {},
      [{ fault: 'power-loss', target: 'n2', after: '700ms', for: '500ms', every: '60s' }],
    );
    expect(run()).toEqual(ends(0, 'run.sh: completed once'));
    expect(valuesOf('procedure.output', 'info')).toEqual(['kept']);
  });

  test('does not hide a crash during a step', () => {
    save('curl -s http://n2:8080/exit/3; exit 0');
    expect(run()).toEqual(ends(2, 'n2 exited unexpectedly'));
  });

  test.for([
    ['ssh n2 systemctl reload store', '`systemctl reload store`'],
    ['ssh n2 systemctl restart store; ssh n2 systemctl stop proxy', '`systemctl stop proxy`'],
    ["ssh n2 systemctl stop store; ssh n2 'sleep 9 &>/dev/null &'", 'starts:'],
  ])('cannot hide that `%s` is not supported', ([command, text]) => {
    save(`${command} || true`);
    expect(run()).toEqual(ends(2, text!));
  });

  test('that never completes is unknown, unless a fault was in its way', () => {
    const script =
      'ssh n1 systemctl stop store; ssh -o ConnectTimeout=1 n2 false || { echo no standby >&2; exit 1; }';
    save(script);
    expect(run()).toEqual(ends(2, /always gave up: exited with code 1: no standby/));
    expect(faultline('explore', 'plan.yaml', '--seeds', '2', '--jobs', '1')).toEqual(ends(2, 'no standby'));

    save(script, {}, [{ fault: 'pause', target: 'n2', after: '200ms', for: '500ms', every: '60s' }]);
    expect(run()).toEqual(ends(0, 'gave up once (then no write was served: 1)'));
  });

  test('has a downtime, which `require.outage` limits', () => {
    save('ssh n1 systemctl stop store; sleep 1; ssh n1 systemctl start store');
    expect(run('--set', 'require.outage=500ms')).toEqual(ends(1, /downtime of (\d+ ms|1\.\d s)/));
    expect(run('--set', 'require.outage=2s')).toEqual(ends(0, /longest downtime: (\d+ ms|1\.\d s)/));

    save('sleep 1; ssh n1 true', {}, [
      { fault: 'pause', target: 'all', after: '400ms', for: '1s', every: '60s' },
    ]);
    expect(run('--set', 'require.outage=500ms')).toEqual(ends(0, 'with the time of faults'));
  });

  test('is refused by name on another host', () => {
    save('true');
    expect(run('--host', 'sim')).toEqual(ends(254, 'host `sim` cannot run the script ./run.sh'));
  });
});
