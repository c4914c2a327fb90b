import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Mount } from '../../../../systems/container.ts';
import { resolveUserAccount } from '../../../../platform/sandbox/container/account.ts';
import { removeOriginals } from './bind-copies.ts';
import { resolveBelow } from '../../../../platform/sandbox/container/paths.ts';
import { createStorage, type StorageUser } from './storage.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-containers-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function writeTestFile(path: string, text = ''): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

test('symbolic links in an image never resolve to a path outside it', () => {
  writeTestFile('var/file');
  symlinkSync('/run', join(folder, 'var/run'));
  symlinkSync('../../../../etc', join(folder, 'var/up'));
  symlinkSync('loop', join(folder, 'loop'));
  expect(resolveBelow(folder, '/var/run/db')).toBe(join(folder, 'run/db'));
  expect(resolveBelow(folder, '/var/up/hosts')).toBe(join(folder, 'etc/hosts'));
  expect(resolveBelow(folder, '/../..')).toBe(folder);
  expect(() => resolveBelow(folder, '/loop')).toThrow('too many symbolic links');
});

test("users and groups are resolved from the image's files, as Docker does", () => {
  expect(resolveUserAccount(folder, '', [])).toEqual({ uid: 0, gid: 0, groups: [], home: '/' });
  writeTestFile('etc/passwd', 'root:x:0:0::/root:/bin/sh\ndb:x:70:71::/var/db:/bin/sh\n');
  writeTestFile('etc/group', 'db:x:71:\nssl:x:101:other,db\nstaff:x:50:\n');
  expect(resolveUserAccount(folder, 'db', ['staff'])).toEqual({
    uid: 70,
    gid: 71,
    groups: [101, 50],
    home: '/var/db',
  });
  expect(resolveUserAccount(folder, '70:staff', [])).toEqual({
    uid: 70,
    gid: 50,
    groups: [],
    home: '/var/db',
  });
  expect(resolveUserAccount(folder, '1000', [])).toEqual({ uid: 1000, gid: 0, groups: [], home: '/' });
  expect(() => resolveUserAccount(folder, 'web', [])).toThrow('the image has no user web');
  expect(() => resolveUserAccount(folder, 'db:web', [])).toThrow('the image has no group web');
});

function createStorageUser(name: string, mounts: readonly Mount[], isJob = false): StorageUser {
  const settings = { image: 'image', imageId: '', env: {}, user: '', groups: [], hosts: [], sysctls: {} };
  const container = { ...settings, root: join(folder, 'image'), workingDir: '/', mounts };
  return { name, container, data: isJob ? undefined : join(folder, name) };
}
const volumeMount = (name?: string): Mount => ({
  type: 'volume',
  name,
  target: '/data',
  isReadOnly: false,
  startsEmpty: false,
});
const bindMount = (path: string, isReadOnly = false): Mount => ({
  type: 'bind',
  source: join(folder, path),
  target: '/b',
  isReadOnly,
});

async function resolveMountSources(users: readonly StorageUser[], results: readonly string[] = []) {
  const storage = await createStorage(users, { sharedFolder: join(folder, 'shared'), results });
  const sources = users.map((user) =>
    storage.sourceOf(user, user.container.mounts[0]!).slice(folder.length + 1),
  );
  return { sources, shared: storage.sharedFolders };
}

test("a volume is on a node's disk unless several nodes share it, and starts with the image's files", async () => {
  writeTestFile('image/data/seed', 'from the image');
  const users = [
    createStorageUser('job', [volumeMount('own')], true),
    createStorageUser('a', [volumeMount('own')]),
    createStorageUser('b', [volumeMount('common')]),
    createStorageUser('c', [volumeMount('common')]),
    createStorageUser('d', [volumeMount()]),
    createStorageUser('e', [volumeMount()]),
  ];
  expect(await resolveMountSources(users)).toEqual({
    sources: [
      'a/volumes/own',
      'a/volumes/own',
      'shared/volumes/common',
      'shared/volumes/common',
      'd/volumes/data',
      'e/volumes/data',
    ],
    shared: ['common'],
  });
  expect(readFileSync(join(folder, 'e/volumes/data/seed'), 'utf8')).toBe('from the image');
});

test('a writable bind mount is copied without the results folder, and a missing one is not created', async () => {
  writeTestFile('project/app.py', 'code');
  writeTestFile('project/results/plan/run/history.jsonl');
  writeTestFile('conf/a.conf');
  const users = [
    createStorageUser('a', [bindMount('project')]),
    createStorageUser('b', [bindMount('conf', true)]),
    createStorageUser('c', [bindMount('absent')]),
  ];
  const { sources } = await resolveMountSources(users, [join(folder, 'project/results')]);
  expect(sources).toEqual(['a/volumes/project', 'conf', 'c/volumes/absent']);
  expect(readFileSync(join(folder, 'a/volumes/project/app.py'), 'utf8')).toBe('code');
  expect([existsSync(join(folder, 'a/volumes/project/results')), existsSync(join(folder, 'absent'))]).toEqual(
    [false, false],
  );
});

test("a job's bind mount and the nodes' mounts of its subfolders share one copy", async () => {
  const users = [
    createStorageUser('job', [bindMount('certs')], true),
    createStorageUser('a', [bindMount('certs/a', true)]),
    createStorageUser('b', [bindMount('certs/b')]),
  ];
  expect((await resolveMountSources(users)).sources).toEqual(
    ['', '/a', '/b'].map((part) => `shared/volumes/certs${part}`),
  );
});

test("after a run, a bind mount's copy keeps only the files that the run wrote, except those named like secrets", () => {
  const unchanged = ['.env', 'config/settings.yaml', 'certs/server'];
  for (const path of [...unchanged, 'prod.env', 'key.pem', 'data/log'])
    writeTestFile(`project/${path}`, 'before');
  for (const path of unchanged) writeTestFile(`copy/${path}`, 'before');
  for (const path of ['prod.env', 'key.pem', 'data/log', 'data/new']) writeTestFile(`copy/${path}`, 'after!');
  writeTestFile('project/linked/file', 'before');
  symlinkSync(join(folder, 'project/linked'), join(folder, 'copy/linked'));
  removeOriginals({ source: join(folder, 'project'), copy: join(folder, 'copy') });
  expect(readdirSync(join(folder, 'copy')).sort()).toEqual(['data', 'linked']);
  expect(readdirSync(join(folder, 'copy/data')).sort()).toEqual(['log', 'new']);
  expect(readFileSync(join(folder, 'project/linked/file'), 'utf8')).toBe('before');
});
