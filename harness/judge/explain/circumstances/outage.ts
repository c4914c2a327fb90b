/** Collects the faults that lasted through an outage, and what the nodes and the clients were told meanwhile. */
import { detailsOf } from '../../../../checkers/details.ts';
import { wasActive, type Fault } from '../../../../checkers/run/faults.ts';
import { reportsLeading } from '../../../../checkers/run/outages/health.ts';
import { isWriteOp } from '../../../../checkers/run/reads.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import type { Op } from '../../../../history/op.ts';
import { DEFAULT_ROLE } from '../../../../history/roles.ts';
import type { RoleReport } from '../../story/facts.ts';
import type { FactCollector } from './collector.ts';

const MAX_ERROR_LENGTH = 80;

export function outageCircumstances(check: CheckResult): FactCollector | undefined {
  const { outages = [], leaderRole } = detailsOf([check], 'availability')?.writes ?? {};
  const [outage] = outages;
  if (outage === undefined) return undefined;

  let lastSuccess = outage.from;
  const middle = (outage.from + outage.until) / 2;
  const reports = new Map<string, RoleReport>();
  const terms = { before: -Infinity, highest: -Infinity, led: new Set<number>() };
  const errors = new Map<string, number>();
  let hasRoles = false;

  return {
    observe({ f, node = '', value, time }) {
      if (f !== 'node.status' || time > outage.until) return;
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
    },
    notice({ op, f, key, value, outcome, completed, error = 'no answer' }) {
      if ((outage.key !== undefined && key !== outage.key) || !isWriteOp({ f, value } as Op)) return;
      if (outcome === 'ok' && completed! <= outage.from) lastSuccess = completed!;
      if (op < outage.first || op > outage.last || outcome === 'ok') return;
      const text = error.slice(0, MAX_ERROR_LENGTH);
      errors.set(text, (errors.get(text) ?? 0) + 1);
    },
    facts(faults) {
      const activeIn = (from: number, until: number): readonly Fault[] =>
        faults.filter(
          (fault) => wasActive(fault) && fault.from <= until && (fault.endTime ?? Infinity) > from,
        );
      const lasting = activeIn(middle, middle);
      // A fault that was one too many delays the start of the outage, but may still be its cause.
      const involved = [...lasting, ...activeIn(lastSuccess, outage.from)];
      const roles = { reports, elections: terms.highest - terms.before, won: terms.led.size };
      return [{ kind: 'outage', outage, lasting, faults: involved, errors, ...(hasRoles && roles) }];
    },
  };
}
