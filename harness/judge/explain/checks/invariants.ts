/** Explains a broken invariant by the observations that contradict each other. */
import { brokenInvariantOf } from '../../../../checkers/proofs.ts';
import { CONSENSUS_RULES } from '../../../../checkers/invariants/consensus/rules.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import { observationSentence } from '../phrases.ts';
import { capitalize, type ViolationExplainer } from './topic.ts';

const REPLICA_GROUPS_HINT =
  'If these fields are not those of one consensus group, set `system.replicaGroups`.';

export const invariantsExplainer: ViolationExplainer = (check) => {
  const first = brokenInvariantOf(check);
  if (first === undefined) return undefined;
  const { observations } = first;
  if (observations.length === 0) {
    return {
      pattern: 'broken invariant',
      sentences: [`The invariant \`${first.name}\` requires: ${first.about}.`, `But ${first.what}.`],
      citedOperations: [],
      span: { from: 0, until: first.index, nodes: first.nodes },
    };
  }
  const isModule = getOwnProperty(first.evidence, 'isModule') === true;
  const setting = isModule
    ? `\`consensus: { '${first.name}': false }\` in the system's definition`
    : `\`system.invariants: { ${first.name}: false }\``;
  const inOrder = observations.toSorted((a, b) => a.index - b.index);
  const one = inOrder[0]!;
  const other = inOrder.at(-1)!;
  const isRestarted = one.node === other.node && one.incarnation !== other.incarnation;
  return {
    pattern: 'broken invariant',
    sentences: [
      `The invariant \`${first.name}\` requires: ${first.about}.`,
      ...observations.map((cited) => observationSentence(cited, isModule)),
      ...(isRestarted ? [`${one.node} was restarted in between.`] : []),
      `${capitalize(`so ${first.what}`)}.`,
    ],
    ...(Object.hasOwn(CONSENSUS_RULES, first.name) && {
      programAdvice: one.node !== other.node && !isModule ? [REPLICA_GROUPS_HINT] : [],
      advice: [`If the protocol allows this by design, turn the rule off with ${setting}.`],
    }),
    citedOperations: [],
    span: { from: one.index, until: other.index, reportedBy: other.node, nodes: first.nodes },
    period: { from: one.time, endTime: other.time },
  };
};
