/** Axis ticks at round values. */

/** Returns at most `limit` + 1 values from `from` to `until`, spaced by 1, 2 or 5 times a power of ten. */
export function ticks(from: number, until: number, limit: number): number[] {
  const step = tickStep(until - from, limit);
  const first = Math.ceil(from / step - 1e-9);
  const length = Math.floor(until / step + 1e-9) - first + 1;
  return Array.from({ length }, (_, index) => Number(((first + index) * step).toPrecision(12)));
}

function tickStep(span: number, limit: number): number {
  const minStep = Math.max(span, 1e-9) / Math.max(1, Math.floor(limit));
  const power = 10 ** Math.floor(Math.log10(minStep));
  return [1, 2, 5, 10].map((factor) => factor * power).find((step) => step >= minStep * (1 - 1e-9))!;
}

/** Formats a tick, given in ms, as seconds without trailing zeros. */
export function formatTickSeconds(ms: number): string {
  return `${Number((ms / 1000).toFixed(9))} s`;
}
