/** Groups functions that no seed entered by the words in their names, and says what a plan needs to reach each group. */
import { shortName } from '../../../tracer/index.ts';
import type { CoveredFunction } from './covered-functions.ts';

interface Topic {
  readonly name: string;
  /** Each must match at the start of a word. */
  readonly words: readonly string[];
  readonly advice: string;
}

/** A function belongs to the first that matches. */
const TOPICS: readonly Topic[] = [
  {
    name: 'sending snapshots',
    words: ['snap|checkpoint', 'send|install|receiv|recv|apply|transfer|stream|fetch'],
    advice: 'make the program take snapshots often and keep few entries, so that a lagging node needs one',
  },
  {
    name: 'changes of membership',
    words: [
      String.raw`(?:member|peer|voter|learner|server)s?$|member|conf(?:ig|iguration)? (?:change|entry)`,
      String.raw`(?:add|remove|promote|demote|join|leave|change|entry)\b`,
    ],
    advice: 'this needs `system.membership` or an action that changes the members, and enough seeds',
  },
  {
    name: 'handing over the leadership',
    words: ['leader|failover|switchover', 'transfer|move|resign|step ?down|manual|command|switchover'],
    advice: 'add an action that moves the leader to `system.actions`',
  },
  {
    name: 'snapshots and compaction',
    words: ['snapshot|checkpoint|compact|defrag|vacuum|rotate|purge'],
    advice: 'lower the sizes at which the program does this, or add an action for it to `system.actions`',
  },
  {
    name: 'repair of files',
    words: [String.raw`repair|corrupt|scrub|torn\b`],
    advice:
      'run more seeds with power losses; if the system should survive corruption, add `flip` to `explore.faults`',
  },
];

/** Further down the ranking, a matching word is mostly a coincidence. */
const MAX_RANK = 300;
const MAX_FUNCTIONS = 10;

const PATTERNS = TOPICS.map(({ words }) => words.map((word) => new RegExp(`\\b(?:${word})`)));

/** `near` are functions that no seed entered. They and the result have the most relevant first. */
export function untestedTopics(
  near: readonly CoveredFunction[],
  entered: readonly CoveredFunction[],
): readonly (Pick<Topic, 'name' | 'advice'> & { readonly neverEntered: readonly string[] })[] {
  const tested = groupByTopic(entered);
  return [...groupByTopic(near.slice(0, MAX_RANK))].flatMap(([topic, functions]) => {
    const missed = functions.reduce((sum, { blocks }) => sum + blocks, 0);
    const reached = (tested.get(topic) ?? []).reduce((sum, { reachedBlocks }) => sum + reachedBlocks, 0);
    const neverEntered = functions.slice(0, MAX_FUNCTIONS).map(({ name }) => shortName(name!));
    // If most of a topic has run, the plan already follows the advice.
    return missed > reached ? { name: topic.name, advice: topic.advice, neverEntered } : [];
  });
}

function groupByTopic(functions: readonly CoveredFunction[]): ReadonlyMap<Topic, readonly CoveredFunction[]> {
  const groups = new Map<Topic, readonly CoveredFunction[]>();
  for (const func of functions) {
    const text = wordsOf(shortName(func.name ?? ''));
    const topic = TOPICS.find((_, index) => PATTERNS[index]!.every((pattern) => pattern.test(text)));
    if (topic !== undefined) groups.set(topic, [...(groups.get(topic) ?? []), func]);
  }
  return groups;
}

/** Turns `raft.(*Raft).installSnapshot` into `raft raft install snapshot`. */
const wordsOf = (name: string): string =>
  (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).join(' ').toLowerCase();
