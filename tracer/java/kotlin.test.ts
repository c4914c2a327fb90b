/** Kotlin programs under the tracer, with the compiler on the PATH. */
import { execa } from 'execa';
import { mkdtempSync, rmSync } from 'node:fs';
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

const canRun = (await lockstepAvailability()).available && isInstalled('kotlinc');
const CASES = 'kotlin/Cases.kt';
const INLINED = 'kotlin/Inlined.kt';
const INCREMENT = 'cases.Shared$Companion.increment';

describe.runIf(canRun)('Kotlin', { tags: ['deep'] }, () => {
  let cwd: string;
  let closeTracers: ReturnType<typeof enableTracerReuse>;
  const run = (args: string, options: Partial<CommandOptions>) =>
    trace(`java ${args}`.split(' '), { cwd, ...options });

  beforeAll(async () => {
    cwd = mkdtempSync(join(tmpdir(), 'faultline-kotlin-'));
    closeTracers = enableTracerReuse();
    await execa('kotlinc', [fixture('kotlin'), '-include-runtime', '-d', 'cases.jar'], { cwd });
  });

  afterAll(async () => {
    await closeTracers();
    rmSync(cwd, { recursive: true });
  });

  test('a hold in an inline function has the file and line of that function', async () => {
    const { folder } = await firstFailure((seed) =>
      run('-jar cases.jar race', { seed, holds: { only: [INCREMENT] } }),
    );
    expect(readHolds(folder)!.held.map(({ location }) => location)).toContainEqual({
      function: INCREMENT,
      file: 'library/Inlined.kt',
      line: lineWith(INLINED, 'race'),
    });
  });

  test('inlined code covers its own lines, and a method begins in its own file', async () => {
    const { folder } = await run('-jar cases.jar race', { coverage: { level: 'blocks', hasMaps: true } });
    const { functions, files } = unpackCodeMap(readCoverage(folder)![0]!.map!);
    const pairs = functions.find(({ name }) => name === INCREMENT)!.lines!.flat();
    const lines = pairs.flatMap((file, at) => (at % 2 === 0 ? `${files[file]!}:${pairs[at + 1]!}` : []));
    const call = lineWith(CASES, 'add');
    const race = lineWith(INLINED, 'race');
    expect([...new Set(lines)]).toEqual([
      `cases/Cases.kt:${call}`,
      `library/Inlined.kt:${race}`,
      `library/Inlined.kt:${race + 1}`,
      `cases/Cases.kt:${call + 1}`,
    ]);
  });

  test.each(['true', 'false'])(
    'a stack has the line of an inline function and that of its call, with faultline.sites=%s',
    async (sites) => {
      const { folder } = await run(`-Dfaultline.sites=${sites} -jar cases.jar deadlock`, {
        tools: { dumps: true },
      });
      expect(
        stackLines(readDumps(folder), folder)
          .map((line) => line.trim())
          .join('\n'),
      ).toContain(
        `cases.CasesKt.enter (Inlined.kt:${lineWith(INLINED, 'blocked')})\n` +
          `cases.CasesKt.enter (Cases.kt:${lineWith(CASES, 'call')})\n`,
      );
    },
  );
});
