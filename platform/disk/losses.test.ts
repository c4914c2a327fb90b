import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Losses } from '../../nemesis/host.ts';
import { isFfiInstalled } from '../node/ffi.ts';
import { Files, type OpenedEntry } from './files.ts';
import { ROOT_INODE } from './inodes.ts';
import { PAGE_BYTES } from './pages.ts';

const owner = { uid: process.getuid!(), gid: process.getgid!() };

/** Writes one 4 KiB page for each letter, and returns the file's handle. */
function writePages(files: Files, name: string, letters: string): number {
  const { handle } = files.create(ROOT_INODE, name, 0o600, false, owner);
  files.write(handle, 0, Buffer.from([...letters].map((letter) => letter.repeat(4096)).join('')));
  return handle;
}

/** Returns every state that a power loss leaves after `act`, starting from a durable file `a` that holds `o`. */
function statesAfterPowerLoss(loses: Losses, act: (files: Files) => void): string[] {
  const seen = new Set<string>();
  for (let seed = 0; seed < (loses === 'unsynced' ? 1 : 60); seed++) {
    const root = mkdtempSync(join(tmpdir(), 'faultline-losses-'));
    const files = new Files(root, { logsNames: true });
    const opened = vi.spyOn(files, 'open');
    const created = vi.spyOn(files, 'create');
    writePages(files, 'a', 'o');
    files.makeDurable();
    act(files);
    files.losePower(loses, seed);
    for (const { value } of opened.mock.results) files.close(value as number);
    for (const { value } of created.mock.results) files.close((value as OpenedEntry).handle);
    const pages = (name: string): string =>
      readFileSync(join(root, name), 'latin1')
        .replaceAll('\0', '_')
        .replaceAll(/(.)\1{4095}/g, '$1');
    seen.add(
      readdirSync(root)
        .map((name) => `${name}=${pages(name)}`)
        .join(' '),
    );
    rmSync(root, { recursive: true });
  }
  return [...seen].sort();
}

test.each<[Losses, string[]]>([
  ['unsynced', ['a=o']],
  ['torn', ['a=o', 'a=x', 'a=xy', 'a=xyz']],
  ['pages', ['a=o', 'a=o_z', 'a=oy', 'a=oyz', 'a=x', 'a=x_z', 'a=xy', 'a=xyz']],
])(
  "a power loss keeps none, a prefix or any subset of a file's unsynced pages, depending on the mode (`loses: %s`)",
  { tags: ['deep'] },
  (loses, expected) => {
    expect(statesAfterPowerLoss(loses, (files) => files.close(writePages(files, 'a', 'xyz')))).toEqual(
      expected,
    );
  },
);

test.each<[Losses, boolean, string[]]>([
  ['torn', false, ['a=n']],
  ['names', false, ['a=o b=n']],
  ['names', true, ['a=n']],
  ['folders', false, ['a=o', 'a=o b=n']],
  ['folders', true, ['a=n']],
])(
  'a power loss undoes a rename only if its mode can lose names and the folder is unsynced (`loses: %s`, synced: %s)',
  { tags: ['deep'] },
  (loses, isSynced, expected) => {
    const replace = (files: Files): void => {
      const handle = writePages(files, 'b', 'n');
      files.sync(handle)();
      files.close(handle);
      files.folders.rename(ROOT_INODE, 'b', ROOT_INODE, 'a', true);
      if (isSynced) files.syncFolder(ROOT_INODE)();
    };
    expect(statesAfterPowerLoss(loses, replace)).toEqual(expected);
  },
);

const openFile = (files: Files, name: string): number =>
  files.open(files.folders.lookup(ROOT_INODE, name).id, true);
const pageRange = (from: number, to: number) => ({ from: from * PAGE_BYTES, to: to * PAGE_BYTES });

