/** The tracer under the limits of containers and of Ubuntu, through the built command. */
import { execa } from 'execa';
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { packagePath } from '../../platform/node/built.ts';
import {
  canImitatePlatforms,
  platformPrefix,
  PLATFORMS,
  type Platform,
} from '../../platform/sandbox/testing/platforms.ts';
import { lockstepAvailability } from '../hosts/programs/lockstep/support.ts';

const canRun = canImitatePlatforms() && (await lockstepAvailability()).available;
const FAULTLINE = [process.execPath, packagePath('dist/harness/cli/main.js')];
const UNRESTRICTED = 'Linux as root';

/** Builds a C program in a new folder, and returns a function that runs a command there. */
function project(source?: string) {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-platform-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o777);
  if (source !== undefined)
    execFileSync('cc', ['-g', '-w', '-pthread', '-o', join(folder, 'program'), packagePath(source)]);
  const on = async (platform: Platform, ...command: string[]): Promise<string> => {
    const [program, ...args] = [...platformPrefix(platform, folder), ...command];
    const env = { PATH: '/usr/bin:/bin', HOME: folder, NO_COLOR: '1' };
    return (await execa(program!, args, { cwd: folder, env, extendEnv: false, reject: false, all: true }))
      .all;
  };
  return { folder, on };
}

