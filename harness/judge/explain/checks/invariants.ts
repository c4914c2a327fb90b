/** Explains a broken invariant of a program by the observations that contradict each other. */
import { jsonText } from '../../../../history/numbers.ts';
import { detailsOf } from '../../../../checkers/details.ts';
import type { CitedObservation } from '../../../../checkers/invariants/status/observation.ts';
import { CONSENSUS_RULES } from '../../../../checkers/invariants/consensus/rules.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { listAt } from '../../../../history/json.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { capitalize, type ViolationExplainer } from './topic.ts';

const MAX_FIELDS_TEXT_LENGTH = 300;
const REPLICA_GROUPS_HINT =
  'If these fields are not those of one consensus group, set `system.replicaGroups`.';

export function invariantsExplainer(check: CheckResult): ViolationExplainer {
  return {
    retain: () => undefined,
    explain() {
      const [first] = (detailsOf([check], 'invariants')?.invariants ?? [])
        .flatMap(({ name, about, broken }) => (broken === null ? [] : [{ name, about, ...broken }]))
        .sort((a, b) => a.index - b.index);
      const observations = listAt(first?.evidence, 'observations') as readonly CitedObservation[];
      if (first === undefined || observations[0]?.fields === undefined) return undefined;
      const inOrder = observations.toSorted((a, b) => a.index - b.index);
      const one = inOrder[0]!;
      const other = inOrder.at(-1)!;
      const isRestarted = one.node === other.node && one.incarnation !== other.incarnation;
      return {
        pattern: 'broken invariant',
        sentences: [
          `The invariant \`${first.name}\` requires: ${first.about}.`,
          ...observations.map(observationSentence),
          ...(isRestarted ? [`${one.node} was restarted in between.`] : []),
          `${capitalize(`so ${first.what}`)}.`,
          ...(Object.hasOwn(CONSENSUS_RULES, first.name) && one.node !== other.node
            ? [REPLICA_GROUPS_HINT]
            : []),
          ...(Object.hasOwn(CONSENSUS_RULES, first.name)
            ? [
                `If the protocol allows this by design, turn the rule off with \`system.invariants: { ${first.name}: false }\`.`,
              ]
            : []),
        ],
        citedOperations: [],
        span: { from: one.index, completionIndex: other.index, reportedBy: other.node, nodes: first.nodes },
        period: { from: one.time, endTime: other.time },
      };
    },
  };
}

function observationSentence({ node, time, index, isPrinted, fields }: CitedObservation): string {
  const fieldTexts = Object.entries(fields).map(
    ([name, value]) => `${name} ${typeof value === 'string' ? value : jsonText(value)}`,
  );
  const text = elideMiddle(fieldTexts.join(', '), MAX_FIELDS_TEXT_LENGTH);
  return `At ${(time / 1e9).toFixed(3)} s, ${node} ${isPrinted ? 'printed' : 'reported'} ${text} (op ${index}).`;
}
