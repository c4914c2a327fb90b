/** Explains the nodes that did not converge by the end of a run. */
import { detailsOf } from '../../../../checkers/details.ts';
import { describeLag, kindOfLag, type LaggingNode } from '../../../../checkers/run/catch-up.ts';
import { describeDifference } from '../../../../checkers/run/replicas.ts';
import type { ViolationText } from '../phrases.ts';
import { capitalize, type CheckExplanation, type ViolationExplainer } from './topic.ts';

const MAX_SHOWN_KEYS = 3;

export const catchUpExplainer: ViolationExplainer = (check) => {
  const { lagging = [], within = 0 } = detailsOf([check], 'recovery')?.catchUp ?? {};
  const allStalled = lagging.filter(({ state }) => state === 'stalled');
  // The check's first finding is that of its first node.
  const [kind = ''] = allStalled.map(kindOfLag);
  const stalled = allStalled.filter((one) => kindOfLag(one) === kind);
  const nodes = stalled.map(({ node }) => node);
  return explanationOfRun(
    stalled.length > 0,
    kind,
    withLeaders(stalled),
    [
      ...stalled.map((one) => `After the final write, ${describeLag(one)}.`),
      `The cluster accepted further writes, but ${nodes.join(' and ')} made no progress in ${within / 1000} s without a fault.`,
    ],
    { programAdvice: ['If such a node holds no data, give it a list of its own in `system.replicaGroups`.'] },
  );
};

export const calmExplainer: ViolationExplainer = (check) => {
  const { calm, stuck } = detailsOf([check], 'recovery') ?? {};
  // If the system stalled afterwards, that is the finding.
  const { lagging = [], leaders = [], within = 0 } = (stuck == null ? calm : undefined) ?? {};
  const period = `${within / 1000} s without a fault`;
  if (lagging.length > 0)
    return explanationOfRun(
      true,
      'node behind while idle',
      withLeaders(lagging),
      [
        ...lagging.map((one) => `After the last fault, ${describeLag(one)}.`),
        `No client wrote, and ${lagging.map(({ node }) => node).join(' and ')} made no progress in ${period}.`,
      ],
      {
        advice: [
          'If followers are meant to catch up only with the next write, set `calm: loaded`, and list no idle period in `calmPeriods`.',
        ],
      },
    );
  return explanationOfRun(
    leaders.length > 0,
    'leaders deposed repeatedly',
    [],
    [`In ${period}, ${leaders.map(({ node, term }) => `${node} led term ${term}`).join(', ')}.`],
    {
      advice: [
        'If the elections end later, raise `settle`; if leaders are meant to take turns, set `calm: none`.',
      ],
    },
  );
};

/** A node also falls behind if its leader has forgotten it, so the leader's faults belong in the explanation. */
function withLeaders(lagging: readonly LaggingNode[]): readonly string[] {
  return lagging.flatMap(({ node, leader }) => [node, leader]);
}

export const replicasExplainer: ViolationExplainer = (check) => {
  const { differences, within, nodes, unread } = detailsOf([check], 'replicas')!;
  const kind = check.anomalies?.[0]?.kind;
  if (kind === 'rejoined node without data')
    return explanationOfRun(true, kind, Object.keys(unread), [
      `After the final reads, ${nodes.join(' and ')} returned their own copy of every key.`,
      ...Object.entries(unread).map(([node, error]) => `${node} still answered “${error}”.`),
    ]);
  return explanationOfRun(true, 'replicas differ', Object.keys(differences[0]!.copies), [
    'After the final reads, each node was asked for its own copy.',
    ...differences
      .slice(0, MAX_SHOWN_KEYS)
      .map((one) => `${one.key === '' ? describeDifference(one) : capitalize(describeDifference(one))}.`),
    `These copies stayed the same for ${within / 1000} s without a fault.`,
  ]);
};

/** Any fault of the run may be the cause, so the explanation spans all of it. */
export function explanationOfRun(
  applies: boolean,
  pattern: string,
  nodes: readonly string[],
  sentences: readonly string[],
  advice: Pick<ViolationText, 'advice' | 'programAdvice'> = {},
): CheckExplanation | undefined {
  const span = { from: 0, until: Infinity, nodes };
  return applies ? { pattern, sentences, ...advice, citedOperations: [], span } : undefined;
}
