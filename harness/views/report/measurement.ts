import { traitsOfCheck } from '../../../checkers/catalogue.ts';

/** Returns whether a check's result is only a measurement, to be shown without a verdict. */
export function isMeasurement(check: { readonly checker: string; readonly verdict: string }): boolean {
  return check.verdict === 'valid' && traitsOfCheck(check.checker).routine === 'measurement';
}
