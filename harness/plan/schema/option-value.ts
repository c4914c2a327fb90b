/** Converts the value of a system option from its form in a plan to the form that the system receives. */
import type { OptionSpec, OptionValue } from '../../../systems/contract.ts';
import { parseDuration } from '../fields/units.ts';

/** Converts an option value that was already validated. Durations are returned in ms. */
export function convertOptionValue(givenValue: OptionValue, spec: OptionSpec): OptionValue {
  if (spec.kind === 'duration') {
    const parsed = parseDuration(givenValue, spec);
    return 'value' in parsed ? parsed.value : spec.default;
  }
  if (spec.kind === 'choice' || spec.kind === 'text')
    return typeof givenValue === 'string' ? givenValue : spec.default;
  return typeof givenValue === 'string' ? spec.default : givenValue;
}
