/**
 * Tells a violation as one story: what was wrong, what happened in the order of time, a place in the code, and advice.
 * Nothing else adds a sentence to an explanation.
 */
import { plural } from '../../../history/wording.ts';
import type { Explanation } from '../../store/verdict.ts';
import { RANKS, type Fact, type Facts, type Sentence } from './facts.ts';
import { tellFaults } from './faults.ts';
import { sentencesOf } from './wording.ts';

export const MAX_SENTENCES = 10;
/** Of a longer proof, the steps between these and its conclusion give way to what happened. */
const FIRST_STEPS = 4;
const PLACES: Partial<Record<Sentence['topic'], number>> = {
  error: 0,
  finding: 1,
  more: 4,
  code: 5,
  advice: 6,
};

const placeOf = ({ topic, time }: Sentence): number => PLACES[topic] ?? (time === undefined ? 2 : 3);

/** Some of an explainer's texts have two sentences. Quotations have none. */
export function countSentences(texts: readonly string[]): number {
  const unquoted = texts.map((text) => text.replaceAll(/“[^”]*”|"(?:[^"\\]|\\.)*"|`[^`]*`/g, '""'));
  return unquoted.reduce((count, text) => count + text.split(/\. (?!\[…\])/).length, 0);
}

export function narrate({ finding, scene, events = [], isProgram = true, awaitsCode }: Facts): Explanation {
  const { pattern, sentences: steps, figure, context } = finding;
  const advice = [...((isProgram && finding.programAdvice) || []), ...(finding.advice ?? [])];
  const named = events.flatMap((fact) => ('faults' in fact ? fact.faults : []));
  const involved = [...(scene?.involved ?? []), ...named.map(({ index }) => index)];
  const faults =
    scene &&
    tellFaults(
      { ...scene, involved },
      events.filter((fact) => fact.kind === 'kill'),
    );
  const proof = steps.map((text, at): Sentence => {
    const isMain = at < FIRST_STEPS || at === steps.length - 1;
    return { topic: 'finding', text, rank: at === 0 ? RANKS.always : isMain ? RANKS.proof : RANKS.useful };
  });
  const all = [
    ...proof,
    ...(faults?.sentences ?? []),
    ...events.flatMap(sentencesOf),
    ...advice.map((text): Sentence => ({ topic: 'advice', text, rank: RANKS.evidence })),
  ];

  const room =
    MAX_SENTENCES - Number(awaitsCode === true || events.some(({ kind }) => kind === 'interrupted'));
  let told = mostImportant(all, room);
  const untold = (): number =>
    told.reduce((left, { faultCount = 0 }) => left - faultCount, faults?.total ?? 0);
  if (untold() > 0) {
    told = mostImportant(all, room - 1);
    told.push({
      topic: 'more',
      rank: RANKS.always,
      text: `The same period had ${plural(untold(), 'more fault')}.`,
    });
  }
  told.sort(
    (a, b) => placeOf(a) - placeOf(b) || (a.time ?? 0) - (b.time ?? 0) || (a.index ?? 0) - (b.index ?? 0),
  );

  const skipsAfter = (sentence: Sentence): boolean =>
    proof.slice(0, -1).includes(sentence) && !told.includes(proof[proof.indexOf(sentence) + 1]!);
  const { kind: _, ...answer } = events.find((fact) => fact.kind === 'answer') ?? {};
  const logs = events.flatMap((fact) => (fact.kind === 'logs' ? fact.lines : []));
  return {
    pattern,
    sentences: told.map((sentence) => (skipsAfter(sentence) ? `${sentence.text} […]` : sentence.text)),
    topics: told.map(({ topic }) => topic),
    ...(figure && { figure }),
    ...(context && { context }),
    ...('op' in answer && { answer }),
    ...(logs.length > 0 && { logs: logs.toSorted((a, b) => a.time - b.time) }),
  };
}

/** Keeps the order of `sentences`. */
function mostImportant(sentences: readonly Sentence[], room: number): Sentence[] {
  const kept = new Set<Sentence>();
  for (const sentence of sentences.toSorted((a, b) => a.rank - b.rank)) {
    const length = countSentences([sentence.text]);
    if (length > room) continue;
    kept.add(sentence);
    room -= length;
  }
  return sentences.filter((sentence) => kept.has(sentence));
}

/** Adds facts about the code to a finished story, as far as it has room. */
export function withCode(explanation: Explanation, facts: readonly Fact[]): Explanation {
  const { sentences, topics = [] } = explanation;
  const added = mostImportant(facts.flatMap(sentencesOf), MAX_SENTENCES - countSentences(sentences));
  const at = topics.includes('advice') ? topics.indexOf('advice') : sentences.length;
  return {
    ...explanation,
    sentences: sentences.toSpliced(at, 0, ...added.map(({ text }) => text)),
    topics: topics.toSpliced(at, 0, ...added.map(({ topic }) => topic)),
  };
}