test.each<Losses>(['torn', 'pages', 'names'])(
  'a power loss with `loses: %s` keeps or undoes a resize as a whole',
  { tags: ['deep'] },
  (loses) => {
    expect(
      statesAfterPowerLoss(loses, (files) => files.resize(openFile(files, 'a'), 4 * PAGE_BYTES)),
    ).toEqual(['a=o', 'a=o___']);
  },
);

test(
  'a page that was written past the old end of a file survives a power loss only together with the new size',
  { tags: ['deep'] },
  () => {
    const act = (files: Files): void => {
      files.resize(openFile(files, 'a'), 3 * PAGE_BYTES);
      writePages(files, 'a', 'xy');
    };
    expect(statesAfterPowerLoss('torn', act)).toEqual(['a=o', 'a=o__', 'a=x__', 'a=xy_']);
  },
);

test.each<[string, (files: Files) => void, string]>([
  ['a new name', (files) => writePages(files, 'b', ''), 'a= b='],
  ['a sync of everything', (files) => files.syncAll()(), 'a='],
  ['a sync of an unchanged folder', (files) => files.syncFolder(ROOT_INODE)(), 'a=o'],
  ['nothing', () => undefined, 'a=o'],
])(
  'an unsynced truncation survives a power loss only if a commit or a file creation follows it (followed by %s)',
  (_, later, expected) => {
    const act = (files: Files): void => {
      files.resize(openFile(files, 'a'), 0);
      later(files);
    };
    expect(statesAfterPowerLoss('unsynced', act)).toEqual([expected]);
  },
);

test(
  'a power loss with `loses: names` keeps a prefix of the truncations, renames and appends, in order',
  { tags: ['deep'] },
  () => {
    const act = (files: Files): void => {
      files.resize(openFile(files, 'a'), 0);
      files.folders.rename(ROOT_INODE, 'a', ROOT_INODE, 'b', true);
      writePages(files, 'c', '');
      writePages(files, 'b', 'x');
    };
    expect(statesAfterPowerLoss('names', act)).toEqual(['a=', 'a=o', 'b=']);
  },
);

test(
  'a power loss keeps or undoes a punched hole as a whole, and keeps it after a later sync',
  { tags: ['deep'] },
  () => {
    const punch = (files: Files): void => {
      const handle = writePages(files, 'a', 'xyz');
      files.sync(handle)();
      files.punchHole(handle, pageRange(0, 2));
    };
    expect(statesAfterPowerLoss('pages', punch)).toEqual(['a=__z', 'a=xyz']);
    expect(statesAfterPowerLoss('pages', (files) => (punch(files), files.syncAll()()))).toEqual(['a=__z']);
  },
);

test.each<[string, (files: Files) => void, string]>([
  ['an unchanged file', (files) => files.sync(openFile(files, 'c'))(), 'a=o c=x'],
  [
    'the data of an overwritten file',
    (files) => files.sync(writePages(files, 'c', 'y'), undefined, true)(),
    'a=o c=y',
  ],
  ['an overwritten file', (files) => files.sync(writePages(files, 'c', 'y'))(), 'b=o c=y'],
  [
    'the data of a longer file',
    (files) => files.sync(writePages(files, 'c', 'yz'), undefined, true)(),
    'b=o c=yz',
  ],
  ['the renamed file', (files) => files.sync(openFile(files, 'b'))(), 'b=o c=x'],
])(
  'a sync commits a rename only together with a change of its own file (sync of %s)',
  { tags: ['deep'] },
  (_, sync, expected) => {
    const act = (files: Files): void => {
      files.sync(writePages(files, 'c', 'x'))();
      files.folders.rename(ROOT_INODE, 'a', ROOT_INODE, 'b', true);
      sync(files);
    };
    expect(statesAfterPowerLoss('names', act)).toEqual([expected]);
  },
);

