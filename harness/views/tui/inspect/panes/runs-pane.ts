/** The inspector pane that lists runs, newest first. Verdicts are loaded in the background. */
import { setImmediate as turn } from 'node:timers/promises';
import { formatPath } from '../../../../../platform/text/paths.ts';
import { makeCommandsRunnable } from '../../../../../platform/text/own-name.ts';
import { formatWithCommas, plural } from '../../../../../platform/text/text.ts';
import type { KeyHint } from '../../key-bar.ts';
import type { KeyName } from '../../keys.ts';
import { cell, numberCell, span, wrapText, type Line } from '../../spans.ts';
import { Cursor } from '../cursor.ts';
import type { Pane, Size, PaneHost } from './pane.ts';
import { readRunState, type RunLocation, type RunState } from '../runs.ts';
import { expectationSpan, verdictSpan } from '../words.ts';
import { isSeedFolder } from '../../../../store/seed-folders.ts';

const YIELD_INTERVAL_MS = 8;

export interface RunsActions {
  openRun(path: string): void;
  /** Opens the comparison of two runs. */
  compare(one: string, other: string): void;
}

export class RunsPane implements Pane {
  readonly #root: string;
  readonly #runLocations: readonly RunLocation[];
  readonly #states: (RunState | undefined)[] = [];
  readonly #actions: RunsActions;
  readonly #host: PaneHost;
  readonly #cursor = new Cursor();
  /** The run marked for comparison. */
  #markedRun: RunLocation | undefined;
  #isClosed = false;

