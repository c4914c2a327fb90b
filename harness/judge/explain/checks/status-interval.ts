/**
 * Describes what happened on a node between the statuses that broke an invariant: the fields that changed, and the lines
 * that the node printed. The host records with each status how many lines the node had printed.
 */
import { dirname, join } from 'node:path';
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { CitedObservation } from '../../../../checkers/invariants/status/observation.ts';
import { formatCount } from '../../../../checkers/listed.ts';
import { formatLogLine } from '../../../../checkers/run/crashes/log-lines.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { getOwnProperty, isObject, listAt, unwrapTag } from '../../../../history/json.ts';
import { jsonText } from '../../../../history/numbers.ts';
import type { Json, Op } from '../../../../history/op.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { logFilesIn, logLines } from '../../../store/read-node-logs.ts';

const MAX_LINES = 8;
const MAX_CHANGES = 10;
const MAX_VALUE_LENGTH = 60;
/** The members of a recorded status that the node did not report. */
const HOST_FIELDS = ['state', 'incarnation', 'isPrinted', 'lines', 'leader'];
/** The host's own records in a node's log. */
const LOG_NOTICE = /^(\[faultline: skipped |log-full\b)/;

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

  /** Returns undefined unless the check found a violation that cites a program's statuses. */
  static forCheck(check: CheckResult): StatusInterval | undefined {
    const [broken] = (violationDetailsOf([check], 'invariants')?.invariants ?? [])
      .flatMap((invariant) => invariant.broken ?? [])
      .sort((a, b) => a.index - b.index);
    const observations = listAt(broken?.evidence, 'observations') as readonly CitedObservation[];
    if (observations[0]?.fields === undefined) return undefined;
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
  sentences(history: string): readonly string[] {
    const [before, after] = [this.#before, this.#after];
    if (before === undefined || after === undefined) return [];
    const { node } = this.#last;
    const period = `Between ${this.#first ? 'these statuses' : `op ${before.index} and op ${after.index}`}`;
    const changes = describeChanges(before, after);
    const { lines, count } = linesBetween(history, node, before, after);
    const shown =
      count > lines.length
        ? `${formatCount(count, 'line')}, the last of which are`
        : formatCount(count, 'line');
    return [
      ...(changes.length > 0 ? [`${period}, ${node} changed ${changes.join(', ')}.`] : []),
      ...(count > 0
        ? [
            `${changes.length > 0 ? 'In that time' : period}, ${node} printed ${shown}:`,
            ...lines.map((line) => `| ${formatLogLine(line)}`),
          ]
        : []),
    ];
  }
}

function describeChanges(before: Op, after: Op): readonly string[] {
  const [old, now] = [reportedFields(before), reportedFields(after)];
  const changes = [...now]
    .filter(([name, text]) => old.has(name) && old.get(name) !== text)
    .map(
      ([name, text]) =>
        `${name} from ${elideMiddle(old.get(name)!, MAX_VALUE_LENGTH)} to ${elideMiddle(text, MAX_VALUE_LENGTH)}`,
    );
  const omitted = changes.length - MAX_CHANGES;
  return omitted > 0
    ? [...changes.slice(0, MAX_CHANGES), `and ${formatCount(omitted, 'more field')}`]
    : changes;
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
  const [from, until] = [
    positionOf(before),
    positionOf(after) - Number(getOwnProperty(after.value, 'isPrinted') === true),
  ];
  const log =
    until > from ? logFilesIn(join(dirname(history), 'nodes')).find((one) => one.node === node) : undefined;
  const lines: string[] = [];
  let position = 0;
  for (const { text } of log === undefined ? [] : logLines(log.file, 0)) {
    if (LOG_NOTICE.test(text)) continue;
    if (++position > Math.max(from, until - MAX_LINES)) lines.push(text);
    if (position === until) return { lines, count: until - from };
  }
  return { lines: [], count: 0 };
}
