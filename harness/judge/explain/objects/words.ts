/** What the wording of a claim is given beside the claim. It knows only the operations that the proof holds. */
import type { Claim } from '../../../../checkers/linearizable/reasons/reason.ts';
import type { ObservedOperation } from '../../../../checkers/observed.ts';

export interface Cast {
  readonly failing: ObservedOperation;
  find(index: number): ObservedOperation;
  /** Such as `process 3's write of 7 (op 12)`. */
  name(index: number): string;
  /** Such as `process 3 at 0.040 s (op 12)`. */
  who(index: number): string;
  /** Such as `acknowledged at 0.030 s, 10.0 ms before the read began`. */
  acknowledged(index: number): string;
}

export type Words = {
  readonly [Kind in Claim['is']]: (claim: Claim<Kind>, cast: Cast) => string | readonly string[];
};
