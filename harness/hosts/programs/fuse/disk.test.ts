/**
 * Tests a mounted FUSE disk, in the test's own namespaces, with unmodified programs.
 *
 * @module-tag deep
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { isAlive, pidsWithArgument } from '../../../../platform/os/testing/proc.ts';
import { TestSandbox, worksInSandbox } from '../../../../platform/sandbox/testing/sandbox.ts';
import { faultLimits } from '../netns/support.ts';
import { checkSandboxSupport } from '../../../../platform/sandbox/support.ts';
import { Disk } from './disk.ts';

const canMount = worksInSandbox('[ -c /dev/fuse ]; exec 3<>/dev/fuse');

describe.runIf(canMount)('a mounted disk', () => {
  let folder: string;
  let sandbox: TestSandbox;
  let disk: Disk;
  const run = (script: string): Promise<string> => sandbox.run(`cd ${folder}; ${script}`);
  const fails = (script: string): Promise<string> =>
    run(script).then(
      (output) => `it went well: ${output}`,
      (error: Error) => error.message,
    );

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-disk-'));
    writeFileSync(`${folder}/before`, 'there before');
    sandbox = await TestSandbox.open();
    disk = await Disk.mount(folder, { commandPrefix: sandbox.commandPrefix });
  });
  afterEach(async () => {
    await sandbox.close();
    rmSync(folder, { recursive: true });
  });

  test('a mounted disk supports files, folders, links, renames, large files and large folders', async () => {
    expect(await run('cat before')).toBe('there before');
    expect(await run('mkdir d; echo one > d/a; mv d/a d/b; ln d/b d/c; rm d/b; ln -s d/c s; cat s')).toBe(
      'one\n',
    );
    expect(await run('chmod 640 d/c; touch -d @1000000000.5 d/c; stat -c "%a %s %h %.1Y" d/c')).toBe(
      '640 4 1 1000000000.5\n',
    );
    const large = 'head -c 5000000 /dev/urandom > large; cp large copy; cmp large copy; stat -c %s copy';
    expect(await run(large)).toBe('5000000\n');
    const manyFilesScript =
      'mkdir many; cd many; for i in $(seq 1500); do : > file-$i; done; ls | wc -l; rm *; ls | wc -l';
    expect(await run(manyFilesScript)).toBe('1500\n0\n');
    // The files are stored in the backing folder.
    expect(readFileSync(`${folder}/d/c`, 'utf8')).toBe('one\n');
  });

  test('a mounted disk supports pipes, sockets, writable mappings, locks and deletion of open files', async () => {
    expect(await run('mkfifo p; (echo through > p &); cat p')).toBe('through\n');
    expect(await run('exec 4<>gone; rm gone; echo still >&4; cat /proc/self/fd/4')).toBe('still\n');
    expect(await run('flock lock echo locked')).toBe('locked\n');
    const script = `
import fcntl, mmap, os, socket
server = socket.socket(socket.AF_UNIX); server.bind('sock'); server.listen()
client = socket.socket(socket.AF_UNIX); client.connect('sock')
file = open('mapped', 'wb+'); file.write(b'x' * 8192); file.flush()
view = mmap.mmap(file.fileno(), 8192); view[4096:4099] = b'abc'; view.flush()
print(open('mapped', 'rb').read()[4095:4100])`;
    if (existsSync('/usr/bin/python3')) {
      expect(await run(`/usr/bin/python3 -c "${script}"`)).toBe("b'xabcx'\n");
    }
  });

  test('a power loss discards exactly the unsynced data', async () => {
    await run('printf synced > a; sync a; printf ", not this" >> a; printf new > b; printf set-up > c');
    expect(await run('cat a b c')).toBe('synced, not thisnewset-up');
    expect((await disk.powerOff()).files).toHaveLength(3);
    expect(await fails('cat a')).toContain('Input/output error');
    await disk.powerOn();
    // The kernel's caches must not return data that the power loss removed.
    expect(await run('cat a b c; stat -c %s a b')).toBe('synced6\n0\n');
    await run('printf set-up > c');
    await disk.settle();
    expect((await disk.powerOff()).files).toEqual([]);
    await disk.powerOn();
    expect(await run('cat c')).toBe('set-up');
  });

  test.for(['sync -f a', 'sync'])('a power loss keeps the data that `%s` made durable', async (command) => {
    const script = `printf kept > a; ${command}; printf lost >> a`;
    await run([...disk.wrapper, 'sh', '-ec', script].map(shellWord).join(' '));
    expect(await disk.powerOff()).toEqual({
      loses: 'unsynced',
      bytes: 4,
      files: [{ file: 'a', bytes: 4 }],
      names: [],
    });
    expect(readFileSync(`${folder}/a`, 'utf8')).toBe('kept');
  });

  test.for([
    ['create', 'a', '', 'a:'],
    ['write', 'a', 'a:', 'a:x'],
    ['sync', 'a', 'a:x', 'a:x'],
    ['rename', 'a', 'a:x', 'b:x'],
    ['remove', 'b', 'b:x', ''],
  ] as const)(
    'a mounted disk can block a program before and after the operation %s',
    async ([operation, file, ...states]) => {
      await run('rm before');
      const watches = (['before', 'after'] as const).map((phase) =>
        disk.watch({ when: phase, operation, file }),
      );
      const finished = run('printf x > a; sync a; mv a b; rm b; echo done');
      for (const [index, { whenReached, release }] of watches.entries()) {
        expect(await whenReached).toMatchObject({ operation, file });
        const stored = readdirSync(folder).map(
          (name) => `${name}:${readFileSync(join(folder, name), 'utf8')}`,
        );
        expect(stored.join()).toBe(states[index]);
        await release();
      }
      expect(await finished).toBe('done\n');
    },
  );

  test.for([
    ['before', ''],
    ['after', 'x'],
  ] as const)('a power loss %s a sync leaves the file content "%s"', async ([phase, left]) => {
    const { whenReached } = disk.watch({ when: phase, operation: 'sync' });
    const ended = fails('printf x > a; sync a; printf y >> a');
    await whenReached;
    await disk.powerOff();
    await ended;
    expect(readFileSync(`${folder}/a`, 'utf8')).toBe(left);
  });

  test('a power loss keeps data that was written with O_DSYNC', async () => {
    await run('printf 0123456789 | dd of=d oflag=dsync bs=5 status=none');
    expect((await disk.powerOff()).files).toEqual([]);
    expect((await disk.counters()).syncs).toBe(2);
  });

  test('a slow disk delays syncs until the fault ends, and releases a killed program', async () => {
    await disk.trouble({ kind: 'slow', delay: 60_000 });
    const synced = run('echo x > a; sync a; echo done');
    await expect.poll(async () => (await disk.counters()).slowed).toBe(1);
    expect(await run('cat a')).toBe('x\n'); // other requests are not blocked by the slow sync
    await disk.trouble(null);
    expect(await synced).toBe('done\n');
    expect(await disk.counters()).toEqual({ syncs: 1, slowed: 1, failed: 0 });

    await disk.trouble({ kind: 'slow', delay: 60_000 });
    const lost = fails('echo y > a; sync a');
    await expect.poll(async () => (await disk.counters()).slowed).toBe(2);
    await disk.powerOff();
    expect(await lost).toContain('Input/output error');
    await disk.powerOn();
    expect(readFileSync(`${folder}/a`, 'utf8')).toBe('x\n');
  });

  test('a failing disk rejects syncs and makes nothing durable', async () => {
    await disk.trouble({ kind: 'fail' });
    expect(await fails('echo x > a; sync a')).toContain('Input/output error');
    await disk.trouble(null);
    expect(await disk.counters()).toEqual({ syncs: 1, slowed: 0, failed: 1 });
    await disk.powerOff();
    expect(readFileSync(`${folder}/a`, 'utf8')).toBe('');
  });

  test('a full disk rejects additions, but allows reads and removals', async () => {
    await disk.trouble({ kind: 'full' });
    expect(await fails('/bin/echo more >> before')).toContain('No space left on device');
    expect(await fails('mkdir d')).toContain('No space left on device');
    expect(await run('cat before; df --output=avail . | tail -1')).toMatch(/^there before\s+0\n$/);
    await run('rm before; ls');
    await disk.trouble(null);
    expect(await run('echo again > before; cat before')).toBe('again\n');
    expect(await disk.counters()).toEqual({ syncs: 2, slowed: 0, failed: 2 });
  });

  test('a bit flip changes stored data, never space that was only reserved', async () => {
    mkdirSync(`${folder}/d`);
    await run('fallocate -l 1000000 a; printf stored > d/b; rm before; cat d/b');
    expect(await disk.flip(0.5)).toEqual({ file: 'd/b', offset: 3 });
    await disk.powerOn();
    expect(await run('cat d/b')).toBe('stosed');
    await run('rm d/b');
    expect(await disk.flip(0.5)).toBeUndefined();
  });

  test('no process or mount of the disk remains after its sandbox ends', async () => {
    expect(readFileSync('/proc/mounts', 'utf8')).not.toContain(folder);
    expect(pidsWithArgument(folder)).not.toEqual([]);
    await sandbox.close();
    await expect.poll(() => pidsWithArgument(folder).filter(isAlive)).toEqual([]);
    expect(readdirSync(folder)).toEqual(['before']);
    sandbox = await TestSandbox.open(); // `afterEach` expects an open sandbox
  });
});

test('the disk fault tests are skipped only on a machine that cannot run disk faults', async () => {
  const { isSupported } = await checkSandboxSupport();
  const isLimited = faultLimits().some(({ faults }) => faults.includes('disk'));
  expect(isSupported && canMount).toBe(isSupported && !isLimited);
});
