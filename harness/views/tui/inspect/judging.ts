/**
 * Checks a history that has no verdict by running `faultline check` in a child process, which keeps the inspector
 * responsive and its memory use low.
 */
import { execa } from 'execa';
import { fileURLToPath } from 'node:url';
import type { Model, ModelOptions, Value } from 'porcupine-ts';
import { z } from 'zod';
import { createModelByName } from '../../../../checkers/linearizable/models.ts';
import { isStream, openInputCopy } from '../../../../history/read-once.ts';
import { workloads } from '../../../../workloads/index.ts';
import { builtModule } from '../../../../platform/node/built.ts';
import type { RunVerdict } from '../../../store/verdict.ts';

const CLI_PATH = fileURLToPath(builtModule(import.meta.url, '../../../cli/main'));

/** The results of checking a history, either from the run's verdict or from `judgeHistory`. */
export type CheckFindings = Pick<RunVerdict, 'verdict' | 'ops' | 'checks' | 'explanation'>;

export type FindingsOrProblem =
  | { readonly findings: CheckFindings; readonly model: Model | undefined }
  /** The error message from `check`. */
  | { readonly problem: string };

/** The fields of the `check --json` output that are used here. */
const checkOutputSchema = z.object({
  model: z.string(),
  meaning: z.object({
    initial: z.object({ value: z.unknown() }),
    nilReads: z.object({ value: z.enum(['initial', 'unknown']) }),
  }),
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  ops: z.number(),
  checks: z.array(z.unknown()),
  explanation: z.unknown(),
});

/**
 * `path` is a run folder or a history file, and `checkArguments` holds extra arguments for `check`. Rejects only if the process
 * cannot be started.
 */
export async function judgeHistory(
  path: string,
  checkArguments: readonly string[],
  signal: AbortSignal,
): Promise<FindingsOrProblem> {
  // The cast is safe: execa accepts any descriptor, but its types list only the first few.
  const copy = isStream(path) ? ((await openInputCopy(path)) as 3) : undefined;
  const { stdout, stderr, isCanceled } = await execa(
    process.execPath,
    [CLI_PATH, 'check', copy === undefined ? path : '-', '--json', ...checkArguments],
    { reject: false, stdin: copy ?? 'ignore', cancelSignal: signal, maxBuffer: 2 ** 29 },
  );
  if (isCanceled) return { problem: 'cancelled' };
  let json: unknown;
  try {
    json = JSON.parse(stdout);
  } catch {
    const problem = stderr.trim().replace(/^faultline: /, '') || 'the check returned no result';
    // In `inspect`, the `--key` option of `check` is called `--keys`.
    return { problem: problem.replaceAll('--key ', '--keys ') };
  }
  const read = checkOutputSchema.safeParse(json);
  if (!read.success)
    return { problem: `the check returned a result in an unknown format: ${read.error.message}` };
  const { model, meaning, verdict, ops, checks, explanation } = read.data;
  return {
    // The cast is safe because the output comes from this same program.
    findings: { verdict, ops, checks, explanation } as CheckFindings,
    model: recreateModel(model, meaning),
  };
}

/** Recreates the model that `check` used. */
function recreateModel(
  name: string,
  { initial, nilReads }: z.infer<typeof checkOutputSchema>['meaning'],
): Model | undefined {
  const options: ModelOptions = {
    ...(initial.value !== null && { initial: initial.value as Value }),
    ...(nilReads.value === 'unknown' && { nullReads: 'unknown' }),
  };
  return createModelByName(name, options) ?? workloads[name]?.model;
}
