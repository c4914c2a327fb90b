/** Layers of a grow-only set. A layer holds the elements that were added between two consecutive observed sets. */
import { refutedBy, type AlgorithmResult } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { ElementKey } from '../model.ts';

/**
 * An operation on the set. The operation must take effect between `earliestTime` and `latestTime`; `evidenceIds` lists the ids
 * of the operations that set those bounds.
 */
export interface SetStep {
  readonly id: number;
  readonly earliestTime: number;
  readonly latestTime: number;
  readonly evidenceIds: readonly number[];
}

export interface SetRead {
  readonly step: SetStep;
  readonly elements: readonly ElementKey[];
}

/** An operation with its layer number. Insertions have even numbers starting at 2, and reads have odd numbers. */
interface LayeredStep {
  readonly step: SetStep;
  readonly layer: number;
}

export interface Layers {
  readonly kind: 'layers';
  /** Sorted by layer, then by earliest start. */
  readonly steps: readonly LayeredStep[];
  /** Returns the smallest read that saw the insertions of layer `earlier` but not those of layer `later`. */
  readBetween(earlier: number, later: number): SetStep | undefined;
}

/** Assigns each insertion to the layer of the smallest read that saw it, or to the last layer if no read did. */
export function assignLayers(
  inserts: ReadonlyMap<ElementKey, SetStep>,
  reads: readonly SetRead[],
  budget: Budget,
): Layers | AlgorithmResult {
  const bySize = [...reads].sort((a, b) => a.elements.length - b.elements.length);
  const numbers = new Map<ElementKey, number>();
  for (const element of inserts.keys()) numbers.set(element, numbers.size);
  const layerOf = new Int32Array(inserts.size);
  const lastFound = new Int32Array(inserts.size).fill(-1);
  const steps: LayeredStep[] = [];
  let layer = 0;
  let size = 0;
  for (const [i, { step, elements }] of bySize.entries()) {
    if (elements.length > size) layer += 2;
    let missing = size;
    for (const element of elements) {
      budget.tick();
      const insert = numbers.get(element);
      if (insert === undefined) return refutedBy('never supplied', [step.id]);
      if (lastFound[insert] === i) return undecidedForDuplicate(step, element);
      lastFound[insert] = i;
      if (layerOf[insert] !== 0) missing--;
      else {
        layerOf[insert] = layer;
        steps.push({ step: inserts.get(element)!, layer });
      }
    }
    // The reads do not form a chain: this read is at least as large as the previous read, but lacks one of its
    // elements.
    if (missing > 0) return refutedBy('cycle', [bySize[i - 1]!.step.id, step.id]);
    steps.push({ step, layer: layer + 1 });
    size = elements.length;
  }
  let number = 0;
  for (const step of inserts.values())
    if (layerOf[number++] === 0 && step.latestTime < Infinity) steps.push({ step, layer: layer + 2 });
  steps.sort((a, b) => a.layer - b.layer || a.step.earliestTime - b.step.earliestTime);
  const readBetween = (earlier: number, later: number): SetStep | undefined => {
    if (earlier % 2 !== 0 || later % 2 !== 0) return undefined;
    return steps.find((other) => other.layer === earlier + 1 && other.layer < later)?.step;
  };
  return { kind: 'layers', steps, readBetween };
}

function undecidedForDuplicate({ id }: SetStep, element: ElementKey): AlgorithmResult {
  return { kind: 'undecided', why: `operation ${id} saw ${element} more than once` };
}
