/** The queued changes of a stored file, and how they are batched. */
import type { DiskToken } from '../../../../systems/contract.ts';
import { concatenateShortPieces } from './write-at.ts';

export type FileStep =
  | { readonly kind: 'append'; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly size: number }
  | { readonly kind: 'sync'; readonly token: DiskToken }
  | { readonly kind: 'replace'; readonly token: DiskToken; readonly bytes: Uint8Array }
  | { readonly kind: 'remove' };

export function countSyncs(steps: readonly FileStep[]): number {
  return steps.filter(({ kind }) => kind === 'sync' || kind === 'replace').length;
}

/** Returns the number of leading steps that can run as one batch. */
export function batchLength(steps: readonly FileStep[]): number {
  const group = (step: FileStep | undefined) =>
    step?.kind === 'replace' || step?.kind === 'remove' ? step.kind : 'extend';
  const end = steps.findIndex((step) => group(step) !== group(steps[0]));
  return end === -1 ? steps.length : end;
}

type MergedStep =
  | { readonly kind: 'append'; readonly pieces: readonly Uint8Array[] }
  | (FileStep & { readonly kind: 'truncate' });

/** Yields a batch's appends and truncations, merging adjacent appends. */
export function* mergeAppends(batch: readonly FileStep[]): Generator<MergedStep> {
  let parts: Uint8Array[] = [];
  for (const step of batch) {
    if (step.kind === 'append') parts.push(step.bytes);
    else if (step.kind === 'truncate') {
      if (parts.length > 0) yield { kind: 'append', pieces: concatenateShortPieces(parts) };
      parts = [];
      yield step;
    }
  }
  if (parts.length > 0) yield { kind: 'append', pieces: concatenateShortPieces(parts) };
}
