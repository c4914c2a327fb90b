/** Explains a broken invariant by the observations that contradict each other. */
import { jsonText } from '../../../../history/numbers.ts';
import { detailsOf } from '../../../../checkers/details.ts';
import type { CitedObservation } from '../../../../checkers/invariants/status/observation.ts';
import { CONSENSUS_RULES } from '../../../../checkers/invariants/consensus/rules.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { getOwnProperty, listAt } from '../../../../history/json.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { capitalize, type ViolationExplainer } from './topic.ts';
import type { Op } from '../../../../history/op.ts';

const MAX_FIELDS_TEXT_LENGTH = 300;
const REPLICA_GROUPS_HINT =
  'If these fields are not those of one consensus group, set `system.replicaGroups`.';

export function invariantsExplainer(check: CheckResult): ViolationExplainer {
  const [first] = (detailsOf([check], 'invariants')?.invariants ?? [])
    .flatMap(({ name, about, broken }) => (broken === null ? [] : [{ name, about, ...broken }]))
    .sort((a, b) => a.index - b.index);
  const statuses = new Map<string, Op>();
  return {
    retain: () => undefined,
    observe(op) {
      const isCited =
        op.f === 'node.status' && first?.nodes.includes(op.node!) === true && op.index <= first.index;
      if (isCited && getOwnProperty(op.value, 'role') !== undefined) statuses.set(op.node!, op);
    },
    explain() {
      const observations = listAt(first?.evidence, 'observations') as readonly CitedObservation[];
      if (first === undefined) return undefined;
      // A system's own invariant cites no observations, so the nodes' last statuses stand for them.
      if (observations[0]?.fields === undefined) {
        return {
          pattern: 'broken invariant',
          sentences: [
            `The invariant \`${first.name}\` requires: ${first.about}.`,
            `But ${first.what}.`,
            ...[...statuses.values()].map(statusSentence),
          ],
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
    },
  };
}

function observationSentence(
  { node, time, index, isPrinted, fields }: Omit<CitedObservation, 'incarnation'>,
  isModule = false,
): string {
  const fieldTexts = Object.entries(fields).map(
    ([name, value]) => `${name} ${typeof value === 'string' ? value : jsonText(value)}`,
  );
  const text = elideMiddle(fieldTexts.join(', '), MAX_FIELDS_TEXT_LENGTH);
  // A simulation sees states that are not in its history.
  if (isModule && isPrinted) return `At ${(time / 1e9).toFixed(3)} s, ${node} had ${text}.`;
  return `At ${(time / 1e9).toFixed(3)} s, ${node} ${isPrinted ? 'printed' : 'reported'} ${text} (op ${index}).`;
}

function statusSentence({ node = '', time, index, value }: Op): string {
  const all = Object.entries(value as object).filter(
    ([name, field]) => name !== 'state' && name !== 'incarnation' && typeof field !== 'object',
  );
  // `defineSystem` fills in these values for a node that reports only facts.
  const isFiller = all.every(([, field]) => field === 0 || field === 'peer');
  const facts = getOwnProperty(value, 'facts');
  const fields = isFiller && facts !== undefined ? [['facts', facts]] : all;
  return observationSentence({ node, time, index, isPrinted: false, fields: Object.fromEntries(fields) });
}
