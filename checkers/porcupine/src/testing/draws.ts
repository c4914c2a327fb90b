/**
 * Returns the number of random cases to run: a tenth of `all` in quick test runs. Duplicates `draws` in
 * testing/same-draws.ts, because this package has no outside imports.
 */
export function draws(all: number): number {
  return process.env['FAULTLINE_TESTS'] === 'quick' ? Math.ceil(all / 10) : all;
}
