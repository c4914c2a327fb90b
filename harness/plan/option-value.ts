/** Converts the value of a system option from its form in a plan to the form that the system receives. */
import type { OptionSpec, OptionValue } from '../../systems/contract.ts';
import { parseDuration } from '../fields/units.ts';

/** Converts an option value that was already validated. Durations are returned in ms. */
export function optionValue(given: OptionValue, spec: OptionSpec): OptionValue {
  if (spec.kind === 'duration') {
    const parsed = parseDuration(given, spec);
    return 'value' in parsed ? parsed.value : spec.default;
  }
  if (spec.kind === 'choice' || spec.kind === 'text') return typeof given === 'string' ? given : spec.default;
  return typeof given === 'string' ? spec.default : given;
}
