/** Listens to the search of a test, which prints nothing but the message of its failure. */
import { resolve } from 'node:path';
import type { ExplorationListener } from '../../../campaign/plans/exploration.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import type { ShownRun } from './message.ts';

export function createTestListener(): ExplorationListener & {
  readonly shownRun: () => ShownRun | undefined;
} {
  const verdicts = new Map<string, RunVerdict>();
  const ignore = (): void => undefined;
  let shown: ShownRun | undefined;

  return {
    onNote: ignore,
    onProgress: ignore,
    onWait: ignore,
    onRerun: ignore,
    onFinding: ignore,
    onFurtherFinding: ignore,
    onRecorded: ({ folder, verdict }) => void verdicts.set(resolve(folder), verdict),
    onShrunk({ folder, verdict, report }) {
      if (!verdict.interrupted) shown ??= { folder, verdict, signature: report.signature, shrink: report };
    },
    onUnshrunk(folder, signature) {
      const verdict = verdicts.get(resolve(folder));
      if (verdict?.verdict === 'invalid') shown ??= { folder, verdict, signature };
    },
    shownRun: () => shown,
  };
}
