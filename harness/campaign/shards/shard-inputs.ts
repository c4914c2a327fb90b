/**
 * Compares the files that the shards of a campaign have read. Shards of different programs do not add up to a test of
 * either. Other files may differ between two machines or builds without changing the program, so they are only mentioned.
 */
import { relative } from 'node:path';
import type { InputDigests } from '../../store/inputs.ts';
import { isInside } from '../../store/run-files.ts';

export interface InputDifference {
  readonly path: string;
  readonly shards: readonly [number, number];
  readonly isProgram: boolean;
}

const INCIDENTAL_FILE = /(?:^|\/)(?:\.git|\.gradle|\.\w*cache|__pycache__)\/|^\/(?:etc|proc|sys|run)\//;
const SYSTEM_FILE = /^\/(?:usr\/)?(?:lib(?:64)?|share)\//;
/** Executables, libraries and scripts. Archives such as jars are not among them, because they hold the time of their build. */
const PROGRAM_FILE =
  /(?:^|\/)[^./]+$|\.(?:so[.\d]*|test|out|bin|exe|wasm|class|py|[cm]?[jt]sx?|rb|sh|p[lm]|t|php|exs?|lua|\d+)$/;

/** Makes the paths independent of where the project is. Builds in `out` are compared by their sources instead. */
export function portableInputs(inputs: Iterable<readonly [string, string]>, out: string): InputDigests {
  return Object.fromEntries(
    [...inputs]
      .filter(([path, digest]) => digest !== '' && (!isInside(out, path) || relative(out, '.') === ''))
      .map(([path, digest]) => [isInside('.', path) ? relative('.', path) : path, digest] as const)
      .filter(([path]) => !INCIDENTAL_FILE.test(path)),
  );
}

/** Programs come first. */
export function inputDifferences(
  records: readonly { readonly shard: number; readonly inputs?: InputDigests | undefined }[],
): readonly InputDifference[] {
  const first = new Map<string, { readonly shard: number; readonly digest: string }>();
  const differences = new Map<string, InputDifference>();
  for (const { shard, inputs = {} } of records)
    for (const [path, digest] of Object.entries(inputs)) {
      const other = first.get(path);
      if (other === undefined) first.set(path, { shard, digest });
      else if (other.digest !== digest)
        differences.set(path, {
          path,
          shards: [other.shard, shard],
          isProgram: PROGRAM_FILE.test(path) && !SYSTEM_FILE.test(path),
        });
    }
  return [...differences.values()].sort((a, b) => Number(b.isProgram) - Number(a.isProgram));
}

export const describeInputDifference = ({ path, shards }: InputDifference): string =>
  `${path} differs between shards ${shards.join(' and ')}`;

/** Returns why the shards have no common verdict, if so. */
export function whyMixed([first]: readonly InputDifference[]): string | undefined {
  return first?.isProgram === true
    ? `the shards have tested different programs: ${describeInputDifference(first)}; run all of them on one build`
    : undefined;
}
