/** Late events, on a program with an event loop. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { lockstepAvailability } from '../../../harness/hosts/programs/lockstep/support.ts';
import { enableTracerReuse, holdText, readHolds, type HoldOptions } from '../../index.ts';
import { trace } from '../testing/trace.ts';
import { buildFixtures } from './testing/compile.ts';

async function runnerOf(name: string) {
  const cwd = await buildFixtures();
  onTestFinished(enableTracerReuse());
  return async (seed: number, holds: HoldOptions) => {
    const { folder, output, hash } = await trace([process.execPath, 'events.mjs', name], {
      cwd,
      seed,
      holds,
    });
    return { output, hash, held: readHolds(folder)!.held };
  };
}

describe.runIf((await lockstepAvailability()).available)('late events', { tags: ['deep'] }, () => {
  test.each([
    ['file', /^`(openat|write) state` was [\d.]+ ms late$/],
    ['send', /^the data sent on TCP descriptor \d+ was [\d.]+ ms late$/],
    ['split', /^the second part of the data sent on TCP descriptor \d+ was [\d.]+ ms late$/],
  ])(
    'an event of the kind %s exposes a race and is named, and its list repeats the run',
    async (name, text) => {
      const run = await runnerOf(name);
      for (let seed = 1; ; seed++) {
        expect(seed, 'a seed fails').toBeLessThan(200);
        const { output, hash, held } = await run(seed, {});
        if (output === '') continue;
        expect(holdText(held.at(-1)!)).toMatch(text);
        expect((await run(seed, { list: held.map(({ hold }) => hold) })).hash).toBe(hash);
        expect((await run(seed, { list: [] })).output).toBe('');
        return;
      }
    },
  );

  test('late data arrives whole, in order, before the close and within a timeout', async () => {
    const run = await runnerOf('correct');
    for (let [seed, events] = [1, 0]; events < 5; seed++) {
      expect(seed, 'seeds have events').toBeLessThan(200);
      const { output, held } = await run(seed, {});
      expect(output).toBe('');
      events += held.length;
    }
  });
});
