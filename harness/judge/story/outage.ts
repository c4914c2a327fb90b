/** Tells what went on during an outage. */
import type { Fault } from '../../../checkers/run/faults.ts';
import type { Outage } from '../../../checkers/run/outages/report.ts';
import { joinWithAnd, plural } from '../../../history/wording.ts';
import { RANKS, type Fact, type RoleReport, type Sentence } from './facts.ts';

/** The sentences about faults and nodes that are as important as the proof. */
const MAIN_SENTENCES = 2;
const MAX_ERRORS = 3;

export function outageSentences(fact: Fact<'outage'>): readonly Sentence[] {
  const { outage, lasting, errors, reports = new Map(), elections = 0, won = 0 } = fact;
  const noFault = outage.after === null ? 'No fault had been injected.' : 'No fault lasted through it.';
  const texts = [
    ...(lasting.length === 0 ? [noFault] : []),
    ...nodeSentences(reports, lasting, outage),
    ...electionSentences(elections, won),
    errorSentence(errors),
  ];
  return texts.map((text, at) => ({
    topic: 'status',
    text,
    rank: at < MAIN_SENTENCES || at === texts.length - 1 ? RANKS.proof : RANKS.useful,
  }));
}

function nodeSentences(
  reports: ReadonlyMap<string, RoleReport>,
  lasting: readonly Fault[],
  outage: Outage,
): readonly string[] {
  const nodes = [...reports.keys()];
  const cuts = lasting.flatMap(({ links = [] }) => links);
  const isCut = (from: string, to: string): boolean =>
    cuts.some((link) => link[0] === from && link[1] === to);

  const leaderSentence = (node: string, { term }: RoleReport): string => {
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
