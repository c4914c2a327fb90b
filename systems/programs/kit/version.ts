/** Compares release numbers, so that a system can adapt its settings to the release under test. */

/** Returns whether `version` is `minVersion` or later. An unknown version counts as the newest. */
export function isAtLeast(version: string | undefined, minVersion: string): boolean {
  if (version === undefined) return true;
  const parts = version.split('.').map((part) => Number.parseInt(part));
  const differences = minVersion.split('.').map((part, index) => (parts[index] ?? 0) - Number(part));
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}
