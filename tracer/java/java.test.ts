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

const canRun = (await lockstepAvailability()).available && isInstalled('javac');
const SOURCE = new URL('fixtures/Cases.java', import.meta.url);
const CLEAN_EXIT = { kind: 'exited', code: 0 };
const BLOCKS = { coverage: { level: 'blocks', hasMaps: true } } as const;
const lineOf = (comment: string): number =>
  readFileSync(SOURCE, 'utf8')
    .split('\n')
    .findIndex((line) => line.endsWith(`// ${comment}`)) + 1;

describe.runIf(canRun)('Java', { tags: ['deep'] }, () => {
  let cwd: string;
  let closeTracers: ReturnType<typeof enableTracerReuse>;
  const run = (args: string, options: Partial<CommandOptions> = {}, start = '-cp classes cases.Cases') =>
    trace(`java ${start} ${args}`.split(' '), { cwd, ...options });

  beforeAll(async () => {
    cwd = mkdtempSync(join(tmpdir(), 'faultline-java-'));
    closeTracers = enableTracerReuse();
    cpSync(SOURCE, join(cwd, 'Cases.java'));
    const build = `echo 'module cases {}' >module-info.java; javac -g -d classes *.java && jar cfe cases.jar cases.Cases -C classes .`;
    await execa('sh', ['-c', build], { cwd });
  }, 120_000);

  afterAll(async () => {
    await closeTracers();
    rmSync(cwd, { recursive: true });
  });

  test('holds expose a lost update at its line, and their list repeats the run, also with coverage', async () => {
    for (let seed = 1; ; seed++) {
      expect(seed, 'a seed fails').toBeLessThan(200);
      const { end, folder, hash } = await run('race', { seed, holds: { only: ['Cases.increment'] } });
      if (end.kind === 'exited' && end.code === 0) continue;
      const { held } = readHolds(folder)!;
      expect(held[0]!.location).toEqual({
        function: 'cases.Cases.increment',
        file: 'cases/Cases.java',
        line: lineOf('race'),
      });
      expect(
        (await run('race', { seed, holds: { list: held.map(({ hold }) => hold) }, ...BLOCKS })).hash,
      ).toBe(hash);
      return;
    }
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
