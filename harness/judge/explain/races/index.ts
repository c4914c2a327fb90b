/** Puts the proof of the check `races` into words and tables. It adds what the service sent to its database, if the host has logged that. */
import { dirname } from 'node:path';
import { OTHER } from '../../../../checkers/races/names.ts';
import type { RaceProof } from '../../../../checkers/races/proof.ts';
import type { Op } from '../../../../history/op.ts';
import { readHistory } from '../../../../history/reader.ts';
import { plural } from '../../../../platform/text/text.ts';
import { offsetText, RACERS } from '../../../plan/requests/op-text.ts';
import { readRequests } from '../../../store/requests.ts';
import type { Fact, Facts } from '../../story/facts.ts';
import { narrate } from '../../story/narrator.ts';
import { outcomeLines } from './outcomes.ts';
import { requestsOfTrial } from './shown-trial.ts';
import { statementLines } from './statements.ts';

const USER_TEXTS = {
  leak: "A and B are different users, and one of them got the other's data.",
  lack: 'A and B are different users, and one of them got a reply that neither gets alone.',
  status: 'A and B are different users, and one of them got a status that neither gets alone.',
} as const;

/** In the figure, an empty line follows the outcomes. */
export function raceFacts(history: string, proof: RaceProof): Facts {
  const logged = proof.kind === 'burst' ? [] : readRequests(dirname(history));
  const statements =
    logged.length === 0 ? [] : statementLines(logged, proof, requestsOfTrial(readHistory(history), proof));
  const facts = factsOfProof(proof, proof.fault === null ? undefined : strikeOf(history, proof));
  const figure = [...outcomeLines(proof), ...(statements.length > 0 ? ['', ...statements] : [])];
  return { ...facts, finding: { ...facts.finding, figure } };
}

/** The story that the proof alone gives, for a race that is not the first of its run. */
export const raceSentences = (proof: RaceProof): readonly string[] => narrate(factsOfProof(proof)).sentences;

function factsOfProof(proof: RaceProof, strike?: Op): Facts {
  const { kind, outcomes = [], fault, harm, references, lasted, hasDamaged, suspect, from, until } = proof;
  const trials = `None of ${plural(references, 'trial')}`;
  const sentences = [
    ...(harm === undefined ? [] : [USER_TEXTS[harm]]),
    ...(kind === 'start' ? ['They were the first users of a new process.'] : []),
    ...(kind === 'actors' ? ['B has the target of A, but its own body and credentials.'] : []),
    ...(JSON.stringify(outcomes).includes(OTHER)
      ? [`${OTHER} stands for the name of ${kind === 'actors' ? 'B' : 'the other user'}.`]
      : []),
    fault === null
      ? `${timingText(proof)} ${trials} in sequence had this outcome.`
      : `${trials} without a fault had this outcome.`,
  ];

  const events: Fact[] = [{ kind: 'aftermath', time: until, lasted, hasDamaged, suspect }];
  if (fault !== null)
    events.push({ kind: 'strike', fault, moment: momentOf(strike), time: strike?.time ?? from });
  const pattern = fault === null ? 'race' : 'interrupted request';
  return { finding: { pattern, sentences }, period: { from, endTime: until }, events };
}

const momentOf = (op: Op | undefined): string | undefined =>
  (Object(op?.value) as { readonly moment?: string }).moment;

function strikeOf(history: string, { fault, from, until }: RaceProof): Op | undefined {
  for (const op of readHistory(history)) {
    if (op.time > until) break;
    if (op.time >= from && op.f === `${fault}.start` && momentOf(op) !== undefined) return op;
  }
  return undefined;
}

function timingText({ kind, timing }: RaceProof): string {
  if (kind === 'burst') return 'Many copies of request A were sent together.';
  if ('order' in timing) {
    const [first, second] = timing.order.map((racer) => RACERS[racer]);
    return `${second} was sent as soon as ${first} had its reply.`;
  }

  const offset = 'offset' in timing ? timing.offset : 0;
  if (offset === 0) return 'A and B were sent together.';
  const held = timing.kind === 'inside' ? ', while a reply to the service was held back' : '';
  return `${offsetText(offset, ' was sent')}${held}.`;
}
