/**
 * `differential.test.ts` compares the results of these calls with those of Linux.
 *
 * @module-tag deep
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../../harness/hosts/programs/lockstep/support.ts';
import { buildFixtures, isInstalled } from '../../client/holds/testing/compile.ts';
import { trace } from '../../client/testing/trace.ts';
import { TIMELINE_FILE } from '../../client/timeline-entry.ts';

const { available } = await lockstepAvailability();
const SOURCE = join(import.meta.dirname, '../fixtures/in-process.c');
const build = async () => join(await buildFixtures(`cc -w -pthread -o probe '${SOURCE}'`), 'probe');

describe.runIf(available && isInstalled('cc'))('in-process calls', () => {
  test('a frequent call gets a detour, and loses it when the program makes its code writable', async () => {
    const { output } = await trace([await build(), 'code']);
    expect(output).toBe('exchange: -900\nchanged: 1\nchanged when writable: 0\n');
  });

  test.for([{ seed: 1 }, { seed: 2 }, { seed: 3, holds: {} }, { seed: 4, holds: {} }])(
    'seed $seed has the same hash under the timeline, which sees every call',
    async (options) => {
      const argv = [await build(), 'order'];
      const { hash, output } = await trace(argv, options);
      expect(output).toContain('woken: 5, within the limit: 1, then: 0\n');
      expect(output).toMatch(/closed pipe: -640, signals: 20\n.*\ndone\n$/);
      const listed = await trace(argv, { ...options, tools: { timeline: { hasCalls: true } } });
      expect(listed).toMatchObject({ hash, output });
      expect(
        readFileSync(join(listed.folder, TIMELINE_FILE), 'utf8').match(/"write".*"EPIPE"/g),
      ).toHaveLength(20);
    },
  );
});
