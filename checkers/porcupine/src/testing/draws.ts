/**
 * Returns the number of random cases to run: `quick` in quick test runs. Duplicates `caseCount` in
 * testing/same-draws.ts, because this package has no outside imports.
 */
export function caseCount(all: number, quick = Math.ceil(all / 10)): number {
  return process.env['FAULTLINE_TESTS'] === 'quick' ? quick : all;
}
