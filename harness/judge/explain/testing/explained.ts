/** Test helpers that check a small history with the real checker and return the explanation. */
import type { ModelOptions } from 'porcupine-ts';
import { detailsOf } from '../../../../checkers/details.ts';
import { LinearizabilityChecker } from '../../../../checkers/linearizable/linearizable.ts';
import { createModelByName } from '../../../../checkers/linearizable/models.ts';
import { ReasonFinder } from '../../../../checkers/linearizable/reasons/finder.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import type { Json, Op, OpType } from '../../../../history/op.ts';
import type { Explanation } from '../index.ts';
import { Explainer } from '../linearizable.ts';

/**
 * Parses one op per line, 10 ms apart. `0 enqueue 7` is an invocation by process 0, and `0 ok`, `0 fail timeout` or `0
 * info` is its completion. A result follows `ok` as JSON. A key follows the function name, as `@x`.
 */
export function historyOf(lines: readonly string[]): Op[] {
  const doing = new Map<number, { readonly f: string; readonly key?: string; readonly value?: Json }>();
  return lines.map((line, index): Op => {
    const [, processText, word, key, rest] = /^(\d+) (\S+)(?: @(\S+))?(?: (.+))?$/.exec(line)!;
    const process = Number(processText);
    const at = { index, time: index * 1e7 };
    if (word === 'ok' || word === 'fail' || word === 'info') {
      const { value: _, ...requestFields } = doing.get(process)!;
      const resultFields =
        rest === undefined ? {} : word === 'ok' ? { value: JSON.parse(rest) as Json } : { error: rest };
      return { ...at, process, type: word as OpType, ...requestFields, ...resultFields };
    }
    const request = {
      f: word!,
      ...(key !== undefined && { key }),
      ...(rest !== undefined && { value: JSON.parse(rest) as Json }),
    };
    doing.set(process, request);
    return { ...at, process, type: 'invoke', ...request };
  });
}

/** Returns undefined if the history is valid. */
export async function explainHistory(
  model: string,
  ops: readonly Op[],
  options: ModelOptions = {},
): Promise<Explanation | undefined> {
  const checker = new LinearizabilityChecker(createModelByName(model, options)!);
  for (const op of ops) checker.push(op);
  const result = await checker.finish();
  if (result.details === null) return undefined;
  if (result.verdict === 'unknown') throw new Error(result.summary);
  const explainer = Explainer.forChecks([result]);
  for (const op of ops) explainer?.push(op);
  const { topics: _, ...explanation } = explainer?.finish() ?? {};
  return explainer && (explanation as Explanation);
}

/** Returns a copy of a result of `linearizable` whose reasons come from `ops`, with `contextSize` operations around each violation. */
export function withReasonsFrom(ops: readonly Op[], result: CheckResult, contextSize: number): CheckResult {
  const copy = structuredClone(result);
  const finder = new ReasonFinder(detailsOf([copy], 'linearizable')!, contextSize);
  for (const op of ops) finder.push(op);
  finder.finish();
  return copy;
}
