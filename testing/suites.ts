/**
 * Divides the tests into two suites. `quick` is `npm test`. `deep` has the slow tests (tag `deep`), and the property tests
 * with all their cases (tag `drawn`), which are also in `quick` with fewer cases.
 */
export type Suite = 'quick' | 'deep';

/** A run of at most this many files loads and lists every one of them. */
export const FEW_FILES = 10;

export const currentSuite = (): Suite => (process.env['FAULTLINE_TESTS'] === 'deep' ? 'deep' : 'quick');

export function isInSuite(tags: readonly string[]): boolean {
  return currentSuite() === 'quick'
    ? !tags.includes('deep')
    : tags.includes('deep') || tags.includes('drawn');
}

/** Returns the suites in which a file has tests, from its text, so that the other suite need not load it. */
export function suitesOf(text: string): readonly Suite[] {
  if (/\* @module-tag deep\b/.test(text)) return ['deep'];
  return /'(deep|drawn)'|\* @module-tag/.test(text) ? ['quick', 'deep'] : ['quick'];
}
