/** As `draws` of the repository's testing/same-draws.ts: this module stands alone. */
export function draws(all: number): number {
  return process.env['FAULTLINE_TESTS'] === 'quick' ? Math.ceil(all / 10) : all;
}
