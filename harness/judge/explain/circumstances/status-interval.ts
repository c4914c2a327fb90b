/**
 * Describes what happened on a node between the statuses that broke an invariant: the fields that changed, and the lines
 * that the node printed. The host records with each status how many lines the node had printed.
 */
import { dirname, join } from 'node:path';
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { CitedObservation } from '../../../../checkers/invariants/status/observation.ts';
import { brokenInvariantOf } from '../../../../checkers/proofs.ts';
import { formatLogLine } from '../../../../checkers/run/crashes/log-lines.ts';
import { getOwnProperty, isObject, unwrapTag } from '../../../../history/json.ts';
import { jsonText } from '../../../../history/numbers.ts';
import type { Json, Op } from '../../../../history/op.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { logFilesIn, logLines } from '../../../store/read-node-logs.ts';
import type { BrokenInterval, FieldChange } from '../../../store/why.ts';
import { plural } from '../../../../history/wording.ts';
import type { Fact } from '../../story/facts.ts';
import { LOG_NOTICE } from '../../story/new-lines.ts';

const MAX_LINES = 8;
const MAX_CHANGES = 10;
const MAX_VALUE_LENGTH = 60;
/** The members of a recorded status that the node did not report. */
const HOST_FIELDS = ['state', 'incarnation', 'isPrinted', 'lines', 'leader'];

interface IntervalContents extends Pick<BrokenInterval, 'node' | 'changes' | 'lines' | 'lineCount'> {
  readonly before: Op;
  readonly after: Op;
}

/** Takes all ops of the history in order. */
export class StatusInterval {
  readonly #last: CitedObservation;
  readonly #first: CitedObservation | undefined;
  #before: Op | undefined;
  #after: Op | undefined;

  private constructor(observations: readonly CitedObservation[]) {
    this.#last = observations.at(-1)!;
    this.#first = observations.slice(0, -1).find(({ node }) => node === this.#last.node);
  }

  /** Returns undefined unless the check found a violation that cites a program's statuses. Without `name`, takes the first. */
  static forCheck(
    check: Parameters<typeof violationDetailsOf>[0][number],
    name?: string,
  ): StatusInterval | undefined {
    const { observations = [] } =
      brokenInvariantOf({ details: violationDetailsOf([check], 'invariants') }, name) ?? {};
    if (observations.length === 0) return undefined;
    return new StatusInterval(observations.toSorted((a, b) => a.index - b.index));
  }

  /** If the violation cites only one status of its last node, the interval begins at that node's previous status. */
  push(op: Op): void {
    const { node, index, isPrinted } = this.#last;
    if (op.f !== 'node.status' || op.node !== node || getOwnProperty(op.value, 'role') === undefined) return;
    const isSameSeries = (getOwnProperty(op.value, 'isPrinted') === true) === isPrinted;
    if (op.index === index) this.#after = op;
    else if (this.#first ? op.index === this.#first.index : op.index < index && isSameSeries)
      this.#before = op;
  }

  /** `history` is the path of the history, beside which the nodes' logs lie. */
  contents(history: string): IntervalContents | undefined {
    const before = this.#before;
    const after = this.#after;
    if (before === undefined || after === undefined) return undefined;
    const { node, fields } = this.#last;
    const { lines, count } = linesBetween(history, node, before, after);
    const changes = changedFields(before, after, Object.keys(fields));
    return {
      node,
      before,
      after,
      changes,
      lines: lines.map((line) => formatLogLine(line)),
      lineCount: count,
    };
  }

  facts(history: string): readonly Fact[] {
    const contents = this.contents(history);
    if (contents === undefined) return [];
    const { before, after, changes } = contents;
    const between = this.#first ? undefined : ([before.index, after.index] as const);
    return [{ kind: 'status change', ...contents, between, changes: describeChanges(changes) }];
  }
}

export function changedFields(before: Op, after: Op, cited: readonly string[] = []): readonly FieldChange[] {
  const old = reportedFields(before);
  const now = reportedFields(after);
  return [...now]
    .filter(([field, text]) => old.has(field) && old.get(field) !== text)
    .map(([field, text]) => ({
      field,
      from: elideMiddle(old.get(field)!, MAX_VALUE_LENGTH),
      to: elideMiddle(text, MAX_VALUE_LENGTH),
      isCited: cited.some((name) => `${field}.`.startsWith(`${name}.`)),
    }));
}

export function describeChanges(changes: readonly FieldChange[]): string {
  const texts = changes.slice(0, MAX_CHANGES).map(({ field, from, to }) => `${field} from ${from} to ${to}`);
  const omitted = changes.length - texts.length;
  return [...texts, ...(omitted > 0 ? [`and ${plural(omitted, 'more field')}`] : [])].join(', ');
}

/** Returns the text of each field by its path. */
function reportedFields({ value }: Op): ReadonlyMap<string, string> {
  const leaves = (json: Json, path: string): (readonly [string, string])[] =>
    isObject(json) && unwrapTag(json, '#int') === undefined
      ? Object.entries(json).flatMap(([name, member]) =>
          leaves(member, path === '' ? name : `${path}.${name}`),
        )
      : [[path, typeof json === 'string' ? json : jsonText(json)]];
  const { facts = {}, ...translated } = isObject(value) ? value : {};
  const own = Object.entries(translated).filter(([name]) => !HOST_FIELDS.includes(name));
  return new Map([...leaves(facts, ''), ...leaves(Object.fromEntries(own), '')]);
}

/** Returns the last lines of the interval, and their total number. A printed status is not among them. */
function linesBetween(
  history: string,
  node: string,
  before: Op,
  after: Op,
): { lines: readonly string[]; count: number } {
  const positionOf = ({ value }: Op): number => Number(getOwnProperty(value, 'lines') ?? 0);
  const from = positionOf(before);
  const until = positionOf(after) - Number(getOwnProperty(after.value, 'isPrinted') === true);
  const log =
    until > from ? logFilesIn(join(dirname(history), 'nodes')).find((one) => one.node === node) : undefined;
  const lines: string[] = [];
  let position = 0;
  let count = 0;
  let statusLine: string | undefined;
  for (const { text } of log === undefined ? [] : logLines(log.file, 0)) {
    if (LOG_NOTICE.test(text)) continue;
    if (++position === from && getOwnProperty(before.value, 'isPrinted') === true) statusLine = text;
    // The history omits a status that repeats the last one.
    if (position > from && text !== statusLine) {
      count++;
      if (lines.push(text) > MAX_LINES) lines.shift();
    }
    if (position === until) return { lines, count };
  }
  return { lines: [], count: 0 };
}
