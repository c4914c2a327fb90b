/** Explains the finding `outage`: names the majority, the faults that lasted, and what the nodes and the clients were told meanwhile. */
import { detailsOf } from '../../../../checkers/details.ts';
import { FaultLog, wasActive, type Fault } from '../../../../checkers/run/faults.ts';
import { reportsLeading } from '../../../../checkers/run/outages/health.ts';
import { formatOutageLength, type Outage } from '../../../../checkers/run/outages/report.ts';
import { isWriteOp } from '../../../../checkers/run/reads.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { formatNsAsSeconds } from '../../../../checkers/wording.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import type { Op } from '../../../../history/op.ts';
import { DEFAULT_ROLE } from '../../../../history/roles.ts';
import { joinWithAnd, plural } from '../../../../history/wording.ts';
import type { ViolationExplainer } from './topic.ts';

/** What a node reported in the second half of the outage, when it had had time to notice the faults. */
interface Report {
  readonly roles: Set<string>;
  answers: number;
  leading: number;
  term: number | undefined;
}

const MAX_ERRORS = 3;
const MAX_ERROR_LENGTH = 80;

export function outageExplainer(check: CheckResult): ViolationExplainer {
  const { outages = [], leaderRole, loss } = detailsOf([check], 'availability')?.writes ?? {};
  const [outage] = outages;
  if (outage === undefined) return { explain: () => undefined };

  let lastSuccess: number | undefined;
  const middle = (outage.from + outage.until) / 2;
  const faults = new FaultLog();
  const reports = new Map<string, Report>();
  const terms = { before: -Infinity, highest: -Infinity, led: new Set<number>() };
  const errors = new Map<string, number>();
  let hasRoles = false;

  const recordStatus = ({ node = '', value, time }: Op): void => {
    const role = getOwnProperty(value, 'role');
    hasRoles ||= typeof role === 'string' && role !== DEFAULT_ROLE;
    const given = getOwnProperty(value, 'term');
    const term = typeof given === 'number' ? given : undefined;
    const leads = reportsLeading(node, value, leaderRole ?? undefined);
    if (term !== undefined) {
      terms.highest = Math.max(terms.highest, term);
      if (time <= outage.from || terms.before === -Infinity) terms.before = terms.highest;
      else if (leads && term > terms.before) terms.led.add(term);
    }
    if (time < middle || getOwnProperty(value, 'state') !== 'up') return;

    const report = reports.get(node) ?? { roles: new Set(), answers: 0, leading: 0, term };
    reports.set(node, report);
    if (typeof role !== 'string') return;
    report.roles.add(role);
    report.answers++;
    if (leads) report.leading++;
    report.term = term;
  };

  return {
    observe(op) {
      faults.push(op);
      if (op.f === 'node.status' && op.time <= outage.until) recordStatus(op);
    },
    notice({ op, f, key, value, outcome, completed, error = 'no answer' }) {
      if ((outage.key !== undefined && key !== outage.key) || !isWriteOp({ f, value } as Op)) return;
      if (outcome === 'ok' && completed! <= outage.from) lastSuccess = completed!;
      if (op < outage.first || op > outage.last || outcome === 'ok') return;
      const text = error.slice(0, MAX_ERROR_LENGTH);
      errors.set(text, (errors.get(text) ?? 0) + 1);
    },
    explain() {
      const activeIn = (from: number, until: number): typeof faults.faults =>
        faults.faults.filter(
          (fault) => wasActive(fault) && fault.from <= until && (fault.endTime ?? Infinity) > from,
        );
      const lasting = activeIn(middle, middle);
      return {
        pattern: 'outage',
        sentences: [
          `No write ${outage.key === undefined ? '' : `of key ${JSON.stringify(outage.key)} `}succeeded for ${formatOutageLength(outage.ms)}, from ${formatNsAsSeconds(outage.from)} (op ${outage.first}) to ${formatNsAsSeconds(outage.until)} (op ${outage.last}).`,
          majoritySentence(outage),
          ...(lasting.length === 0
            ? [outage.after === null ? 'No fault had been injected.' : 'No fault lasted through it.']
            : []),
          ...(loss === undefined
            ? []
            : [`The network lost messages at random throughout the run (${loss}), which may be the cause.`]),
          ...(hasRoles ? nodeSentences(reports, lasting, outage) : []),
          ...(hasRoles ? electionSentences(terms.highest - terms.before, terms.led.size) : []),
          errorSentence(errors),
        ],
        citedOperations: [],
        span: {
          from: outage.first,
          until: outage.last,
          onset: outage.first,
          nodes: [],
          // A fault that was one too many delays the start of the outage, but may still be its cause.
          involved: [...lasting, ...activeIn(lastSuccess ?? outage.from, outage.from)].map(
            ({ index }) => index,
          ),
        },
        period: { from: outage.from, endTime: outage.until },
      };
    },
  };
}

