/** The inspector pane that lists and filters ops. Only the visible rows are read. */
import { formatWithCommas } from '../../../../../platform/text/text.ts';
import type { KeyHint } from '../../key-bar.ts';
import type { KeyName } from '../../keys.ts';
import { span, type Line } from '../../spans.ts';
import { Cursor } from '../cursor.ts';
import { FILTER_FIELDS, parseTime, parseFilter, type Filter } from '../history/filter.ts';
import { Matcher, unknownFaultProblem } from '../history/matcher.ts';
import { OpTable, ownTextsOf } from '../op-lines.ts';
import { opPane } from './op-pane.ts';
import type { Pane, Size, PaneHost } from './pane.ts';
import type { PromptProblem } from '../prompt.ts';
import type { Run } from '../run.ts';
import { timeOf, type Row } from '../history/rows.ts';
import { Search } from '../history/search.ts';

type JumpTarget =
  | { readonly kind: 'time'; readonly ns: number }
  | { readonly kind: 'op'; readonly index: number };

export class OpsPane implements Pane {
  readonly #run: Run;
  readonly #host: PaneHost;
  readonly #cursor = new Cursor();
  #filter = '';
  #terms: Filter = [];
  #search: Search | undefined;
  /** A position to jump to once enough of the history has loaded. */
  #jumpTarget: JumpTarget | undefined;
  #violationIndex = -1;

  constructor(run: Run, host: PaneHost, filter = '') {
    this.#run = run;
    this.#host = host;
    if (filter !== '') this.filterBy(filter);
  }

  /** Applies a filter expression, which must be valid. */
  filterBy(text: string): void {
    const parsed = parseFilter(text);
    const currentRow = this.#rowAt(this.#cursor.position);
    this.#search?.stop();
    this.#search = undefined;
    this.#filter = text.trim();
    this.#terms = 'filter' in parsed ? parsed.filter : [];
    if (this.#terms.length === 0) {
      this.#cursor.moveTo(currentRow ?? 0, this.#length);
      return;
    }
    this.#cursor.moveTo(0, 0);
    this.#startSearch();
  }

  /** Called when more of the history has loaded. */
  onHistoryGrown(): void {
    if (this.#terms.length > 0 && this.#search === undefined) this.#startSearch();
    this.#goToJumpTarget();
  }

  goTo(goal: JumpTarget): void {
    this.#jumpTarget = goal;
    this.#goToJumpTarget();
  }

  frame({ columns, rows }: Size): readonly Line[] {
    const { history } = this.#run;
    const length = this.#length;
    const height = Math.max(1, rows - 2);
    const top = this.#cursor.firstVisibleIndex(length, height);
    const table = new OpTable(this.#run.windows, {
      violations: new Set(this.#run.violations),
      involvedOps: this.#run.involvedOps,
      ownTextOf: ownTextsOf(this.#run),
    });
    const indexWidth = Math.max(4, String(history.length).length);
    const lines = this.#visibleRows(top, height).map(([row, at], place) =>
      table.line(row, at, indexWidth, top + place === this.#cursor.position),
    );
    const status = this.#statusLine(length);
    return [status, table.header(indexWidth), ...(lines.length > 0 ? lines : this.#emptyStateLines(columns))];
  }

  key(name: KeyName): boolean {
    if (this.#cursor.key(name, this.#length)) {
      this.#jumpTarget = undefined;
      return true;
    }
    switch (name) {
      case '/':
        this.#askFilter();
        return true;
      case 'x':
        this.filterBy('');
        return true;
      case 'g':
        this.#promptForPosition();
        return true;
      case 'v':
        this.#nextViolation();
        return true;
      case 'return': {
        const at = this.#rowAt(this.#cursor.position);
        if (at !== undefined) this.#host.open(opPane(this.#run, at, () => this.#host.changed()));
        return true;
      }
      default:
        return false;
    }
  }

  hints(): readonly KeyHint[] {
    return [
      { key: '/', description: 'filter' },
      ...(this.#terms.length > 0 ? [{ key: 'x', description: 'no filter' }] : []),
      { key: 'g', description: 'go to' },
      ...(this.#run.violations.length > 0 ? [{ key: 'v', description: 'violation' }] : []),
      { key: 'Enter', description: 'details' },
    ];
  }

  close(): void {
    this.#search?.stop();
  }

  /** The number of rows, or of matches if a filter is active. */
  get #length(): number {
    return this.#terms.length > 0 ? (this.#search?.length ?? 0) : this.#run.history.length;
  }

  #rowAt(place: number): number | undefined {
    if (this.#terms.length > 0) return this.#search?.at(place);
    return place < this.#run.history.length ? place : undefined;
  }

  #visibleRows(top: number, height: number): readonly (readonly [Row, number])[] {
    const { history } = this.#run;
    if (this.#terms.length === 0)
      return history.rows(top, height).map((row, place) => [row, top + place] as const);
    return Array.from({ length: height }, (_, place) => this.#rowAt(top + place)).flatMap((at) =>
      at === undefined ? [] : history.rows(at, 1).map((row) => [row, at] as const),
    );
  }

  #startSearch(): void {
    const { history, windows } = this.#run;
    // Wait for the whole history, because fault filters need the complete list of faults.
    if (!history.isComplete) return;
    const search = new Search();
    this.#search = search;
    void search.run(history, new Matcher(this.#terms, windows), () => {
      if (this.#search !== search) return;
      this.#goToJumpTarget();
      this.#host.changed();
    });
  }

  #statusLine(length: number): Line {
    const { history } = this.#run;
    const percent = (share: number): string => `${Math.floor(share * 100)} %`;
    const place = length === 0 ? '0' : formatWithCommas(this.#cursor.position + 1);
    const reading = history.isComplete ? '' : ` · reading ${percent(history.progress)}`;
    if (this.#terms.length === 0) {
      const problemSpans = history.problem === undefined ? [] : [span(`  ${history.problem}`, 'bad')];
      return [span(` ${place} of ${formatWithCommas(length)} entries${reading}`), ...problemSpans];
    }
    const search = this.#search;
    const share = search === undefined || history.length === 0 ? 0 : search.scannedCount / history.length;
    const searching = search?.isComplete === true ? '' : ` · searching ${percent(share)}`;
    return [
      span(` ${place} of ${formatWithCommas(length)} that match `),
      span(this.#filter, 'bold'),
      span(`${reading === '' ? searching : reading}`),
    ];
  }

  #emptyStateLines(columns: number): readonly Line[] {
    const { history } = this.#run;
    if (!history.isComplete || (this.#terms.length > 0 && this.#search?.isComplete !== true)) return [];
    const text =
      this.#terms.length > 0
        ? 'No op matches. / changes the filter, x clears it.'
        : (history.problem ?? 'There is no op in this history.');
    return [[], [span(`   ${text}`.slice(0, columns * 2))]];
  }

  #askFilter(): void {
    this.#host.openPrompt({
      label: '/',
      text: this.#filter,
      help: `${FILTER_FIELDS.join('= ')}=  != not  a,b either  * any  Enter applies`,
      problemOf: (text) => this.#filterProblem(text),
      answer: (text) => this.filterBy(text),
    });
  }

  #filterProblem(text: string): PromptProblem | undefined {
    const parsed = parseFilter(text);
    if ('problem' in parsed) return parsed.problem;
    const { history, windows } = this.#run;
    return history.isComplete ? unknownFaultProblem(parsed.filter, text, windows) : undefined;
  }

  #promptForPosition(): void {
    this.#host.openPrompt({
      label: 'go to',
      text: '',
      help: 'a time such as 12.5s or 300ms, or an op such as #2630',
      problemOf: (text) => {
        const goal = parseJumpTarget(text);
        return goal !== undefined && 'problem' in goal
          ? { at: 0, length: text.length, problem: goal.problem }
          : undefined;
      },
      answer: (text) => {
        const goal = parseJumpTarget(text);
        if (goal !== undefined && 'kind' in goal) this.goTo(goal);
      },
    });
  }

