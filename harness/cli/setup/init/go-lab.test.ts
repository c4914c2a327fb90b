import { execaSync } from 'execa';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createFixtureFolder, needsGo } from '../../../run/go/testing/go.ts';
import { templateFolder } from '../../../../platform/node/templates.ts';
import { faultlineIn } from '../../testing/in-process.ts';
import { extractDeclarations } from '../../../plan/starters/go-lab/go-source.ts';
import { readLayout } from '../../../plan/starters/go-lab/layout.ts';
import { projectFiles } from '../../../plan/starters/go-lab/project-files.ts';

function writeFiles(folder: string, files: { readonly [path: string]: string }): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

function folderContents(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  return paths.map((path) =>
    statSync(join(folder, path)).isFile() ? readFileSync(join(folder, path), 'utf8') : path,
  );
}

const buildServer = (project: string): unknown =>
  execaSync('go', ['build', '-o', 'server', '.'], { cwd: project });
const SOLUTION_SOURCE = 'func send() { end.Call("Raft.AppendEntries") }\n';

afterEach(() => void vi.unstubAllEnvs());

test('init ignores an unfinished lab skeleton, and a package directory selects its service', () => {
  const folder = writeFiles(createFixtureFolder(), {
    'src/go.mod': 'module example.com/labs\n',
    'src/labrpc/labrpc.go': '',
    'src/kvraft1/client.go': 'package kvraft\n// ok := ck.clnt.Call(server)\n',
    'src/raft1/raft.go': SOLUTION_SOURCE,
    'src/kvsrv1/client.go': SOLUTION_SOURCE,
    'src/mr/worker.go': SOLUTION_SOURCE,
  });
  expect(readLayout(folder)).toMatchObject({ prefix: 'example.com/labs', service: 'raft1' });
  expect(readLayout(join(folder, 'src/kvsrv1')).service).toBe('kvsrv1');
  expect(() => readLayout(join(folder, 'src/kvraft1'))).toThrow('found no solution');
  expect(() => readLayout(join(folder, 'src/mr'))).toThrow('faultline go-test');
});

test('init rejects a repository with several copies of the course labs, or none', () => {
  const folder = writeFiles(createFixtureFolder(), {
    'a/src/labrpc/x.go': '',
    'b/src/labrpc/x.go': '',
    'c/d/e/notes.md': '',
  });
  expect(() => readLayout(folder)).toThrow(/several copies.*a\/src, .*b\/src/);
  expect(() => readLayout(join(folder, 'c/d/e'))).toThrow('no labrpc directory');
});

test.each(['../labrpc', 'labrpc'])(
  'in a Go lab without go.mod, init turns an import of "%s" into a module import',
  (path) => {
    const folder = writeFiles(createFixtureFolder(), {
      'src/labrpc/labrpc.go': 'package labrpc\n',
      'src/raft/raft.go': `package raft\nimport "sync"\nimport "${path}"\n${SOLUTION_SOURCE}`,
      'src/raft/config.go': 'package raft\ntype config struct{ t *testing.T }\n',
    });
    const files = projectFiles(readLayout(folder), new Set());
    expect(files.get('raft/raft.go')).toBe(
      `package raft\nimport "sync"\nimport "6.824/labrpc"\n${SOLUTION_SOURCE}`,
    );
    expect([...files.keys()].filter((file) => file.startsWith('raft/'))).toEqual(['raft/raft.go']);
  },
);

test('init copies only the needed declarations of a Go helper file, with their imports', () => {
  const source =
    'package kv\nimport (\n\t"testing"\n\t"x/tester1"\n)\ntype Test struct{ t *testing.T }\nconst (\n\tGid = tester.GRP0\n)\n';
  expect(extractDeclarations(source, new Set(['Gid']))).toBe(
    'package kv\n\nimport "x/tester1"\n\nconst (\n\tGid = tester.GRP0\n)\n',
  );
  expect(extractDeclarations(source, new Set(['other']))).toBeUndefined();
});

describe('with Go', { tags: ['deep'] }, () => {
  beforeEach(needsGo);

  test('a project that init generates from a Go lab builds without edits, is updated in place, and leaves the repository unchanged', async () => {
    const folder = createFixtureFolder('lab');
    writeFiles(folder, { 'lab/raft/extra.go': 'package raft\n' });
    const before = folderContents(join(folder, 'lab'));
    const args = ['init', '--for', 'go-lab', '--from', 'lab'];
    expect(await faultlineIn(folder, ...args)).toMatchObject({ exitCode: 0, stderr: '' });
    expect(folderContents(join(folder, 'lab'))).toEqual(before);
    const project = join(folder, 'faultline-lab');
    expect(readdirSync(join(project, 'raft')).filter((name) => /config|test/.test(name))).toEqual([
      'config_helpers.go',
    ]);
    buildServer(project);

    rmSync(join(folder, 'lab/raft/extra.go'));
    writeFiles(project, { 'plan.yaml': 'edited' });
    expect((await faultlineIn(folder, ...args)).stdout).toMatch(/^updated/);
    expect(existsSync(join(project, 'raft/extra.go'))).toBe(false);
    expect(readFileSync(join(project, 'plan.yaml'), 'utf8')).toBe('edited');
  });

  test('init creates a project that builds from a key-value lab in the course layout of 2025', async () => {
    const folder = createFixtureFolder();
    cpSync(templateFolder('go-lab'), join(folder, 'src'), { recursive: true });
    expect(await faultlineIn(folder, 'init', 'mine', '--from', 'src')).toMatchObject({
      exitCode: 0,
      stderr: '',
    });
    buildServer(join(folder, 'mine'));
  });

  test('explore passes the correct Raft and finds a seeded bug', async () => {
    const folder = createFixtureFolder('lab');
    await faultlineIn(folder, 'init', 'mine', '--from', 'lab');
    const project = join(folder, 'mine');
    buildServer(project);
    const args = ['explore', 'plan.yaml', '--seed', '1', '--set', 'time=12s', '--no-shrink'];
    const correct = await faultlineIn(project, ...args, '--seeds', '2');
    expect(correct.exitCode, correct.stdout + correct.stderr).toBe(0);
    const buggy = await faultlineIn(
      project,
      ...args,
      '--seeds',
      '30',
      '--set',
      'system.env.RAFT_BUG=vote-ignores-log',
    );
    expect(buggy.exitCode, buggy.stdout + buggy.stderr).toBe(1);
    expect(buggy.stdout).toMatch(/signature: 'linearizable: /);
  });
});
