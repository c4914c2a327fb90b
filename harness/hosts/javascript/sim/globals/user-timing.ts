/** Gives each node its own marks and measures of `performance`, on its own clock. */
import type { RunningNode } from '../guard.ts';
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