  /** Jumps to the next failing op, wrapping around at the end. */
  #nextViolation(): void {
    const { violations } = this.#run;
    if (violations.length === 0) {
      this.#host.showMessage(
        this.#run.findings === undefined
          ? 'not checked yet: press J to check it, as faultline check does'
          : this.#run.findings.verdict === 'invalid'
            ? 'no check names a failing op: see the summary'
            : 'there is no violation in this run',
      );
      return;
    }
    this.#violationIndex = (this.#violationIndex + 1) % violations.length;
    const index = violations[this.#violationIndex]!;
    if (this.#terms.length > 0) this.filterBy('');
    this.goTo({ kind: 'op', index });
    this.#host.showMessage(
      `✗ op ${index}${violations.length > 1 ? `, ${this.#violationIndex + 1} of ${violations.length}` : ''}: ${this.#run.isBlocked(index) ? 'no valid order allows it' : 'a check names it, see the summary'}`,
      'bad',
    );
  }

  #goToJumpTarget(): void {
    const goal = this.#jumpTarget;
    if (goal === undefined) return;
    const { history } = this.#run;
    const row = goal.kind === 'op' ? history.rowOf(goal.index) : history.rowAt(goal.ns);
    const isKnown = row !== undefined && row < history.length;
    if (!isKnown && !history.isComplete) {
      this.#host.showMessage('loading up to that position …');
      return;
    }
    if (this.#terms.length > 0 && this.#search?.isComplete !== true) {
      const last = this.#search?.at(this.#search.length - 1);
      if (last === undefined || row === undefined || last < row) return;
    }
    this.#jumpTarget = undefined;
    if (!isKnown) {
      const end = timeOf(history.rows(history.length - 1, 1)[0]);
      this.#host.showMessage(
        goal.kind === 'op'
          ? `there is no op ${goal.index} in this history`
          : `the history ends earlier, at ${((end ?? 0) / 1e9).toFixed(3)} s`,
      );
      this.#cursor.moveTo(this.#length - 1, this.#length);
      return;
    }
    this.#cursor.moveTo(this.#terms.length > 0 ? this.#search!.matchIndexOf(row) : row, this.#length);
  }
}

/** Parses a "go to" target. Returns undefined for empty input. */
function parseJumpTarget(text: string): JumpTarget | { readonly problem: string } | undefined {
  const written = text.trim();
  if (written === '') return undefined;
  const index = /^#(\d{1,15})$/.exec(written)?.[1];
  if (index !== undefined) return { kind: 'op', index: Number(index) };
  const moment = parseTime(written);
  return 'problem' in moment
    ? { problem: 'expected a time such as 12.5s, or an op such as #2630' }
    : { kind: 'time', ns: moment.ns };
}
