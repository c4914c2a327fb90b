/** Extracts the fault windows for the report, with the client results during each fault. */
import type { AvailabilityDetails } from '../../checkers/run/availability.ts';
import { HAND } from '../../nemesis/index.ts';
import type { Json } from '../../systems/contract.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { cut } from './counterexample.ts';
import type { FaultWindow } from './page/data.ts';

export function faultsOf(checks: RunVerdict['checks']): readonly FaultWindow[] {
  const details = checks.find(({ checker }) => checker === 'availability')?.details;
  // The cast is safe: `details` has the type that the checker documents for its result.
  const windows = (details as unknown as AvailabilityDetails | null)?.windows ?? [];
  return windows.map(
    ({ fault, lane, targets, parameters, from, started, until, ok, fail, info, firstOk }) => {
      const names = Array.isArray(targets) ? targets.map(String) : [];
      return {
        name: fault,
        targets: names,
        about: `${names.length > 0 ? names.join(' ') : aboutOf(parameters)}${lane === `nemesis-${HAND}` ? ' (by hand)' : ''}`,
        from: (started ?? from) / 1e6,
        until: (until ?? Math.max(...windows.map((other) => other.until ?? other.from))) / 1e6,
        ok,
        fail,
        info,
        firstOk,
      };
    },
  );
}

function aboutOf(parameters: Json): string {
  return parameters === null ? '' : cut(JSON.stringify(parameters));
}
