/** Parses and compares the MapReduce results that `run`, `output` and `sequential` return. */
import { isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';

export interface OutputPartition {
  readonly partition: number;
  readonly length: number;
  readonly crc: number;
  /** Omitted by `run`, and for long outputs. */
  readonly text: string | undefined;
}

/** The counters of a result: input lines read, pairs emitted, keys reduced and output lines. */
const COUNTER_NAMES = ['lines', 'pairs', 'keys', 'out'] as const;
type Counters = Readonly<Record<(typeof COUNTER_NAMES)[number], number>>;

export type Result =
  | { readonly kind: 'output'; readonly parts: readonly OutputPartition[]; readonly counters: Counters }
  /** The job's own code threw. */
  | { readonly kind: 'failed'; readonly why: string };

/** Returns undefined if `json` is not a valid result. */
export function parseResult(json: Json | undefined): Result | undefined {
  if (!isObject(json)) return undefined;
  const { failed, parts: list, counters } = json;
  if (typeof failed === 'string') return { kind: 'failed', why: failed };
  if (!Array.isArray(list) || !isObject(counters)) return undefined;
  const parts = list.map((part: Json) => parsePart(part));
  const [lines, pairs, keys, outputCount] = COUNTER_NAMES.map((name) => counters[name]);
  if (!parts.every((part) => part !== undefined)) return undefined;
  if (!isNumber(lines) || !isNumber(pairs) || !isNumber(keys) || !isNumber(outputCount)) return undefined;
  return { kind: 'output', parts, counters: { lines, pairs, keys, out: outputCount } };
}

/** Describes how `result` differs from the sequential result, or returns undefined if they match. */
export function describeDifference(result: Result, sequential: Result): string | undefined {
  if (sequential.kind === 'failed') {
    return result.kind === 'failed' ? undefined : `has an output, though the job fails: ${sequential.why}`;
  }
  if (result.kind === 'failed') return `failed, though the sequential run does not: ${result.why}`;
  return (
    partitionDifference(result, sequential) ??
    textDifference(result, sequential) ??
    counterDifference(result, sequential)
  );
}

type OutputResult = Extract<Result, { kind: 'output' }>;

/** Checks that each expected partition appears exactly once, and no other. */
function partitionDifference({ parts }: OutputResult, { parts: expected }: OutputResult): string | undefined {
  for (const { partition } of expected) {
    const times = parts.filter((part) => part.partition === partition).length;
    if (times === 0) return `lacks partition ${partition}`;
    if (times > 1) return `has partition ${partition} ${times} times`;
  }
  const foreign = parts.find(({ partition }) => !expected.some((part) => part.partition === partition));
  return foreign && `has partition ${foreign.partition}, but there are only ${expected.length} partitions`;
}

function textDifference({ parts }: OutputResult, { parts: expected }: OutputResult): string | undefined {
  for (const part of parts) {
    const right = expected.find(({ partition }) => partition === part.partition)!;
    if (part.text !== undefined && right.text !== undefined && part.text !== right.text)
      return `partition ${part.partition}, ${firstLine(part.text, right.text)}`;
    if (part.length !== right.length || part.crc !== right.crc)
      return `partition ${part.partition} has ${describeChecksum(part)}, the sequential run’s ${describeChecksum(right)}`;
  }
  return undefined;
}

function counterDifference(
  { counters }: OutputResult,
  { counters: expected }: OutputResult,
): string | undefined {
  const wrongCounter = COUNTER_NAMES.find((name) => counters[name] !== expected[name]);
  return (
    wrongCounter &&
    `counted ${counters[wrongCounter]} ${wrongCounter}, the sequential run ${expected[wrongCounter]}`
  );
}

/** Describes the first line on which two strings differ. */
function firstLine(found: string, expected: string): string {
  const one = found.split('\n');
  const other = expected.split('\n');
  const at = one.findIndex((line, index) => line !== other[index]);
  // One string may be a prefix of the other.
  const line = at < 0 ? one.length : at;
  return `line ${line + 1}: ${formatLine(one[line])} instead of ${formatLine(other[line])}`;
}

function formatLine(line: string | undefined): string {
  if (line === undefined) return 'an unfinished line';
  if (line === '') return 'the end';
  return JSON.stringify(line.length > 80 ? `${line.slice(0, 80)}…` : line);
}

function describeChecksum({ length, crc }: OutputPartition): string {
  return `${length} bytes with checksum ${crc}`;
}

function parsePart(json: Json): OutputPartition | undefined {
  if (!isObject(json)) return undefined;
  const { partition, length, crc, text } = json;
  if (!isNumber(partition) || !isNumber(length) || !isNumber(crc)) return undefined;
  if (text !== undefined && typeof text !== 'string') return undefined;
  return { partition, length, crc, text };
}

function isNumber(json: Json | undefined): json is number {
  return typeof json === 'number';
}
