/** The rules from which the systems build their `timingProblem`. Each returns undefined if the options obey it. */
import type { OptionValues, RunTiming } from '../contract.ts';

/** `waits` says for each timer how often it may expire before the system has recovered. */
export function outlastsSettle(
  { options, settle }: RunTiming,
  waits: { readonly [option: string]: number },
): string | undefined {
  const times = Object.entries(waits).map(([name, count]) => ({ name, ms: count * Number(options[name]) }));
  const total = times.reduce((sum, { ms }) => sum + ms, 0);
  if (total <= settle) return undefined;
  const longest = times.reduce((one, other) => (other.ms > one.ms ? other : one));
  return `recovery may take ${Math.ceil(total / 1000)} s with these options; lower \`${longest.name}\` or raise \`settle\``;
}

/** A timeout that is shorter than two periods can expire although the peer is well. */
export function expiresEarly(options: OptionValues, timeout: string, period: string): string | undefined {
  if (Number(options[timeout]) >= 2 * Number(options[period])) return undefined;
  return `\`${timeout}\` can expire without a fault; raise it to at least twice \`${period}\``;
}