function majoritySentence({ majority, procedure }: Outage): string {
  if (procedure !== undefined) return `That is the downtime of the procedure ${procedure}.`;
  return majority.length === 1
    ? `All that time, ${majority[0]} ran and had no fault.`
    : `All that time, ${joinWithAnd(majority)} ran, reached each other and had no other fault.`;
}

function nodeSentences(
  reports: ReadonlyMap<string, Report>,
  lasting: readonly Fault[],
  outage: Outage,
): readonly string[] {
  const nodes = [...reports.keys()];
  const cuts = lasting.flatMap(({ links = [] }) => links);
  const isCut = (from: string, to: string): boolean =>
    cuts.some((link) => link[0] === from && link[1] === to);

  const leaderSentence = (node: string, { term }: Report): string => {
    const others = nodes.filter((other) => other !== node);
    const heard = others.filter((other) => !isCut(other, node));
    const reached = others.filter((other) => !isCut(node, other));
    const limits = (
      [
        ['hear', heard],
        ['reach', reached],
      ] as const
    )
      .filter(([, peers]) => peers.length < others.length)
      .map(([verb, peers]) => `${verb} ${peers.length === 0 ? 'no follower' : `only ${joinWithAnd(peers)}`}`);
    const led = `${node} still led${term === undefined ? '' : ` term ${term}`}`;
    if (limits.length > 0) return `${led}, but could ${limits.join(', and could ')}.`;
    return `${led}${outage.majority.includes(node) ? ', and had no fault' : ''}.`;
  };

  const sentences: string[] = [];
  const nodesByWords = new Map<string, string[]>();
  for (const [node, report] of reports) {
    const { roles, answers, leading } = report;
    const words =
      answers === 0
        ? 'reported no role'
        : `reported the ${roles.size === 1 ? 'role' : 'roles'} ${joinWithAnd([...roles].sort())}`;
    if (answers > 0 && leading === answers) sentences.push(leaderSentence(node, report));
    else nodesByWords.set(words, [...(nodesByWords.get(words) ?? []), node]);
  }
  return [...sentences, ...[...nodesByWords].map(([words, group]) => `${joinWithAnd(group)} ${words}.`)];
}

/** Statuses are samples, so a leader that was deposed at once may have gone unseen. */
function electionSentences(elections: number, won: number): readonly string[] {
  if (!(elections > 0)) return [];
  if (won === 0) return [`${plural(elections, 'election')} had no winner that a status showed.`];
  return [
    `There ${elections === 1 ? 'was' : 'were'} ${plural(elections, 'election')}, and the statuses showed a winner of ${won}.`,
  ];
}

function errorSentence(errors: ReadonlyMap<string, number>): string {
  const sorted = [...errors].sort((a, b) => b[1] - a[1]);
  if (sorted.length === 0) return 'No write failed, but each had to wait.';
  const total = sorted.reduce((sum, [, count]) => sum + count, 0);
  const common = sorted.slice(0, MAX_ERRORS).map(([error, count]) => `${count} with "${error}"`);
  return `${plural(total, 'write')} ended without success: ${common.join(', ')}${sorted.length > MAX_ERRORS ? ', and others' : ''}.`;
}
