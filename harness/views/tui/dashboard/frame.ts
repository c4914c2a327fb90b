/** Lays out the dashboard for terminals of 80×24 and larger. A pure function from state to lines. */
import { keyBar, type KeyHint } from '../key-bar.ts';
import { firstVisibleIndex, type Scroll } from '../scroll.ts';
import { sideBySide, line, span, type Line, widthOf } from '../spans.ts';
import { chartLines } from './charts.ts';
import { checkLines, checksLine } from './checks-panel.ts';
import type { ManualFaultKind } from '../../../plan/faults/manual.ts';
import { headerLines, type RunPosition } from './header.ts';
import { helpLines } from './help.ts';
import { linkMatrix } from './link-matrix.ts';
import { logLine } from './log-panel.ts';
import { menuLines, menuTitle } from './menu-panel.ts';
import { nodeTable } from './nodes-panel.ts';
import { activeManualFault, type DashboardState } from './state.ts';
import { timelineLine } from './timeline-panel.ts';
import { isRunActive, availableTabs, type Tab, type UiState } from './ui.ts';
import { violationLines } from './violation-panel.ts';

export interface FrameInput extends RunPosition {
  readonly state: DashboardState;
  readonly ui: UiState;
  readonly menu: readonly ManualFaultKind[];
  /** The selected node's log, and the start of the run as a Unix time in ms. */
  readonly log: readonly string[];
  readonly epoch: number;
  /** The ms until the run stops automatically after a violation. */
  readonly autoStopMs: number | undefined;
}

export interface Frame {
  readonly lines: readonly Line[];
  /** The total and visible line counts of the scrollable panel. */
  readonly length: number;
  readonly height: number;
}

/** The minimum useful height of a panel. */
const MIN_PANEL_HEIGHT = 3;
const PANEL_GAP_COLUMNS = 2;

export function renderFrame(frameInput: FrameInput, columns: number, rows: number): Frame {
  const { state, ui } = frameInput;
  const room = Math.max(0, rows - 1);
  const bar = keyBar(currentKeyHints(frameInput), columns);
  const head = headerLines(state, frameInput, columns);
  if (ui.overlay.kind === 'help') {
    const height = Math.max(0, room - head.length);
    const { shown, length } = visibleLines(toLazyLines(helpLines()), ui.overlay.scroll, height);
    return { lines: [...padToHeight([...head, ...shown], room), bar], length, height };
  }
  const nodes = nodesSection(
    state,
    columns,
    Math.max(MIN_PANEL_HEIGHT + 1, room - head.length - 5 - 1 - MIN_PANEL_HEIGHT),
  );
  // The lines left after the minimum layout: three charts, a fault row, the legend, the checks and the tab bar.
  const spare = room - head.length - nodes.length - 3 - 1 - 1 - 1 - 1 - MIN_PANEL_HEIGHT;
  // The charts take about half of the spare lines, or less if the explanation of a violation needs the room.
  const chartHeight = 1 + Math.floor(Math.max(0, spare) / (state.violation ? 12 : 6));
  const lanes = Math.max(1, Math.min(8, spare - 1));
  const charts = spare < -1 ? [] : chartLines(state, columns, chartHeight, lanes);
  const top = [...head, ...nodes, ...charts, checksLine(state)].slice(
    0,
    Math.max(0, room - MIN_PANEL_HEIGHT),
  );
  const height = Math.max(0, room - top.length - 1);
  const bottom = bottomSection(frameInput, columns, height);
  return { lines: [...padToHeight([...top, ...bottom.lines], room), bar], length: bottom.length, height };
}

function nodesSection(picture: DashboardState, columns: number, height: number): readonly Line[] {
  const nodes = nodeTable(picture);
  const width = Math.min(columns, widthOf(nodes[0]!));
  const matrix = linkMatrix(picture, columns - width - PANEL_GAP_COLUMNS);
  const cut = picture.links.filter((link) => link.cut !== undefined).length;
  const cutLines = cut > 0 ? [line(`${cut} links cut`, 'bad')] : [];
  const lines = sideBySide([
    { lines: nodes, width },
    { lines: [], width: PANEL_GAP_COLUMNS },
    { lines: matrix ?? cutLines, width: Math.max(0, columns - width - PANEL_GAP_COLUMNS) },
  ]);
  if (lines.length <= height) return lines;
  const left = lines.length - height + 1;
  return [...lines.slice(0, height - 1), line(`  … ${left} more lines: a taller terminal shows them`, 'dim')];
}

/** A list whose lines are rendered on demand. */
interface LazyLines {
  readonly length: number;
  readonly at: (index: number) => Line;
}

function toLazyLines(lines: readonly Line[]): LazyLines {
  return { length: lines.length, at: (index) => lines[index]! };
}

