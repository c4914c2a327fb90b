/** Says what the statuses and logs of the nodes show, for a run in which operations failed. */
import type { NodeStatus } from '../../systems/contract.ts';
import { stripVTControlCharacters } from 'node:util';
import type { Op } from '../../history/op.ts';
import { parseNodeSample } from '../invariants/samples.ts';
import { joinWithAnd } from '../../history/wording.ts';
import type { ErrorCounts } from './function-outcomes.ts';
import { NODE_LOG, formatLogLine, type LogLines } from './crashes/log-lines.ts';
import { templateOf } from './crashes/log-template.ts';
import { stackOfLoggedError } from './crashes/logged-crashes.ts';
import { describeThrow } from './crashes/stack-frames.ts';
import { isLeadingRole } from '../../history/roles.ts';

/** A timeout with a value, or at the end of a longer name, is a setting, which many programs print at every start. */
const PROBLEM_PATTERN =
  /error|fail|refus|denied|reject|mismatch|unknown|invalid|unable|cannot|(?<![_.-])timed? ?out(?![\w-]*(?: ?=|":))|exception|warn|no such|not (?:known|found|exist)|unreachable|reset by|connection (?:is )?(?:lost|closed|terminated)/i;
/** Node.js often prints only a call and its code, as in `getaddrinfo EAI_AGAIN db`. */
const ERROR_CODE =
  /\bE(?:AI_[A-Z]+|CONN[A-Z]+|ADDR[A-Z]+|[A-Z]+UNREACH|NOTFOUND|NOENT|PIPE|ACCES)\b|\b(?:ERR|NOAUTH|WRONG[A-Z]+)\b/;
const EXCEPTION_HEADING = /^[\w.$]*(Error|Exception)(:|$| \[)/;
const MIN_DOMINANCE = 4;
const MAX_LINES = 50_000;
const MAX_LINE_LENGTH = 200;
const MAX_LISTED_ERRORS = 3;

type Logs = () => Iterable<LogLines>;

interface NodeStatuses {
  /** The role and term of the last status. Undefined if the node has never reported one. */
  readonly lastStatusText: string | undefined;
  /** The host's last state of the node. */
  readonly state: string;
}

export class Diagnosis {
  readonly #nodes = new Map<string, NodeStatuses>();
  readonly #terms = new Set<number>();
  readonly #commits = new Set<number>();
  /** Whether a status has named a leader, or has had that role. */
  #hasLeader = false;
  readonly #exitReasons: string[] = [];

  push(op: Op): void {
    if (op.process === 'host' && op.f === 'node.exited') this.#exitReasons.push(op.error ?? '');

    const sample = parseNodeSample(op);
    if (sample === undefined) return;
    const { node, state, status } = sample;
    if (status === undefined) {
      this.#nodes.set(node, { lastStatusText: this.#nodes.get(node)?.lastStatusText, state });
      return;
    }
    // A JavaScript system must report every field, and sets the detail of one that means nothing to null.
    const { details = {} } = status as Partial<NodeStatus>;
    const { role, leader } = status;
    const [term, commit] = (['term', 'commit'] as const).map((name) =>
      details[name] === null || (role === 'peer' && status[name] === 0) ? undefined : status[name],
    );
    this.#nodes.set(node, {
      lastStatusText: term === undefined ? role : `${role} in term ${term}`,
      state,
    });
    if (term !== undefined) this.#terms.add(term);
    if (commit !== undefined) this.#commits.add(commit);
    this.#hasLeader ||= leader !== null || isLeadingRole(role);
  }

  describeFindings(logs: Logs, errors: ErrorCounts, hasAnySuccess: boolean): readonly string[] {
    return [
      ...this.#statusSentence(hasAnySuccess),
      ...listClientErrors(errors),
      ...quoteCommonLogLine(logs, this.#exitReasons),
    ];
  }

  #statusSentence(hasAnySuccess: boolean): readonly string[] {
    const nodes = [...this.#nodes].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
    if (!nodes.some(([, { lastStatusText }]) => lastStatusText !== undefined)) return [];
    const groups = [...new Set(nodes.map(([, statuses]) => describeNode(statuses)))].map((text) => {
      const names = nodes.filter(([, statuses]) => describeNode(statuses) === text).map(([node]) => node);
      return `${joinWithAnd(names)} ${formatLogLine(text)}`;
    });
    return [`last statuses: ${groups.join('; ')}${this.#conclusionText(hasAnySuccess)}`];
  }

  #conclusionText(hasAnySuccess: boolean): string {
    const hasExitedNode = [...this.#nodes.values()].some(({ state }) => state === 'exited');
    // An exit is a likelier cause than the addresses or the client.
    if (this.#terms.size === 0 || hasExitedNode) return '';
    if (!this.#hasLeader)
      return '; no status showed a leader, so check that the nodes reach each other and agree on their addresses and IDs';
    return this.#commits.size > 1 && !hasAnySuccess ? '; entries were committed, so check the client' : '';
  }
}

function describeNode({ lastStatusText, state }: NodeStatuses): string {
  if (lastStatusText === undefined) return state === 'up' ? 'without a status' : state;
  return state === 'exited' ? `${lastStatusText}, then exited` : lastStatusText;
}

const formatOccurrences = (count: number): string => (count === 1 ? 'once' : `${count} times`);

/** The summary has the most common error, but that is often a follower's refusal, which hides the leader's error. */
function listClientErrors(errors: ErrorCounts): readonly string[] {
  const listed = errors.byFrequency().slice(0, MAX_LISTED_ERRORS);
  if (listed.length < 2) return [];
  const texts = listed.map(({ error, count }) => `${formatLogLine(error)} (${formatOccurrences(count)})`);
  return [`most frequent errors of clients before the final reads: ${texts.join('; ')}`];
}

interface KindOfLine {
  readonly node: string;
  readonly file: string;
  /** The first line of this kind. */
  readonly line: string;
  count: number;
}

/** Returns the kinds of printed line, the most frequent first, or undefined if no output was kept. */
function countKindsOfLine(logs: Logs): readonly KindOfLine[] | undefined {
  const kinds = new Map<string, KindOfLine>();
  let hasOutputFile = false;
  for (const { node, file, lines } of logs()) {
    if (file === NODE_LOG) continue;
    hasOutputFile = true;
    let count = 0;
    for (const printed of lines) {
      if (++count > MAX_LINES) break;
      const line = stripVTControlCharacters(printed);
      // An indented line continues a message.
      if (!/^\S/.test(line) || !/\p{L}/u.test(line)) continue;
      const template = templateOf(line.slice(0, 500));
      const kind = kinds.get(template) ?? { node, file, line, count: 0 };
      kind.count++;
      kinds.set(template, kind);
    }
  }
  return hasOutputFile ? [...kinds.values()].sort((a, b) => b.count - a.count) : undefined;
}

/** Quotes the most frequent kind of line that names a problem, or else of any line, unless the reason of an exit has it already. */
function quoteCommonLogLine(logs: Logs, exitReasons: readonly string[]): readonly string[] {
  const sorted = countKindsOfLine(logs);
  if (sorted === undefined) return [];

  const found = sorted.find(({ line }) => PROBLEM_PATTERN.test(line) || ERROR_CODE.test(line));
  // A warning at each start says less than a line in unknown words that comes with every request.
  const isMinor =
    found !== undefined && /warn/i.test(found.line) && sorted[0]!.count >= MIN_DOMINANCE * found.count;
  const problem = isMinor ? undefined : found;
  const quoted = problem ?? sorted[0];
  if (quoted === undefined) return ['the nodes printed nothing'];
  if (exitReasons.some((reason) => reason.includes(quoted.line))) return [];

  const { node, line, count } = quoted;
  const text = [shorten(line), placeOf(quoted, logs) ?? []].flat().join('; ');
  return [
    `most frequent ${problem ? 'problem' : 'line'} in all logs (${formatOccurrences(count)}), as ${node} printed it: ${text}`,
  ];
}

/** Quotes the most frequent exception that a node has logged with its stack, as a web framework does for a status 500. */
export function quoteLoggedException(logs: Logs): string | undefined {
  const exception = countKindsOfLine(logs)?.find(({ line }) => EXCEPTION_HEADING.test(line));
  const place = exception && placeOf(exception, logs);
  return place && `operations failed, and ${exception.node} logged ${shorten(exception.line)}; ${place}`;
}

function placeOf({ node, file, line }: KindOfLine, logs: Logs): string | undefined {
  for (const log of logs())
    if (log.node === node && log.file === file) return describeThrow(stackOfLoggedError(line, log), line);
  return undefined;
}

const shorten = (line: string): string =>
  formatLogLine(line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}…` : line);