  /** `places` are the runs under `root`. The latest run is selected initially. */
  constructor(root: string, places: readonly RunLocation[], host: PaneHost, actions: RunsActions) {
    this.#root = root;
    this.#runLocations = places;
    this.#host = host;
    this.#actions = actions;
    this.#cursor.moveTo(
      Math.max(
        0,
        places.findIndex(({ isLatest }) => isLatest),
      ),
      places.length,
    );
    void this.#read();
  }

  frame({ columns, rows }: Size): readonly Line[] {
    const length = this.#runLocations.length;
    const name = formatPath(this.#root);
    const title: Line = [
      span(` ${plural(length, 'run')} in `),
      span(name, 'bold'),
      span(this.#runLocations.some(({ isLatest }) => isLatest) ? '   * is the latest' : '', 'dim'),
    ];
    if (length === 0) {
      const hint = makeCommandsRunnable(
        'No runs yet. faultline run PLAN starts one; faultline inspect FILE opens a history.',
      );
      return [title, [], ...wrapText(hint, columns)];
    }
    const height = Math.max(1, rows - 2);
    const top = this.#cursor.firstVisibleIndex(length, height);
    const widths = widthsFor(columns);
    const head = [
      cell('   when', widths.startTime + 3, 'dim'),
      cell('verdict', VERDICT_WIDTH + EXPECTATION_WIDTH, 'dim'),
      cell('plan', widths.plan, 'dim'),
      numberCell('seed', SEED_WIDTH, 'dim'),
      ...(widths.isWide
        ? [cell('  host', HOST_WIDTH, 'dim'), numberCell('operations', OPS_WIDTH, 'dim')]
        : []),
    ];
    return [
      title,
      head,
      ...this.#runLocations
        .slice(top, top + height)
        .map((place, at) => this.#runLine(place, top + at, widths)),
    ];
  }

  key(name: KeyName): boolean {
    if (this.#cursor.key(name, this.#runLocations.length)) return true;
    const place = this.#runLocations[this.#cursor.position];
    if (place === undefined) return false;
    switch (name) {
      case 'return':
        this.#actions.openRun(place.path);
        return true;
      case 'd':
        this.#markForComparison(place);
        return true;
      default:
        return false;
    }
  }

  hints(): readonly KeyHint[] {
    if (this.#runLocations.length === 0) return [];
    return [
      { key: 'Enter', description: 'open' },
      { key: '↑↓', description: 'choose' },
      {
        key: 'd',
        description: this.#markedRun === undefined ? 'mark to compare' : 'compare with marked run',
      },
    ];
  }

  close(): void {
    this.#isClosed = true;
  }

  #markForComparison(runLocation: RunLocation): void {
    const marked = this.#markedRun;
    if (marked === undefined) {
      this.#markedRun = runLocation;
      this.#host.showMessage('marked; press d on another run to compare');
      return;
    }
    this.#markedRun = undefined;
    if (marked !== runLocation) this.#actions.compare(marked.path, runLocation.path);
  }

  #runLine(runLocation: RunLocation, at: number, widths: ColumnWidths): Line {
    const isChosen = at === this.#cursor.position;
    const state = (this.#states[at] ??= readRunState(runLocation));
    const begin = [
      span(isChosen ? '▶' : ' ', 'bold'),
      span(runLocation === this.#markedRun ? 'd' : ' ', 'fault'),
      span(runLocation.isLatest ? '*' : ' ', 'bold'),
    ];
    if ('problem' in state) {
      return [
        ...begin,
        cell(formatLocalTime(runLocation.startedAt, widths.startTime), widths.startTime, 'dim'),
        cell('?', VERDICT_WIDTH, 'unsure'),
        cell(state.problem, EXPECTATION_WIDTH, 'unsure'),
        span(runLocation.name, isChosen ? 'bold' : 'plain'),
      ];
    }
    const { plan, seed, host, started, verdict, pattern, ops, met, interrupted } = state.headline;
    const expectation = expectationSpan(state.headline);
    const isSeed = isSeedFolder(runLocation.path);
    const planStyle = isChosen ? 'bold' : 'plain';
    return [
      ...begin,
      cell(formatLocalTime(new Date(started), widths.startTime), widths.startTime, 'dim'),
      cell(verdictSpan(verdict).text, VERDICT_WIDTH, verdictSpan(verdict).style),
      // A seed of a test command has no expected verdict, so its long title also takes that column.
      ...(isSeed
        ? [cell(plan, EXPECTATION_WIDTH + widths.plan, planStyle)]
        : [
            // A narrow screen has no column for the violation's name, so the name replaces "expected valid".
            cell(
              (!widths.isWide && !met && pattern) || expectation.text,
              EXPECTATION_WIDTH,
              expectation.style,
            ),
            cell(plan, widths.plan, planStyle),
          ]),
      numberCell(String(seed), SEED_WIDTH),
      ...(widths.isWide
        ? [cell(`  ${host}`, HOST_WIDTH), numberCell(isSeed ? '' : formatWithCommas(ops), OPS_WIDTH)]
        : []),
      ...(pattern === null || !widths.isWide ? [] : [span(`  ${pattern}`)]),
      ...(interrupted && widths.isWide ? [span('  interrupted', 'unsure')] : []),
    ];
  }

  /** Loads all verdicts, yielding to keyboard input. Visible rows are loaded on demand when drawn. */
  async #read(): Promise<void> {
    let until = performance.now() + YIELD_INTERVAL_MS;
    for (const [at, place] of this.#runLocations.entries()) {
      if (this.#isClosed) return;
      this.#states[at] ??= readRunState(place);
      if (performance.now() < until) continue;
      await turn();
      until = performance.now() + YIELD_INTERVAL_MS;
    }
  }
}

interface ColumnWidths {
  readonly startTime: number;
  readonly plan: number;
  /** Whether there is room for the failure pattern after the columns. */
  readonly isWide: boolean;
}

const VERDICT_WIDTH = 10;
const EXPECTATION_WIDTH = 17;
const SEED_WIDTH = 7;
const HOST_WIDTH = 9;
const OPS_WIDTH = 11;

/** Computes the column widths. Narrow terminals omit the year, the host and the number of operations. */
function widthsFor(columns: number): ColumnWidths {
  const isWide = columns >= 115;
  const startTimeWidth = isWide ? 17 : 12;
  const rest = columns - 3 - startTimeWidth - VERDICT_WIDTH - EXPECTATION_WIDTH - SEED_WIDTH;
  return {
    startTime: startTimeWidth,
    plan: Math.max(12, Math.min(32, rest - (isWide ? HOST_WIDTH + OPS_WIDTH + 18 : 0))),
    isWide,
  };
}

/** Formats a date in the local time zone. */
function formatLocalTime(date: Date, width: number): string {
  if (Number.isNaN(date.getTime())) return '';
  const padTwoDigits = (n: number): string => String(n).padStart(2, '0');
  const text = `${date.getFullYear()}-${padTwoDigits(date.getMonth() + 1)}-${padTwoDigits(date.getDate())} ${padTwoDigits(date.getHours())}:${padTwoDigits(date.getMinutes())}`;
  return width < text.length ? text.slice(5) : text;
}
