/**
 * The view of a history against which tests verify each sentence of an explanation. Shares no code with the
 * explanations.
 */
import type { Json, Op } from '../../../../history/op.ts';

export interface Record {
  readonly op: number;
  /** Index of the completion; Infinity if the outcome is unknown. */
  readonly end: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly process: unknown;
  readonly node: string | undefined;
  readonly f: string;
  readonly key: string | undefined;
  readonly value: Json;
  readonly result: Json;
  /** The invocation time in seconds, as explanations print it. */
  readonly invocationTime: string;
  readonly completionTime: string;
}

export const secondsOf = ({ time }: Op): string => (time / 1e9).toFixed(3);

export function recordsOf(ops: readonly Op[]): readonly Record[] {
  return ops.flatMap((op, at): Record[] => {
    if (op.type !== 'invoke' || typeof op.process !== 'number') return [];
    const completion = ops.slice(at + 1).find(({ process }) => process === op.process);
    const type = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
    return [
      {
        op: op.index,
        end: type === 'info' ? Infinity : completion!.index,
        type,
        process: op.process,
        node: completion?.node,
        f: op.f,
        key: op.key,
        value: op.value ?? null,
        result: completion?.value ?? null,
        invocationTime: secondsOf(op),
        completionTime: completion === undefined ? '' : secondsOf(completion),
      },
    ];
  });
}

/**
 * A pattern for one form of sentence, and a test that such a sentence is true. The test receives the pattern's groups
 * in `found`.
 */
export type SentenceCheck<Context> = readonly [
  RegExp,
  (found: readonly string[], context: Context) => boolean,
];

/** Returns the sentences that are false, and those that no claim covers, so that a new sentence needs a new claim. */
export function unverifiedSentences<Context>(
  sentences: readonly string[],
  claims: readonly SentenceCheck<Context>[],
  context: Context,
): readonly string[] {
  return sentences.flatMap((sentence) => {
    const results = claims.flatMap(([pattern, holds]) => {
      const match = pattern.exec(sentence);
      return match === null ? [] : [holds(match.slice(1), context)];
    });
    if (results.length === 0) return [`no claim covers: ${sentence}`];
    return results.includes(false) ? [`false: ${sentence}`] : [];
  });
}
