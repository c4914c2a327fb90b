/** Gives each node its own marks, measures and timings of `performance`, on its own clock. */
import perfHooks, { type RecordableHistogram } from 'node:perf_hooks';
import { currentNode, LOCKSTEP_ADVICE, refuse, type RunningNode } from '../guard.ts';
import { uptimeOf } from './clocks.ts';
import { perNode } from './realm.ts';
import { replace } from './replace.ts';

type Entry = ReturnType<typeof performance.getEntries>[number];

const timelineOf = perNode((): { entries: Entry[] } => ({ entries: [] }));

export function replaceUserTiming(): void {
  const clearRealMeasures = performance.clearMeasures.bind(performance);
  const Mark = Reflect.get(globalThis, 'PerformanceMark') as unknown as new (
    name: string,
    options: object,
  ) => Entry;

  replace(performance, 'mark', (node, [name, options]) =>
    record(node, new Mark(name, { ...options, startTime: options?.startTime ?? uptimeOf(node) })),
  );
  replace(performance, 'measure', (node, [name, from, to], original) => {
    const {
      start,
      end = to,
      duration,
      detail,
    } = typeof from === 'object' && from !== null ? from : ({ start: from } as typeof from);
    const times = { start: timeOf(node, start), end: timeOf(node, end) };
    if (duration === undefined)
      Object.assign(times, { start: times.start ?? 0, end: times.end ?? uptimeOf(node) });

    const entry = original([name, { ...times, duration, detail }]) as Entry;
    clearRealMeasures(name);
    return record(node, entry);
  });

  replace(performance, 'getEntries', (node) => find(node));
  replace(performance, 'getEntriesByName', (node, [name, type]) => find(node, type, name));
  replace(performance, 'getEntriesByType', (node, [type]) => find(node, type));
  replace(performance, 'clearMarks', (node, [name]) => clear(node, 'mark', name));
  replace(performance, 'clearMeasures', (node, [name]) => clear(node, 'measure', name));
  // `fetch` reports each request to a buffer of the thread, which starts a real timer when it is full.
  replace(performance, 'markResourceTiming', () => undefined);

  replaceHistogramClocks();
  replaceNodeTiming();
}

/** A histogram takes no value below 1 ns. */
const nanosecondsSince = (start: number): number => Math.max(1, Math.ceil((performance.now() - start) * 1e6));

function replaceHistogramClocks(): void {
  for (const owner of [perfHooks, performance])
    replace(owner, 'timerify', (_, [timed, options], original) => {
      const { name, length } = original() as () => unknown;
      function timerified(this: unknown, ...args: unknown[]): unknown {
        const start = performance.now();
        const end = (): void => options?.histogram?.record(nanosecondsSince(start));
        const result = new.target ? Reflect.construct(timed, args) : timed.apply(this, args);
        if (!new.target && typeof result?.finally === 'function') return result.finally(end);
        end();
        return result;
      }
      return Object.defineProperties(timerified, { name: { value: name }, length: { value: length } });
    });

  replace(perfHooks, 'createSlidingWindowHistogram', (_, [options], original) =>
    options?.chunkDuration === undefined
      ? original()
      : refuse('createSlidingWindowHistogram() with `chunkDuration`', LOCKSTEP_ADVICE),
  );

  const latest = new WeakMap<RecordableHistogram, number>();
  const prototype = Object.getPrototypeOf(perfHooks.createHistogram()) as object;
  replace(prototype, 'recordDelta', (_, __, ___, histogram: RecordableHistogram) => {
    if (latest.has(histogram)) histogram.record(nanosecondsSince(latest.get(histogram)!));
    latest.set(histogram, performance.now());
  });
}

/** A node starts at once, and its event loop is idle ever after. */
function replaceNodeTiming(): void {
  const real = performance.nodeTiming;
  const timingOf = (node: RunningNode): object => {
    const started = {
      startTime: 0,
      nodeStart: 0,
      v8Start: 0,
      bootstrapComplete: 0,
      environment: 0,
      loopStart: 0,
    };
    const uptime = uptimeOf(node);
    const timing = {
      name: 'node',
      entryType: 'node',
      ...started,
      duration: uptime,
      loopExit: -1,
      idleTime: uptime,
    };
    return { ...timing, uvMetricsInfo: { loopCount: 0, events: 0, eventsWaiting: 0 }, toJSON: () => timing };
  };
  Object.defineProperty(performance, 'nodeTiming', {
    configurable: true,
    get() {
      const node = currentNode();
      return node === undefined ? real : timingOf(node);
    },
  });
  replace(performance, 'toJSON', () => ({
    nodeTiming: performance.nodeTiming,
    timeOrigin: performance.timeOrigin,
    eventLoopUtilization: performance.eventLoopUtilization(),
  }));
}

function record(node: RunningNode, entry: Entry): Entry {
  timelineOf(node).entries.push(entry);
  return entry;
}

const matches = (entry: Entry, type: string = entry.entryType, name: string = entry.name): boolean =>
  entry.entryType === type && entry.name === name;

function find(node: RunningNode, type?: string, name?: string): Entry[] {
  return timelineOf(node)
    .entries.filter((entry) => matches(entry, type, name))
    .sort((a, b) => a.startTime - b.startTime);
}

function clear(node: RunningNode, type: string, name: string | undefined): void {
  const timeline = timelineOf(node);
  timeline.entries = timeline.entries.filter((entry) => !matches(entry, type, name));
}

function timeOf(node: RunningNode, mark: string | number | undefined): number | undefined {
  if (typeof mark !== 'string') return mark;
  const found = timelineOf(node).entries.findLast((entry) => matches(entry, 'mark', mark));
  if (found === undefined)
    throw new DOMException(`The "${mark}" performance mark has not been set`, 'SyntaxError');
  return found.startTime;
}
