/** @module-tag deep */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import { trace } from '../client/testing/trace.ts';
import { createRandomTree, describeTree, randomOperations, runPlainly } from './testing/random-files.ts';

const { available } = await lockstepAvailability();

function createProject(script = ''): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-view-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync('sh', ['-ec', script], { cwd: folder });
  return folder;
}

function runOnRealFiles(argv: readonly string[], cwd: string) {
  const now = Math.ceil(Date.now() / 1000);
  return trace(argv, { cwd, files: 'real', referenceTime: now, startTime: now + 1 });
}

const hasProgram = (name: string): boolean => runPlainly(['sh', '-c', `command -v ${name} || :`]) !== '';

describe.runIf(available)('the view of files', () => {
  const firstSeed = Number(process.env['FAULTLINE_VIEW_SEED'] ?? 1);

  test.for([firstSeed, firstSeed + 1])(
    'random operations of seed %i have the results of a plain run, and change the files only without the view',
    async (seed) => {
      const root = join(createProject(), 'projects');
      const command = randomOperations(root, seed + 1000, 60);
      createRandomTree(root, seed, 60);
      const transcript = runPlainly(command);
      const expected = describeTree(root);
      createRandomTree(root, seed, 60);
      const before = describeTree(root);
      const { output } = await trace(command, { cwd: root });
      expect(describeTree(root)).toEqual(before);
      expect(output.split('\n')).toEqual(transcript.split('\n'));
      await runOnRealFiles(command, root);
      expect(describeTree(root)).toEqual(expected);
    },
  );

  test('a command without options changes no file, and sees its own changes', async () => {
    const cwd = createProject('mkdir -p old/deep; echo one >old/deep/a; echo two >b; ln -s "$PWD/b" link');
    const before = describeTree(cwd);
    const script = `cd old/deep; mv ../../old ../../new; /bin/pwd; cat a; cd ../..; echo three >>link; cat b
      printf '#!/bin/sh\\necho "$0" "$1" $(cat /proc/$$/comm)\\n' >run; chmod +x run; ./run now
      cp /bin/readlink .; ./readlink /proc/self/exe; ls`;
    const { output } = await trace(['sh', '-ec', script], { cwd });
    expect(output).toBe(
      `${cwd}/new/deep\none\ntwo\nthree\n./run now run\n${cwd}/readlink\nb\nlink\nnew\nreadlink\nrun\n`,
    );
    expect(describeTree(cwd)).toEqual(before);
  });

  test.runIf(hasProgram('python3'))(
    'mappings, locks, attributes, FIFOs and sockets act on copies',
    async () => {
      const cwd = createProject('echo abc >mapped; echo abc >locked; echo abc >marked; mkfifo fifo');
      const changeTimes = () =>
        ['.', 'mapped', 'locked', 'marked', 'fifo'].map((name) => statSync(join(cwd, name)).ctimeMs);
      const before = changeTimes();
      const script = `import fcntl, mmap, os, socket
reader, writer = os.open('mapped', os.O_RDONLY), os.open('mapped', os.O_RDWR)
mmap.mmap(writer, 3)[:1] = b'X'
print(os.pread(reader, 3, 0), os.fstat(reader).st_ino == ${statSync(join(cwd, 'mapped')).ino})
first = open('locked'); fcntl.flock(first, fcntl.LOCK_EX)
try: fcntl.flock(open('locked', 'a'), fcntl.LOCK_EX | fcntl.LOCK_NB)
except BlockingIOError: print('locked')
marked = os.open('marked', os.O_RDONLY); os.utime(marked, (1, 2)); os.chmod(f'/proc/self/fd/{marked}', 0o600)
print(os.stat('marked').st_mtime, oct(os.stat('marked').st_mode))
end = os.open('fifo', os.O_RDONLY | os.O_NONBLOCK); os.write(os.open('fifo', os.O_WRONLY), b'hi'); print(os.read(end, 2))
server, client = socket.socket(socket.AF_UNIX), socket.socket(socket.AF_UNIX)
server.bind('socket'); server.listen(); client.connect('socket'); print(server.getsockname(), client.getpeername())
one, other = (socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) for _ in 'ab')
one.bind('one'); other.bind('other'); one.sendmsg([b'x'], [], 0, 'other'); print(other.recvfrom(1))`;
      const { output } = await trace(['python3', '-c', script], { cwd });
      expect(output).toBe("b'Xbc' True\nlocked\n2.0 0o100600\nb'hi'\nsocket socket\n(b'x', 'one')\n");
      expect(changeTimes()).toEqual(before);
    },
  );

  test('a crash leaves no core file, although the command has asked for one', async () => {
    const cwd = createProject('echo mine >core');
    await trace(['sh', '-c', 'ulimit -c unlimited; kill -SEGV $$'], { cwd });
    expect(readdirSync(cwd).map((name) => readFileSync(join(cwd, name), 'utf8'))).toEqual(['mine\n']);
  });

  test('files have their real age, and none gets a virtual date', async () => {
    const cwd = createProject('touch today; touch -d "40 days ago" old');
    const script = `find . -type f -mtime +30; find . -type f -mmin -5; cp -p old copy; touch new; cp -p new newer
      touch -d '2 days ago' recent; touch -d 2001-02-03T04:05:06Z dated`;
    const { output } = await trace(['sh', '-c', script], { cwd });
    expect(output).toBe('./old\n./today\n');
    await runOnRealFiles(['sh', '-c', script], cwd);
    const timeOf = (name: string): number => statSync(join(cwd, name)).mtimeMs;
    const hoursOf = (name: string): number => Math.abs(Math.round((Date.now() - timeOf(name)) / 3_600_000));
    expect([timeOf('copy'), timeOf('dated')]).toEqual([timeOf('old'), Date.parse('2001-02-03T04:05:06Z')]);
    expect(['new', 'newer', 'recent'].map(hoursOf)).toEqual([0, 0, 48]);
  });

  test.runIf(hasProgram('python3'))('Python finds its bytecode up to date', async () => {
    const cwd = createProject('echo "pass" >shop.py; touch -d yesterday shop.py; python3 -m compileall -q .');
    const { output } = await trace(['python3', '-v', '-c', 'import shop'], { cwd });
    expect(output).toMatch(/shop\.\S+\.pyc matches/);
  });
});
