/** Tests that no process outlives the harness, however the harness ends, even if nodes are paused. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  childrenOf,
  isAlive,
  listeningSocketsOf,
  socketsStillListening,
  pidsWithArgument,
} from '../../../../platform/os/testing/proc.ts';
import {
  parseFolderLine,
  parseRegistration,
  formatFolderLine,
  formatRegistration,
} from '../../../../platform/os/registration.ts';

const builtPathOf = (path: string) =>
  fileURLToPath(new URL(`../../../../dist/harness/hosts/javascript/process/${path}`, import.meta.url));

let directory: string;
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'faultline-orphans-'))));
afterEach(() => rmSync(directory, { recursive: true }));

/** Starts a harness, waits until it is ready, and records its child processes and open ports. */
async function startDoomedHarness(end: string) {
  const harness = spawn(process.execPath, [builtPathOf('fixtures/doomed-harness.js'), directory, end], {
    detached: true, // use a separate process group, as a terminal does
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const pid = harness.pid!;
  await new Promise((resolve) => harness.stdout.once('data', resolve));
  const children = childrenOf(pid);
  const ports = [pid, ...children].flatMap(listeningSocketsOf);
  const ended = new Promise((resolve) => harness.once('exit', resolve));
  return { harness, pid, children, ports, ended };
}

const alivePids = (pids: readonly number[]) => pids.filter(isAlive);

describe.runIf(process.platform === 'linux')('cleanup', () => {
  const ends: readonly [string, string, (harness: { pid: number; tell: () => void }) => void][] = [
    ['SIGKILL', 'wait', ({ pid }) => process.kill(pid, 'SIGKILL')],
    ['an exception', 'exception', ({ tell }) => tell()],
    ['SIGTERM', 'wait', ({ pid }) => process.kill(pid, 'SIGTERM')],
    ['Ctrl-C in its terminal', 'wait', ({ pid }) => process.kill(-pid, 'SIGINT')],
    ['process.exit', 'exit', ({ tell }) => tell()],
    ['an abort', 'abort', ({ tell }) => tell()],
  ];

  const leavesNothing = async (
    _name: string,
    endKind: string,
    finish: (harness: { pid: number; tell: () => void }) => void,
  ): Promise<void> => {
    const { harness, pid, children, ports, ended } = await startDoomedHarness(endKind);
    expect(alivePids(children)).toHaveLength(6); // five nodes and the supervisor
    expect(socketsStillListening(ports)).toHaveLength(5 + 5 * 5); // one port per node, and one proxy port per link
    finish({ pid, tell: () => harness.stdin.write('now\n') });
    await ended;
    await expect.poll(() => [alivePids(children), socketsStillListening(ports)]).toEqual([[], []]);
    expect(pidsWithArgument(directory)).toEqual([]);
  };
  test.each(ends.slice(0, 2))('no process remains after %s', leavesNothing);
  test.each(ends.slice(2))('no process remains after %s', { tags: ['deep'] }, leavesNothing);

  test(
    'no process remains after a SIGKILL, even if the supervisor was killed first',
    { tags: ['deep'] },
    async () => {
      const { pid, children, ports, ended } = await startDoomedHarness('wait');
      const nodes = children.filter((child) => pidsWithArgument(directory).includes(child));
      const [supervisor] = children.filter((child) => !nodes.includes(child));
      process.kill(supervisor!, 'SIGKILL');
      await expect
        .poll(() => alivePids(childrenOf(pid)).filter((child) => child !== supervisor).length)
        .toBe(6);
      process.kill(pid, 'SIGKILL');
      await ended;
      await expect.poll(() => [alivePids(nodes), socketsStillListening(ports)]).toEqual([[], []]);
    },
  );

  test('no process remains after a SIGKILL during start-up', { tags: ['deep'] }, async () => {
    for (const delay of [50, 100, 150, 200, 250]) {
      const harness = spawn(
        process.execPath,
        [builtPathOf('fixtures/doomed-harness.js'), directory, 'wait'],
        {
          detached: true,
          stdio: 'ignore',
        },
      );
      const ended = new Promise((resolve) => harness.once('exit', resolve));
      await new Promise((resolve) => setTimeout(resolve, delay)); // an arbitrary delay: the test must pass at any point of the startup
      const children = childrenOf(harness.pid!);
      harness.kill('SIGKILL');
      await ended;
      await expect.poll(() => [...alivePids(children), ...pidsWithArgument(directory)]).toEqual([]);
    }
  });
});

describe('a registration with the supervisor', () => {
  test.each([
    { group: 4711, alive: true, started: '12345' },
    { group: 4711, alive: false, started: '' },
  ])('the cleanup registration %j round-trips through its encoding', (registration) => {
    expect(parseRegistration(formatRegistration(registration))).toEqual(registration);
  });

  test.each(['', '+', '+ ', '+ 1 2', '+ 0 2', '+ -5 2', '+ 12', '* 12 3', '+ 12 3 4', '+ 12 x', '+ 1e3 1'])(
    'the malformed cleanup registration %j is ignored',
    (line) => expect(parseRegistration(line)).toBeUndefined(),
  );
});

describe('a folder to be removed', () => {
  test('a path with a space is unchanged after it is formatted and parsed as a cleanup line', () => {
    const ours = join(tmpdir(), 'faultline-x y');
    expect(parseFolderLine(formatFolderLine(ours))).toBe(ours);
  });

  test.each([
    '/',
    '/etc',
    tmpdir(),
    join(tmpdir(), 'other'),
    join(tmpdir(), 'faultline-1/..'),
    join(tmpdir(), 'a/faultline-1'),
  ])('cleanup does not remove a folder that no run could have created: %s', (path) =>
    expect(parseFolderLine(formatFolderLine(path))).toBeUndefined(),
  );
});
