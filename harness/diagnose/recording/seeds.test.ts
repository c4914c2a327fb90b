/** The recordings of `exec` and `go-test` over time, through the built command. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { canDebug, canRun, Project } from '../debug/testing/project.ts';
import { BUILD_RACE } from './testing/failures.ts';

function edit({ folder }: Project, file: string, change: (text: string) => string): void {
  writeFileSync(join(folder, file), change(readFileSync(join(folder, file), 'utf8')));
}

describe.runIf(canDebug)('the folder of a seed', { tags: ['deep'] }, () => {
  test('stays as it is when the seed passes, fails in the same way, or fails differently', async () => {
    const project = await Project.create('echo "echo error: one; exit 1" > job.sh');
    const { seed } = await project.exec('--', 'sh', 'job.sh');
    expect((await project.exec('--', 'sh', 'job.sh')).seed).toBe(seed);
    edit(project, 'job.sh', () => 'echo error: two; exit 1');
    expect((await project.exec('--', 'sh', 'job.sh')).seed).toBe(`${seed}.2`);
    edit(project, 'job.sh', () => 'true');
    const passed = await project.faultline('exec', '--no-holds', '--', 'sh', 'job.sh');
    expect(passed.exitCode).toBe(0);
    // The earlier runs had other options, so they are not compared.
    expect(passed.all).not.toContain('not exact');
    expect(readFileSync(join(project.folder, seed, 'output.log'), 'utf8')).toBe('error: one\n');
    expect(
      readdirSync(join(project.folder, dirname(seed))).filter((name) => name.startsWith('seed-')),
    ).toEqual(['seed-1', 'seed-1.2']);
  });

  test('rejects the options of plans, and names another build of Faultline as the cause of a difference', async () => {
    const project = await Project.create('true');
    const { seed } = await project.exec('--', 'false');
    for (const [tool, ...option] of [
      ['replay', '--host', 'sim'],
      ['shrink', '--confirm', '1'],
      ['why', '--bin', '.'],
      ['trace', '--node', 'n1'],
      ['debug', '--op', '1'],
      ['inspect', '--ops'],
      ['report', '--model', 'kv'],
    ]) {
      const { exitCode, all } = await project.faultline(tool!, seed, ...option);
      expect([exitCode, all]).toEqual([254, expect.stringContaining(option[0]!)]);
    }
    edit(project, join(seed, 'lockstep.json'), (text) => text.replace(/"hash": "\w+"/, '"hash": "0"'));
    expect((await project.faultline('replay')).all).toContain('Look for a program');
    edit(project, join(seed, 'command.json'), (text) =>
      text.replace(/"faultline": "[^"]+"/, '"faultline": "0.1.9 (00000000)"'),
    );
    const { all, exitCode } = await project.faultline('replay');
    expect([exitCode, all]).toEqual([2, expect.stringContaining('recorded by Faultline 0.1.9 (00000000)')]);
    expect(all).not.toContain('Look for a program');
  });

  test('opens with its shrunk run in the layout of release 0.1.0', async () => {
    const project = await Project.create(BUILD_RACE);
    const { seed } = await project.exec('--seeds', '300', '--fail-fast', '--', './booking');
    for (const name of ['command.json', 'surroundings.json'])
      rmSync(join(project.folder, seed, 'shrunk', name));
    expect((await project.faultline('replay', join(seed, 'shrunk'))).all).toContain(
      'identical, byte for byte',
    );
  });

  test('is not called reproducible if its program reads something that changes', async () => {
    const project = await Project.create('true');
    const { all } = await project.exec('--', 'sh', '-c', 'cat /proc/vmstat /proc/self/schedstat; exit 1');
    expect(all).toContain('Not reproducible: a second run of seed 1 differed');
    expect(all).not.toContain('to reproduce');
  });

  test.each([
    ['only once', '! ls "$1"/results/*/*/verdict.json', false],
    ['after it has made a lock', 'mkdir "$1/once"', true],
  ])(
    'of explore is marked as reproduced or not, for a node that crashes %s',
    async (_, condition, reproduced) => {
      const project = await Project.create('true');
      const script = `(sleep 0.5; ${condition} && kill -SEGV $$) & exec python3 -m http.server 8080`;
      const client = { http: 8080, get: { do: 'GET /{key}', ok: { 404: null } } };
      const plan = {
        system: { nodes: 1, command: ['sh', 'node.sh', project.folder], ready: { port: 8080 }, client },
        workload: { name: 'kv', clients: 1, ops: { get: 1 } },
        explore: { faults: [], rate: ['5/s'], ops: { get: 1 }, dense: false },
        time: '1s',
      };
      writeFileSync(join(project.folder, 'node.sh'), script);
      writeFileSync(join(project.folder, 'plan.yaml'), JSON.stringify(plan));
      const { all } = await project.faultline(
        'explore',
        'plan.yaml',
        '--seeds',
        '1',
        '--no-shrink',
        '--no-holds',
        '--json',
      );
      expect(all).toContain(`"reproduced": ${reproduced}`);
      expect(all.includes('Not reproducible: a second run of seed')).toBe(!reproduced);
    },
  );

  test.runIf(canRun('go')).each([
    ['exec', ['exec', '--', 'go', '-C', 'shop', 'test', '-run', 'Sum']],
    ['go-test', ['go-test', 'shop', '--run', 'Sum', '--seeds', '1']],
    ['go-test --holds', ['go-test', 'shop', '--run', 'Sum', '--seeds', '1', '--holds']],
  ])(
    'of %s is built again by replay after a fix, while the other tools keep the recorded build',
    async (_, args) => {
      const project = await Project.create('true');
      const source =
        'package shop\nimport "testing"\nfunc TestSum(t *testing.T) { if 1-1 != 2 { t.Fatal("wrong sum") } }\n';
      writeFileSync(join(project.folder, 'shop/sum_test.go'), source);
      expect((await project.faultline(...args)).exitCode).toBe(1);
      edit(project, 'shop/sum_test.go', (text) => text.replace('1-1', '1+1'));
      const fixed = await project.faultline('replay');
      expect(fixed.all).toMatch(/The sources have changed[^]*The finding is gone in this run/);
      expect((await project.faultline('replay', '--nearby', '2')).exitCode).toBe(0);
      const traced = await project.faultline('trace');
      expect([traced.exitCode, traced.all]).toEqual([
        0,
        expect.stringMatching(/about the recorded build[^]*wrong sum/),
      ]);
      edit(project, 'shop/sum_test.go', (text) => text.replace('1+1', '1+'));
      const broken = await project.faultline('replay');
      expect([broken.exitCode, broken.all]).toEqual([254, expect.stringContaining('sum_test.go:3')]);
    },
  );
});
