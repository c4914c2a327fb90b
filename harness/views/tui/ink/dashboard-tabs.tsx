/** The lower part of the dashboard: the timeline, a node's log, the checks, the violation, or the menu of faults. */
import { Box } from 'ink';
import { useLayoutEffect, type ReactNode } from 'react';
import { checkLines } from '../dashboard/checks-panel.ts';
import type { FrameInput } from '../dashboard/dashboard.ts';
import { logLine } from '../dashboard/log-panel.ts';
import { menuLines, menuTitle } from '../dashboard/menu-panel.ts';
import { timelineLine } from '../dashboard/timeline-panel.ts';
import { availableTabs, type Tab } from '../dashboard/ui.ts';
import { violationLines } from '../dashboard/violation-panel.ts';
import { firstVisibleIndex, type Scroll } from '../scroll.ts';
import { line, span, type Line } from '../spans.ts';
import { Lines, Panel } from './components.tsx';
import { hasFinding, isList } from '../dashboard/state.ts';
import { raceLines, scenarioLines } from '../race-lines.ts';

/** From this width on, the timeline stays beside the other tabs. */
const WIDE_COLUMNS = 119;
/** The table of a race needs 80 columns. */
const WIDE_LIST_COLUMNS = 161;

interface Area {
  readonly width: number;
  readonly height: number;
}

/** A list whose lines are rendered on demand. */
interface LazyLines {
  readonly length: number;
  slice(start: number, end: number): readonly Line[];
}

export function Tabs({ input, width, height }: Area & { readonly input: FrameInput }): ReactNode {
  const { state, ui, menu } = input;
  if (ui.overlay.kind === 'menu') {
    const lines = menuLines(ui.overlay, menu).slice(Math.max(0, ui.overlay.cursor - height + 1));
    const more = lines.length > height ? ` (↓ ${lines.length - height} more)` : '';
    return (
      <Panel title={line(menuTitle(ui.overlay, menu) + more, 'title')} width={width}>
        <Lines lines={lines} width={width} height={height} />
      </Panel>
    );
  }
  const tabs = availableTabs(state);
  if (width < (isList(state) ? WIDE_LIST_COLUMNS : WIDE_COLUMNS))
    return <TabPanel input={input} tabs={tabs} shown={ui.tab} width={width} height={height} />;
  const left = width >> 1;
  const other = ui.tab !== 'timeline' ? ui.tab : hasFinding(state) ? 'violation' : 'log';
  return (
    <Box gap={1} flexShrink={0}>
      <TabPanel input={input} tabs={['timeline']} shown="timeline" width={left} height={height} />
      <TabPanel input={input} tabs={tabs.slice(1)} shown={other} width={width - left - 1} height={height} />
    </Box>
  );
}

function TabPanel({
  input,
  tabs,
  shown,
  ...area
}: Area & { readonly input: FrameInput; readonly tabs: readonly Tab[]; readonly shown: Tab }): ReactNode {
  const { state, ui, onScrollable } = input;
  // Brackets mark the selected tab even without colours.
  const title = tabs.map((tab) => {
    const name = `${availableTabs(state).indexOf(tab) + 1}: ${tab === 'log' ? `log ${state.nodes[ui.node]?.node ?? ''}` : tab === 'scenarios' ? 'trials' : tab}`;
    return tab === ui.tab ? span(`[${name}] `, 'title') : span(` ${name}  `, tab === shown ? 'bold' : 'dim');
  });
  return (
    <Panel title={title} width={area.width}>
      <Scrolled
        items={contentOf(shown, input, area.width)}
        scroll={ui.scrolls[shown]}
        onScrollable={shown === ui.tab ? onScrollable : undefined}
        {...area}
      />
    </Panel>
  );
}

interface ScrolledProps extends Area {
  readonly items: LazyLines;
  readonly scroll: Scroll;
  /** Set for the list that the keys scroll. */
  readonly onScrollable: FrameInput['onScrollable'] | undefined;
}

export function Scrolled({ items, scroll, onScrollable, width, height }: ScrolledProps): ReactNode {
  const { length } = items;
  useLayoutEffect(() => onScrollable?.({ length, height }));
  const top = firstVisibleIndex(scroll, length, height);
  return <Lines lines={items.slice(top, top + height)} width={width} height={height} />;
}

function contentOf(
  tab: Tab,
  { state, ui, readLog, epoch, autoStopMs }: FrameInput,
  width: number,
): LazyLines {
  switch (tab) {
    case 'timeline':
      return lazily(state.timeline, timelineLine);
    case 'log': {
      const log = readLog();
      return log.length === 0
        ? [line('  nothing logged yet', 'dim')]
        : lazily(log, (text) => logLine(text, epoch));
    }
    case 'checks':
      return checkLines(state);
    case 'scenarios':
      return scenarioLines(state.scenarios, width);
    case 'violation':
      return [
        ...violationLines(state, ui.decision, autoStopMs, width),
        ...state.races.flatMap((proof) => [...raceLines(proof, width), []]),
      ];
  }
}

function lazily<Item>(items: readonly Item[], lineOf: (item: Item) => Line): LazyLines {
  return { length: items.length, slice: (start, end) => items.slice(start, end).map(lineOf) };
}