test.each<[string, (files: Files) => void, string]>([
  ['nothing', () => undefined, 'a=o_'],
  ['a write of one page', (files) => writePages(files, 'a', 'z'), 'a=z_'],
  ['a restart', (files) => files.forgetFailedSyncs(), 'a=xy'],
])('a sync after a failed one saves only what was written again (in between: %s)', (_, between, expected) => {
  const act = (files: Files): void => {
    const handle = writePages(files, 'a', 'xy');
    files.failSync(handle);
    between(files);
    files.sync(handle)();
  };
  expect(statesAfterPowerLoss('unsynced', act)).toEqual([expected]);
});

test('a power loss with `loses: any` can leave a hole and undo a rename at once', { tags: ['deep'] }, () => {
  const act = (files: Files): void => {
    writePages(files, 'a', 'xyz');
    files.folders.rename(ROOT_INODE, 'a', ROOT_INODE, 'b', true);
  };
  expect(statesAfterPowerLoss('any', act)).toEqual(expect.arrayContaining(['a=x_z', 'b=x_z']));
});

test('a resize that failed does not take effect at a later power loss', () => {
  const act = (files: Files): void => {
    const refuse = (): never => expect.fail('EPERM');
    expect(() => files.resize(openFile(files, 'a'), 0, refuse)).toThrow('EPERM');
    files.syncAll()();
  };
  expect(statesAfterPowerLoss('unsynced', act)).toEqual(['a=o']);
});

test(
  'a sync of a range makes only its pages durable, and the size that they need',
  { tags: ['deep'] },
  () => {
    const act = (files: Files): void => files.sync(writePages(files, 'a', 'xyz'), pageRange(1, 2))();
    expect(statesAfterPowerLoss('unsynced', act)).toEqual(['a=oy']);
    expect(statesAfterPowerLoss('pages', act)).toEqual(['a=oy', 'a=oyz', 'a=xy', 'a=xyz']);
  },
);

test(
  'after a power loss, a file that was rewritten many times without a sync has one of its versions, or is empty',
  { tags: ['deep'] },
  () => {
    const act = (files: Files): void => {
      for (const letter of 'bcdefghijklm') {
        files.resize(openFile(files, 'a'), 0);
        writePages(files, 'a', letter + letter);
      }
    };
    for (const state of statesAfterPowerLoss('torn', act)) expect(state).toMatch(/^a=(|o|([b-m])\2?)$/);
  },
);

test.runIf(isFfiInstalled())(
  'a power loss undoes the unsynced data of a temporary file that was later linked to a name',
  () => {
    const act = (files: Files): void => {
      const { id, handle } = files.createUnnamed(ROOT_INODE, 0o600, owner);
      files.write(handle, 0, Buffer.alloc(PAGE_BYTES, 'x'));
      files.folders.link(id, ROOT_INODE, 'b');
      files.close(handle);
    };
    expect(statesAfterPowerLoss('unsynced', act)).toEqual(['a=o b=']);
  },
);

// Reading the hole would take hours. Skipping it needs `lseek`, which Node.js lacks.
test.runIf(isFfiInstalled())('truncating a sparse file of 1 TiB saves and restores only its data', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-losses-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = new Files(root);
  const handle = writePages(files, 'a', '');
  files.write(handle, 2 ** 40, Buffer.from('end'));
  files.makeDurable();

  files.resize(handle, 0);
  files.losePower();

  expect(files.read(handle, 2 ** 40, 10).toString()).toBe('end');
  expect(statSync(join(root, 'a')).blocks).toBeLessThan(100);
  files.close(handle);
});

test('a socket and a FIFO can be removed from a mounted disk', async () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-losses-'));
  const server = createServer().listen(join(root, 'socket'));
  onTestFinished(() => {
    server.close();
    rmSync(root, { recursive: true });
  });
  await once(server, 'listening');
  execFileSync('mkfifo', [join(root, 'fifo')]);
  const files = new Files(root, { logsNames: true });
  files.folders.recordCreation(ROOT_INODE, 'fifo');

  for (const name of ['socket', 'fifo']) files.folders.unlink(ROOT_INODE, name);

  expect(files.losePower('folders').names).toEqual([]);
  expect(readdirSync(root)).toEqual([]);
});
