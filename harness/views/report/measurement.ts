/** Checks that only measure. Labelling them "valid" would suggest a result that they do not provide. */
const MEASURING_CHECKS = ['stats', 'availability'];

/** Returns whether a check's result is only a measurement, to be shown without a verdict. */
export function isMeasurement(check: { readonly checker: string; readonly verdict: string }): boolean {
  return check.verdict === 'valid' && MEASURING_CHECKS.includes(check.checker);
}
