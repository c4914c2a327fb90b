/** Java programs under the tracer, with the JDK on the PATH. */
import { execa } from 'execa';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import { isInstalled } from '../client/holds/testing/compile.ts';
import { trace } from '../client/testing/trace.ts';
import {
  enableTracerReuse,
  readCoverage,
  readDumps,
  readHolds,
  stackLines,
  unpackCodeMap,
  type CommandOptions,
} from '../index.ts';
import { firstFailure, fixture, lineWith } from './testing/cases.ts';

const canRun = (await lockstepAvailability()).available && isInstalled('javac');
const CLEAN_EXIT = { kind: 'exited', code: 0 };
const BLOCKS = { coverage: { level: 'blocks', hasMaps: true } } as const;
const RACE_HOLDS = { holds: { only: ['Cases.increment'] } };
const lineOf = (comment: string): number => lineWith('Cases.java', comment);

describe.runIf(canRun)('Java', { tags: ['deep'] }, () => {
  let cwd: string;
  let closeTracers: ReturnType<typeof enableTracerReuse>;
  const run = (args: string, options: Partial<CommandOptions> = {}, start = '-cp classes cases.Cases') =>
    trace(`java ${start} ${args}`.split(' '), { cwd, ...options });

  beforeAll(async () => {
    cwd = mkdtempSync(join(tmpdir(), 'faultline-java-'));
    closeTracers = enableTracerReuse();
    cpSync(fixture('Cases.java'), join(cwd, 'Cases.java'));
    const build = `echo 'module cases {}' >module-info.java; javac -g -d classes *.java && jar cfe cases.jar cases.Cases -C classes .`;
    await execa('sh', ['-c', build], { cwd });
  }, 120_000);

  afterAll(async () => {
    await closeTracers();
    rmSync(cwd, { recursive: true });
  });

  test('holds expose a lost update at its line, and their list repeats the run, also with coverage', async () => {
    const { folder, hash, seed } = await firstFailure((seed) => run('race', { seed, ...RACE_HOLDS }));
    const { held } = readHolds(folder)!;
    expect(held[0]!.location).toEqual({
      function: 'cases.Cases.increment',
      file: 'cases/Cases.java',
      line: lineOf('race'),
    });
    expect((await run('race', { seed, holds: { list: held.map(({ hold }) => hold) }, ...BLOCKS })).hash).toBe(
      hash,
    );
  });

  test('a signed and sealed jar gets holds beside an unsigned one, and stays signed, sealed and unchanged', async () => {
    const build = `mkdir signed && cd signed && echo 'Sealed: true' >manifest &&
      jar cfm signed.jar manifest -C ../classes cases && javac -cp signed.jar -d . "$0" && jar cf unsigned.jar Unsigned.class &&
      keytool -genkeypair -keystore keys -storepass secret -alias test -keyalg EC -dname CN=test &&
      jarsigner -keystore keys -storepass secret signed.jar test`;
    await execa('sh', ['-c', build, fixture('Unsigned.java')], { cwd });
    const original = readFileSync(join(cwd, 'signed/signed.jar'));
    const { end, output, folder } = await firstFailure((seed) =>
      run('race', { seed, ...RACE_HOLDS }, '-cp signed/signed.jar:signed/unsigned.jar Unsigned'),
    );
    expect([end, output.trim()]).toEqual([{ kind: 'exited', code: 1 }, '1 signer, sealed true']);
    expect(readHolds(folder)!.held[0]!.location).toMatchObject({ line: lineOf('race') });
    expect(readFileSync(join(cwd, 'signed/signed.jar'))).toEqual(original);
  });

  test.each(['-cp classes cases.Cases', '-jar cases.jar', '-p cases.jar -m cases'])(
    'a program started with %s prints what it does natively, and its coverage includes unloaded classes',
    async (start) => {
      const { output, folder } = await run('shapes', BLOCKS, start);
      expect(output.trim()).toBe((await execa('java', [...start.split(' '), 'shapes'], { cwd })).stdout);
      const [{ functions, map }] = readCoverage(folder) as [NonNullable<ReturnType<typeof readCoverage>>[0]];
      expect(functions.map(({ name }) => name)).toEqual(['cases.Cases.main', 'cases.Cases.shapes']);
      expect(unpackCodeMap(map!).functions.map(({ name }) => name)).toContain(
        'cases.Cases$NeverLoaded.unused',
      );
    },
  );

  test('a program that copies its own jar and class gets the original bytes', async () => {
    const script =
      'java -jar cases.jar copy cases.jar && cmp copy.jar cases.jar && cmp copy.class classes/cases/Cases.class';
    expect((await trace(['sh', '-c', script], { cwd, holds: {} })).end).toEqual(CLEAN_EXIT);
  });

  test('a JVM that stores its classes gets no sites, and the summary says why', async () => {
    const { holds, folder } = await run(
      'shapes',
      { holds: {}, ...BLOCKS },
      '-XX:DumpLoadedClassList=list -jar cases.jar',
    );
    expect(readCoverage(folder)).toEqual([]);
    expect(holds!.withoutSites).toEqual([expect.stringContaining('-XX:DumpLoadedClassList')]);
  });

  test('the library with which a JVM reads jars gets no breakpoints', async () => {
    for (const seed of [1, 2, 3])
      expect(
        (await run('shapes', { seed, holds: {} }, '-Dfaultline.sites=false -jar cases.jar')).holds!
          .hasBreakpoints,
      ).toBe(false);
  });

  test('a loop without system calls is preempted at the same points in each run', async () => {
    const { end, hash } = await run('loop');
    expect(end).toEqual(CLEAN_EXIT);
    expect((await run('loop', BLOCKS)).hash).toBe(hash);
  });

  test.each(['deadlock 0', 'deadlock 20000', 'deadlock-beside-timer'])(
    'the case "%s" ends as a deadlock, with frames and monitors',
    async (args) => {
      const { end, folder } = await run(args, { tools: { dumps: true } }, '-Xbatch -jar cases.jar');
      expect(end).toEqual({
        kind: 'deadlock',
        reason: "Java threads wait for each other's monitors in cases.Cases.nest",
      });
      const expected = [
        String.raw`waiting for a monitor \(cases.Cases\$Left\) that thread \d+ has`,
        String.raw`cases.Cases.nest \(Cases.java:${lineOf('blocked')}\)`,
        String.raw`cases.Cases.lambda\S+ \(Cases.java:${lineOf('caller')}\)`,
        'java.lang.Thread.run',
      ];
      expect(stackLines(readDumps(folder), folder).join('\n')).toMatch(new RegExp(expected.join('\n +')));
    },
  );

  test.each([
    ['race', true],
    ['shapes', false],
    ['shutdown-hook', false],
  ])('whether the case "%s" counts as starting threads is %s', async (args, expected) => {
    const { activity } = await run(args, { measuresActivity: true });
    expect(activity!.javaThreads !== 0).toBe(expected);
  });

  test('a wait that nothing can end is a deadlock', async () => {
    expect((await run('lost-wakeup')).end).toEqual({
      kind: 'deadlock',
      reason: 'Java threads wait without a timeout in cases.Cases.main',
    });
  });

  test('a program that gives up on its deadlocked threads passes', async () => {
    expect((await run('survived-deadlock')).end).toEqual(CLEAN_EXIT);
  });
});
