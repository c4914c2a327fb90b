/**
 * Returns a `go.mod` without its requirements. Many solutions require modules that their labs do not import, and Go
 * would still download those.
 */
export function withoutRequirements(goMod: string): string {
  return goMod.replaceAll(/^require\s*(?:\([^]*?^\)|.*).*\r?\n?/gm, '');
}
