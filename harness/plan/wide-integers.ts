/** Keeps the digits of an integer that a double would round, where a plan passes it on to a program. */
import { visit, type Document } from 'yaml';
import type { Path } from './fields/diagnostic.ts';

const INTEGER = /^([-+]?\d+|0x[\da-fA-F]+|0o[0-7]+)$/;

/** What an integer becomes below each field. The outermost of these fields decides. */
const CONVERSIONS = new Map<unknown, (integer: bigint) => unknown>([
  ['json', (integer) => ({ '#int': String(integer) })],
  ['form', String],
  // The user's code gets these, and expects numbers.
  ['options', Number],
]);

/** Like `doc.toJS`. `path` is the place of the document in a plan. */
export function toExactData(doc: Document, path: Path, maxAliasCount: number): unknown {
  const wide = new Map<{ value: unknown }, unknown>();
  visit(doc, {
    Scalar(key, scalar) {
      const { value, source = '' } = scalar;
      if (key === 'key' || typeof value !== 'number' || Number.isSafeInteger(value) || !INTEGER.test(source))
        return;
      wide.set(scalar, value);
      scalar.value = BigInt(source);
    },
  });

  try {
    const data: unknown = doc.toJS({ maxAliasCount });
    const field = path.find((step) => CONVERSIONS.has(step));
    return wide.size === 0 ? data : convert(data, field, []);
  } finally {
    for (const [scalar, value] of wide) scalar.value = value;
  }
}

/** An alias can make the data cyclic, which validation reports later. */
function convert(data: unknown, field: unknown, ancestors: readonly unknown[]): unknown {
  if (typeof data === 'bigint') return (CONVERSIONS.get(field) ?? Number)(data);
  if (typeof data !== 'object' || data === null || ancestors.includes(data)) return data;

  const inner = [...ancestors, data];
  if (Array.isArray(data)) return data.map((item) => convert(item, field, inner));
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => [
      name,
      convert(value, field ?? (CONVERSIONS.has(name) ? name : undefined), inner),
    ]),
  );
}