describe.runIf(canRun)('the tracer on a restricted platform', { tags: ['deep'] }, () => {
  test('a seed reaches nothing outside its run, and sees the same ids and addresses on every platform', async () => {
    const { folder, on } = project('harness/cli/testing/neighbor.c');
    const seen = new Set<string>();
    for (const platform of Object.keys(PLATFORMS) as Platform[]) {
      const exec = [...FAULTLINE, 'exec', '--seed', '1', '--out', platform, '--', './program', folder];
      const output = await on(platform, './program', folder, ...exec);
      expect(output, platform).toContain('neighbor: 0 signals, 0 sockets reached, memory kept, 1 segments');
      expect(output.match(/: E[A-Z]+$/gm), output).toEqual(
        ['ECONNREFUSED', 'ECONNREFUSED', 'ECONNREFUSED', 'ENOENT', 'EINVAL'].map((error) => `: ${error}`),
      );
      expect(output, platform).toMatch(
        /peer 127\.0\.0\.1:\d+, memory 0\nprocess 100 of 2 on localhost, .*\nthread 101/,
      );
      expect(output.match(/^this machine allows no /gm) ?? [], output).toHaveLength(
        platform === UNRESTRICTED ? 0 : 1,
      );
      expect(output, platform).toContain('./../100/101/');
      seen.add(/^peer .*\n.*\n.*/m.exec(output)![0]);
    }
    expect([...seen]).toHaveLength(1);
  });

  test.for<readonly [Platform, Platform]>([
    ['Docker as a user', UNRESTRICTED],
    [UNRESTRICTED, 'Docker as root'],
  ])('a race that is found in %s replays identically in %s', async ([first, second]) => {
    const { on } = project('harness/cli/testing/race.c');
    const found = await on(first, ...FAULTLINE, 'exec', '--seeds', '100', '--jobs', '1', '--', './program');
    expect(found).toMatch(/held .*race\.c:\d/);
    const [seedFolder = ''] = /results\/exec\/\S*\/seed-\d+/.exec(found) ?? [];
    expect(await on(second, ...FAULTLINE, 'replay', seedFolder)).toMatch(/^identical/m);
  });

  test.for(['lockstep', 'netns'])('a script is refused on %s where nothing can confine it', async (host) => {
    const { folder, on } = project();
    writeFileSync(join(folder, 'run.sh'), `#!/bin/bash\ntouch ${folder}/touched\n`, { mode: 0o755 });
    const plan = {
      system: {
        nodes: 1,
        command: 'sleep 100',
        client: { http: 80, get: { do: 'GET /', ok: { 200: 'text' } } },
      },
      workload: { name: 'kv', ops: { get: 1 } },
      nemesis: [{ fault: './run.sh', after: '1ms', every: '60s' }],
      host,
    };
    writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
    expect(await on('Docker as root', ...FAULTLINE, 'run', 'plan.yaml')).toMatch(
      host === 'lockstep'
        ? /a script cannot be kept from this machine's files/
        : /host `netns` is not available/,
    );
    expect(existsSync(join(folder, 'touched'))).toBe(false);
  });

  test('a node sees the same inode numbers in every run in Docker', async () => {
    const { folder, on } = project();
    const script = ': >a; mkdir b; ln a c; echo inodes $(stat -c %i . a b c); echo ready; exec sleep 100';
    const system = {
      nodes: 1,
      command: ['sh', '-c', script],
      ready: { log: 'ready' },
      client: { http: 8080, get: { do: 'GET /', ok: { 200: 'json' } }, put: { do: 'PUT /{value}', ok: 200 } },
    };
    const plan = {
      system,
      host: 'lockstep',
      workload: { name: 'kv', keys: 1 },
      time: '10ms',
      settle: '10ms',
    };
    writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
    const inodes = async (): Promise<string[]> => {
      const output = await on('Docker as a user', ...FAULTLINE, 'run', 'plan.yaml');
      const line = await on(UNRESTRICTED, 'grep', '-rhom1', 'inodes [0-9][0-9 ]*', 'results/latest/nodes');
      expect(line, output).toMatch(/^inodes/);
      return line.split('\n')[0]!.split(' ').slice(1);
    };
    const first = await inodes();
    expect(first.map((one) => first.indexOf(one))).toEqual([0, 1, 2, 1]);
    // A disk reuses free numbers, which would make the second run equal by chance.
    for (let nth = 0; nth < 50; nth++) mkdtempSync(join(folder, 'filler-'));
    expect(await inodes()).toEqual(first);
  });

  test('a program that becomes another user in Docker has the ids and the file access of that user', async () => {
    const { on } = project();
    const script =
      'id -u; id -g; : >/dev/shm/new; stat -c %u /dev/shm/new; setpriv --reuid=0 true 2>/dev/null || echo refused';
    const command = ['setpriv', '--reuid=65534', '--regid=65533', '--clear-groups', 'sh', '-c', script];
    expect(await on('Docker as root', ...FAULTLINE, 'exec', '--seed', '1', '--', ...command)).toContain(
      '65534\n65533\n65534\nrefused\n',
    );
  });

  test('killing Faultline in Docker leaves no process and no folder of the tracer', async () => {
    const { on } = project();
    // The shell is the namespace's first process, so the kernel would end the others only after it has counted them.
    const script = `"$@" >/dev/null 2>&1 & faultline=$!
      until pgrep -x yes >/dev/null; do sleep 0.05; done
      ps -eo args | grep -om1 '/tmp/[.]faultline-[0-9a-f]\\+'
      kill -9 $faultline
      for try in $(seq 400); do left=$(ps -eo stat=,comm= | grep -Ev '^Z|ps$|grep$|bash$'); [ -z "$left" ] && break; sleep 0.05; done
      echo "left: [$left]"`;
    const exec = [
      ...FAULTLINE,
      'exec',
      '--seed',
      '1',
      '--',
      'sh',
      '-c',
      'setsid sleep 1000 & yes >/dev/null',
    ];
    const output = await on('Docker as a user', 'bash', '-c', script, 'test', ...exec);
    expect(output).toMatch(/^\/tmp\/\.faultline-\w+\n(.*\n)*left: \[\]$/);
    expect(existsSync(output.split('\n')[0]!)).toBe(false);
  });

  test.for<readonly [string, Platform]>([
    ['lockstep', 'Docker as a user'],
    ['netns', UNRESTRICTED],
  ])(
    'multicast and broadcast on %s reach the other node except during a partition',
    async ([host, platform]) => {
      const { folder, on } = project('harness/cli/testing/beacon.c');
      const client = {
        http: 8080,

        get: { do: 'GET /{key}', ok: { 200: null } },
      };
      const plan = {
        system: { nodes: 2, command: [join(folder, 'program')], ready: { http: 'GET :8080/' }, client },
        workload: { name: 'kv', ops: { get: 1 }, clients: 1, keys: 1, rate: '5/s' },
        nemesis: [{ fault: 'partition', shape: 'one', after: '400ms', for: '400ms', every: '1h' }],
        time: '2s',
        settle: '100ms',
      };
      writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
      const output = await on(platform, ...FAULTLINE, 'run', 'plan.yaml', '--host', host, '--seed', '1');
      const log = join(folder, 'results/latest/nodes/n1/output.log');
      expect(existsSync(log), output).toBe(true);
      const longestSilence = (announcement: string): number => {
        const times = readFileSync(log, 'utf8')
          .split('\n')
          .filter((line) => line.endsWith(announcement))
          .map((line) => parseInt(line));
        return Math.max(...times.slice(1).map((time, index) => time - times[index]!));
      };
      for (const announcement of [
        'multicast from n2 at 10.9.0.2',
        'broadcast from n2 at 10.9.0.2',
        'IPv6 answer from n2',
      ])
        expect(longestSilence(announcement), `${announcement}\n${output}`).toBeGreaterThanOrEqual(
          host === 'netns' ? 200 : 400,
        );
      if (host === 'netns') return;
      for (const kind of ['multicast', 'broadcast']) {
        expect(longestSilence(`${kind} from n1 at 10.9.0.1`)).toSatisfy((ms: number) => ms > 0 && ms < 100);
      }
      expect(await on(UNRESTRICTED, ...FAULTLINE, 'replay', '--out', 'replays')).toMatch(/^identical/m);
    },
  );
});
