/** Checks a history of the family `versioned` with a model that has only `init` and `step`. The exit code is that of `check`. */
import { assertLinearizable, ILLEGAL } from '../../harness/assert/index.ts';
import type { Json } from '../../history/op.ts';

interface State {
  readonly version: number;
  readonly value: Json;
}

const model = {
  name: 'versioned',
  init: (): State => ({ version: 0, value: null }),
  step(
    state: State,
    { f, value }: { f: string; value?: Json },
    output: { value?: State } | undefined,
  ): State | typeof ILLEGAL {
    const [expected, written] = f === 'swap' ? (value as readonly Json[]) : [state.value, value];
    if (expected !== state.value) return output === undefined ? state : ILLEGAL;
    const next = f === 'read' ? state : { version: state.version + 1, value: written! };
    if (output === undefined) return next;
    return output.value?.version === next.version && output.value.value === next.value ? next : ILLEGAL;
  },
};

await assertLinearizable(process.argv[2]!, model).catch((error: Error) => {
  process.exitCode = error.message.includes('not linearizable') ? 1 : 2;
});
