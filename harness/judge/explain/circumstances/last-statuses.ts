/** A system's own invariant cites no observations, so the last statuses of its nodes stand for them. */
import { brokenInvariantOf } from '../../../../checkers/proofs.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import type { Fact } from '../../story/facts.ts';
import type { FactCollector } from './collector.ts';

export function lastStatuses(check: CheckResult): FactCollector | undefined {
  const broken = brokenInvariantOf(check);
  if (broken === undefined || broken.observations.length > 0) return undefined;

  const statuses = new Map<string, Fact>();
  return {
    observe({ f, node = '', time, index, value }) {
      if (f !== 'node.status' || !broken.nodes.includes(node) || index > broken.index) return;
      if (getOwnProperty(value, 'role') === undefined) return;

      const all = Object.entries(value as object).filter(
        ([name, field]) => name !== 'state' && name !== 'incarnation' && typeof field !== 'object',
      );
      // `defineSystem` fills in these values for a node that reports only facts.
      const isFiller = all.every(([, field]) => field === 0 || field === 'peer');
      const facts = getOwnProperty(value, 'facts');
      const fields = isFiller && facts !== undefined ? { facts } : Object.fromEntries(all);
      statuses.set(node, { kind: 'last status', node, time, index, isPrinted: false, fields });
    },
    facts: () => [...statuses.values()],
  };
}
