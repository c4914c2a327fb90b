import { expect, test } from 'vitest';
import { CalmGate } from './calm-gate.ts';
import type { Timing } from './entry.ts';
import { runNemesis, runSchedule } from './nemesis.ts';
import { clockTiming, fixedSpan, NemesisFixture, pauseNodeEntry } from './testing/scene.ts';

/** Runs for 10 s, with a calm period from 2.5 s to `end`. Returns the faults as `FROM-UNTIL`, in tenths of a second, and why any were skipped. */
async function faultsAroundCalm(
  timing: Timing,
  { end = 5500, isSchedule = false, markTimes = [] as number[] } = {},
): Promise<string> {
  const entries = [pauseNodeEntry('n1', timing)];
  const schedule = isSchedule ? await new NemesisFixture().run(entries) : undefined;
  const fixture = new NemesisFixture();
  const { clock, host, abort } = fixture;
  const calm = new CalmGate();
  host.reached = async (_, signal) => {
    await clock.sleepUntil(markTimes.find((time) => time > clock.now()) ?? 20_000, signal);
    return signal.aborted ? undefined : 'n1';
  };
  const period = clock.sleepUntil(2500, abort.signal).then(async () => {
    await clock.sleepUntil(end, calm.beginPeriod());
    calm.endPeriod();
  });
  const context = { ...fixture.context, calm };
  const run = schedule ? runSchedule({ ...context, schedule }) : runNemesis({ ...context, entries, seed: 1 });
  const [faults] = await clock.run(Promise.all([run, period]));
  fixture.expectHealed();
  expect(calm.hasActiveFaults).toBe(false);
  const skipped = fixture.transcript().flatMap((line) => /"skipped":"(.*)"/.exec(line)?.[1] ?? []);
  const times = faults.map(({ at, until }) => `${Math.round(at / 100)}-${Math.round(until / 100)}`);
  return [...times, ...skipped].join(' ');
}

const PERIODIC = clockTiming(1000, 800, 2000);
const atMark = (every: number): Timing => ({
  kind: 'mark',
  mark: 'm',
  every: fixedSpan(every),
  for: fixedSpan(800),
});

test.each<[string, Timing, object, string]>([
  [
    'heals a periodic fault, and drops those that are due in it',
    PERIODIC,
    {},
    '20-25 60-68 70-78 80-88 90-98',
  ],
  ['that outlasts the run lets no fault start', PERIODIC, { end: 11_000 }, '20-25'],
  ['suspends a constant fault', { kind: 'always' }, {}, '0-25 55-100'],
  ["delays an entry's first fault", clockTiming(20_000, 800, 3000), {}, '55-63'],
  [
    'says why an entry had no fault',
    clockTiming(20_000, 800, 3000),
    { end: 11_000 },
    'a calm period took its time',
  ],
  ['ignores a recurring trigger', atMark(100), { markTimes: [2000, 4000, 7000] }, '20-25 70-78'],
  ['ends at the trigger of a single fault', atMark(20_000), { markTimes: [4000] }, '40-48'],
  [
    'does not change a schedule',
    clockTiming(2000, 800, 2000),
    { isSchedule: true },
    '20-28 40-48 60-68 80-88',
  ],
])('a calm period %s', async (_, timing, options, faults) => {
  expect(await faultsAroundCalm(timing, options)).toBe(faults);
});