function bottomSection(frameInput: FrameInput, columns: number, height: number): Frame {
  const { state, ui, menu } = frameInput;
  const { overlay } = ui;
  if (overlay.kind === 'menu') {
    const lines = menuLines(overlay, menu);
    const top = Math.max(0, Math.min(overlay.cursor - height + 1, lines.length - height));
    const title: Line = [span(`─ ${menuTitle(overlay, menu)} `, 'title')];
    return { lines: [title, ...lines.slice(top, top + height)], length: lines.length, height };
  }
  const isWide = columns >= 120;
  const tab = isWide && ui.tab === 'faults' ? undefined : ui.tab;
  if (!isWide) {
    const { shown, length } = visibleLines(
      renderPanel(ui.tab, frameInput, columns),
      ui.scrolls[ui.tab],
      height,
    );
    return { lines: [tabBar(frameInput), ...shown], length, height };
  }
  // Wide layout: the timeline on the left and a second panel on the right. Keys scroll the selected one.
  const left = Math.floor(columns / 2);
  const other: Tab = tab ?? (state.violation ? 'violation' : 'log');
  const faults = visibleLines(
    renderPanel('faults', frameInput, left - PANEL_GAP_COLUMNS),
    ui.scrolls.faults,
    height,
  );
  const sidePanel = visibleLines(renderPanel(other, frameInput, columns - left), ui.scrolls[other], height);
  const lines = sideBySide([
    { lines: faults.shown, width: left },
    { lines: sidePanel.shown, width: columns - left },
  ]);
  return {
    lines: [tabBar(frameInput), ...lines],
    length: tab === undefined ? faults.length : sidePanel.length,
    height,
  };
}

function renderPanel(tab: Tab, { state, ui, log, epoch, autoStopMs }: FrameInput, width: number): LazyLines {
  switch (tab) {
    case 'faults':
      return { length: state.timeline.length, at: (index) => timelineLine(state.timeline[index]!) };
    case 'log':
      return log.length === 0
        ? toLazyLines([line('  nothing logged yet', 'dim')])
        : { length: log.length, at: (index) => logLine(log[index]!, epoch) };
    case 'checks':
      return toLazyLines(checkLines(state));
    case 'violation':
      return toLazyLines(violationLines(state, ui.decision, autoStopMs, width));
  }
}

function visibleLines(
  { length, at }: LazyLines,
  scroll: Scroll,
  height: number,
): { readonly shown: readonly Line[]; readonly length: number } {
  const top = firstVisibleIndex(scroll, length, height);
  const count = Math.max(0, Math.min(height, length - top));
  return { shown: Array.from({ length: count }, (_, row) => at(top + row)), length };
}

/** Renders the tab bar: `─ [1: faults]  2: log n1  3: checks`. Brackets mark the selected tab even without color. */
function tabBar({ state, ui }: FrameInput): Line {
  const tabs = availableTabs(state).map((tab, at) => {
    const label = tab === 'log' ? `log ${state.nodes[ui.node]?.node ?? ''}` : tab;
    const name = `${at + 1}: ${label}`;
    return tab === ui.tab ? span(`[${name}] `, 'title') : span(` ${name}  `, 'dim');
  });
  return [span('─ ', 'dim'), ...tabs];
}

function currentKeyHints({ state, ui }: FrameInput): readonly KeyHint[] {
  if (ui.hint !== undefined) return [{ key: '!', description: ui.hint }];
  switch (ui.overlay.kind) {
    case 'help':
      return [
        { key: '↑↓', description: 'scroll' },
        { key: 'any other key', description: 'back' },
      ];
    case 'menu':
      return [
        { key: '↑↓', description: 'choose' },
        { key: 'enter', description: ui.overlay.of === undefined ? 'next' : 'start the fault' },
        { key: 'esc', description: 'back' },
      ];
    case 'confirm-end':
      return [
        { key: 'y', description: 'end the run now: heal, read, check' },
        { key: 'any other key', description: 'continue' },
      ];
    case 'none':
  }
  const decides = state.violation !== undefined && ui.decision === 'asked' && isRunActive(state);
  return [
    ...(decides
      ? [
          { key: 's', description: 'stop' },
          { key: 'c', description: 'continue' },
          { key: 'i', description: 'inspect' },
        ]
      : []),
    { key: '1-4', description: 'panels' },
    { key: '↑↓', description: 'scroll' },
    ...(state.phase === 'running'
      ? [
          { key: 'p', description: state.isPaused ? 'resume' : 'pause' },
          activeManualFault(state) ? { key: 'h', description: 'heal' } : { key: 'f', description: 'fault' },
          { key: 'e', description: 'end' },
        ]
      : []),
    { key: '?', description: 'help' },
    { key: '^C', description: 'abort' },
  ];
}

function padToHeight(lines: readonly Line[], height: number): readonly Line[] {
  const blank: Line = [];
  return Array.from({ length: height }, (_, row) => lines[row] ?? blank);
}
