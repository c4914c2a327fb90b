/** Test fixture for a nemesis run: an in-memory host, a virtual clock and the recorded entries. */
import type { NemesisEntry } from '../faults/index.ts';
import { expect } from 'vitest';
import type { Json } from '../../systems/contract.ts';
import type { Span, Target, Timing } from '../entry.ts';
import { runNemesis, runSchedule, type NemesisContext } from '../nemesis.ts';
import type { NemesisRecord } from '../lane.ts';
import type { RecordedFault } from '../recorded.ts';
import { MemoryHost } from './memory-host.ts';
import { VirtualClock } from './virtual-clock.ts';

export const fixedSpan = (ms: number): Span => ({ min: ms, max: ms });
export const clockTiming = (interval: number, length: number, after?: number): Timing => ({
  kind: 'clock',
  every: fixedSpan(interval),
  for: fixedSpan(length),
  after,
});
export const partitionEntry = (
  timing: Timing,
  overrides: Partial<Extract<NemesisEntry, { fault: 'partition' }>> = {},
): NemesisEntry => ({
  fault: 'partition',
  shape: 'one',
  direction: 'both',
  mode: 'stall',
  timing,
  ...overrides,
});
export const halvesPartition = (timing: Timing): NemesisEntry =>
  partitionEntry(timing, { shape: 'random-halves' });
export const pauseNodeEntry = (node: string, timing: Timing): NemesisEntry => ({
  fault: 'pause',
  target: { node },
  timing,
});
export const crashEntry = (node: string, timing: Timing): NemesisEntry => ({
  fault: 'crash',
  target: { node },
  timing,
});
export const shutdownEntry = (node: string, timing: Timing): NemesisEntry => ({
  fault: 'shutdown',
  target: { node },
  timing,
});

export const diskEntry = (
  node: string,
  faultKind: 'slow' | 'fail' | 'full',
  timing: Timing,
): NemesisEntry => ({
  fault: 'disk',
  target: { node },
  ...(faultKind === 'slow' ? { trouble: faultKind, delay: 50 } : { trouble: faultKind }),
  timing,
});
export const flipEntry = (target: Target, timing: Timing): NemesisEntry => ({
  fault: 'flip',
  target,
  timing,
});

export class NemesisFixture {
  readonly clock = new VirtualClock();
  readonly host: MemoryHost;
  readonly records: (NemesisRecord & { readonly at: number })[] = [];
  readonly abort = new AbortController();
  readonly time: number;

  constructor(time = 10_000, count = 5) {
    this.time = time;
    this.host = new MemoryHost(this.clock, count);
  }

  get context(): NemesisContext {
    return {
      host: this.host,
      clients: { count: 0, holdClients: () => expect.unreachable('a scene has no clients') },
      time: this.time,
      clock: this.clock,
      signal: this.abort.signal,
      record: (entry: NemesisRecord) => void this.records.push({ ...entry, at: this.clock.now() }),
    };
  }

  run(entries: readonly NemesisEntry[], seed = 1): Promise<readonly RecordedFault[]> {
    return this.clock.run(runNemesis({ ...this.context, entries, seed }));
  }

  replay(schedule: readonly RecordedFault[]): Promise<readonly RecordedFault[]> {
    return this.clock.run(runSchedule({ ...this.context, schedule }));
  }

  /** Returns one line per record: `1000 nemesis-0 ok pause.start {"about":"n1", …}`. */
  transcript(): string[] {
    return this.records.map(({ at, process, type, f, value, error }) =>
      [at, process, type, f, value === undefined ? '' : JSON.stringify(value), error ?? ''].join(' ').trim(),
    );
  }

  recordsOf(type: NemesisRecord['type'], f: string): (NemesisRecord & { readonly at: number })[] {
    return this.records.filter((record) => record.type === type && record.f === f);
  }

  /** Asserts that all faults are healed, the heal was recorded and no timer is pending. */
  expectHealed(): void {
    expect(this.host.activeFaults(), this.transcript().join('\n')).toEqual([]);
    expect(this.records.at(-1)).toMatchObject({
      process: 'nemesis',
      type: 'ok',
      f: 'heal',
      value: { settled: true },
    });
    expect(this.clock.sleepers).toBe(0);
  }
}

export const getProperty = (value: Json | undefined, name: string): Json | undefined =>
  (value as { readonly [name: string]: Json } | undefined)?.[name];
