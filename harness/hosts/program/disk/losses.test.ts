import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Losses } from '../../../../nemesis/host.ts';
import { Files } from './files.ts';
import { ROOT } from './inodes.ts';

const owner = { uid: process.getuid!(), gid: process.getgid!() };

/** Writes one 4 KiB page for each letter, and returns the file's handle. */
function write(files: Files, name: string, letters: string): number {
  const { handle } = files.create(ROOT, name, 0o600, false, owner);
  files.write(handle, 0, Buffer.from([...letters].map((letter) => letter.repeat(4096)).join('')));
  return handle;
}

/** Returns every state that a power loss leaves after `act`, starting from a durable file `a` that holds `o`. */
function states(loses: Losses, act: (files: Files) => void): string[] {
  const seen = new Set<string>();
  for (let seed = 0; seed < 60; seed++) {
    const root = mkdtempSync(join(tmpdir(), 'faultline-losses-'));
    const files = new Files(root, { logsNames: true });
    files.close(write(files, 'a', 'o'));
    files.settle();
    act(files);
    files.lose(loses, seed);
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
])('loses: %s leaves exactly these states of three unsynced pages', (loses, expected) => {
  expect(states(loses, (files) => files.close(write(files, 'a', 'xyz')))).toEqual(expected);
});

test.each<[Losses, boolean, string[]]>([
  ['torn', false, ['a=n']],
  ['names', false, ['a=o b=n']],
  ['names', true, ['a=n']],
  ['folders', false, ['a=o', 'a=o b=n']],
  ['folders', true, ['a=n']],
])('loses: %s after a synced file replaced another, folder synced: %s', (loses, isSynced, expected) => {
  const replace = (files: Files): void => {
    const handle = write(files, 'b', 'n');
    files.sync(handle)();
    files.close(handle);
    files.rename(ROOT, 'b', ROOT, 'a', true);
    if (isSynced) files.syncFolder(ROOT)();
  };
  expect(states(loses, replace)).toEqual(expected);
});

test('a socket and a FIFO can be removed', async () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-losses-'));
  const server = createServer().listen(join(root, 'socket'));
  onTestFinished(() => {
    server.close();
    rmSync(root, { recursive: true });
  });
  await once(server, 'listening');
  execFileSync('mkfifo', [join(root, 'fifo')]);
  const files = new Files(root, { logsNames: true });
  files.created(ROOT, 'fifo');

  for (const name of ['socket', 'fifo']) files.unlink(ROOT, name);

  expect(files.lose('folders').names).toEqual([]);
  expect(readdirSync(root)).toEqual([]);
});
