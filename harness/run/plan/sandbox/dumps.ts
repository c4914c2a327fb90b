/** Decides which dumps of a finished run are worth keeping, and unwinds them. */
import { detailsOf } from '../../../../checkers/details.ts';
import { pruneDumps, readDumps, unwindDumps, type Dump, writeDumps } from '../../../../tracer/index.ts';
import { readSurroundings } from '../../../store/surroundings.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { readExceptionStack } from '../../../judge/explain/service/exception-stack.ts';

/** Removes the dumps that explain nothing, such as that of a node that halted as expected after a disk fault. */
export function dropIrrelevantDumps(
  folder: string,
  { verdict, checks }: Pick<RunVerdict, 'verdict' | 'checks'>,
): void {
  const details = detailsOf(checks, 'nodes');
  pruneDumps(folder, ({ cause, node, signal }) => {
    if (verdict === 'valid' || cause !== 'crash') return verdict !== 'valid';
    const ends = details?.ended.filter((end) => end.node === node) ?? [];
    const isReported =
      ends.some(({ because }) => because === null) || details?.logged?.some((crash) => crash.node === node);
    return isReported === true || (signal !== undefined && ends.length === 0);
  });
}

/** After an uncaught exception, the native stack shows only how the interpreter exits. */
export function addExceptionStacks(folder: string, { checks }: Pick<RunVerdict, 'checks'>): void {
  const ends = detailsOf(checks, 'nodes')?.ended ?? [];
  const dumps = ends.length === 0 ? [] : readDumps(folder);
  const withStack = (dump: Dump): Dump => {
    const end = ends.findLast(({ node }) => node === dump.node);
    const isExit =
      end !== undefined &&
      dump.event.startsWith('exited') &&
      dump === dumps.findLast(({ node }) => node === dump.node);
    const frames = isExit ? readExceptionStack(folder, end) : [];
    if (frames.length === 0) return dump;
    return {
      ...dump,
      threads: dump.threads.map((thread) => (thread.isInvolved ? { ...thread, frames } : thread)),
    };
  };
  if (dumps.length > 0) writeDumps(folder, dumps.map(withStack));
}

export async function unwindRunStacks(folder: string): Promise<readonly Dump[]> {
  if (readDumps(folder).length === 0) return [];
  const { path, shownAs } = readSurroundings(folder)?.project ?? {};
  return unwindDumps(folder, path === undefined || shownAs === undefined ? undefined : { path, shownAs });
}

const unwoundSignatures = new Set<string>();

/** For a campaign: unwinds only the first run of this process with each finding, or with no verdict. */
export async function unwindStacksForNewFindings({
  folder,
  verdict,
}: {
  readonly folder: string;
  readonly verdict: RunVerdict;
}): Promise<void> {
  const keys = [verdict.verdict, ...(verdict.findings ?? []).map(({ signature }) => signature)];
  if (keys.every((key) => unwoundSignatures.has(key)) || readDumps(folder).length === 0) return;
  for (const key of keys) unwoundSignatures.add(key);
  await unwindRunStacks(folder);
}
