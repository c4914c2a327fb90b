import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import type { Executor } from './executor.ts';
import {
  runLifeCycle,
  type CampaignStages,
  type CampaignStorage,
  type Examination,
  type SearchResult,
} from './life-cycle.ts';

type Stages = CampaignStages<Executor, Examination, unknown>;

const path = temporaryFolder('life-cycle');
const resultOf = (interrupted: boolean) =>
  ({ report: { interrupted }, corpus: { findings: [], parents: [] } }) as unknown as SearchResult;
const fail = (): Promise<never> => Promise.reject(new Error('broken'));

/** Returns what happens to the folder and the executor. An executor that is only `released` keeps its queue for `--resume`. */
async function eventsOf(stages: Partial<Stages>): Promise<string> {
  const events: string[] = [];
  const { signal } = new AbortController();
  const folder = {
    ensureCreated: () => path,
    saveReport: () => events.push('saved'),
    end: (_: unknown, state: string) => events.push(state),
  };
  const executor = {
    queue: { failureSignal: signal, withdraw: () => events.push('withdrawn') },
    close: async (isOver: boolean) => events.push(isOver ? 'closed' : 'released'),
  };
  await runLifeCycle({
    storage: { folder, journal: {} } as unknown as CampaignStorage,
    signal,
    listener: { onWait() {} },
    duration: undefined,
    openExecutor: () => executor as unknown as Executor,
    search: async () => resultOf(false),
    onReport() {},
    examine: async (report) => ({ report }),
    publish: () => events.push('published'),
    ...stages,
  }).catch((error: Error) => events.push('isResumable' in error ? 'resumable' : 'final'));
  return events.join(' ');
}

test.each<[name: string, stages: Partial<Stages>, events: string]>([
  ['that finishes', {}, 'closed saved published finished'],
  ['that examines on its workers', { examinesOnExecutor: true }, 'saved published closed finished'],
  [
    'whose examination changes the report',
    { examine: async () => resultOf(false) },
    'closed saved saved published finished',
  ],
  ['that is interrupted', { search: async () => resultOf(true) }, 'released saved published interrupted'],
  ['whose search fails', { search: fail }, 'released failed resumable'],
  [
    'whose search fails after an interrupt',
    { search: fail, signal: AbortSignal.abort() },
    'released interrupted resumable',
  ],
  ['that has no executor', { openExecutor: fail }, 'failed final'],
])('the steps of a campaign %s', async (_, stages, events) => {
  expect(await eventsOf(stages)).toBe(events);
});

test.each([
  [1000, false, false],
  [2000, false, true],
  [2000, true, false],
])(
  'after %i of 2000 ms (required cases: %s), waiting cases are withdrawn: %s',
  async (ms, isRequired, isWithdrawn) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const events = await eventsOf({
      duration: 2000,
      search({ watch }) {
        const watched = watch(Promise.resolve(resultOf(false)), {
          showProgress() {},
          hasRequiredCases: () => isRequired,
        });
        vi.advanceTimersByTime(ms);
        return watched;
      },
    });
    expect(events.includes('withdrawn')).toBe(isWithdrawn);
  },
);

test('work after the search is shown every second, and says when the time is up', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const shown: (string | undefined)[] = [];
  await eventsOf({
    duration: 2000,
    listener: { onWait: (activity) => shown.push(activity) },
    search: ({ watch }) =>
      watch(Promise.resolve(resultOf(false)), { showProgress() {}, hasRequiredCases: () => false }),
    examine(report, { wait }) {
      const examining = wait('shrinking seed 7', Promise.resolve({ report }));
      vi.advanceTimersByTime(2000);
      return examining;
    },
  });
  expect(shown).toEqual(['shrinking seed 7 (1 s)', '--for is over · shrinking seed 7 (2 s)', undefined]);
});
