/** Reads which operations prove an invalid result. An explanation is given these, and does not search for the violation again. */
import type { BreachDetails, RuleViolation } from './breaches.ts';
import { traitsOfCheck } from './catalogue.ts';
import { detailsOf, worstObjectOf } from './details.ts';
import type { LinearizableDetails } from './linearizable/details.ts';
import { operationsOfElementProof, type ElementProof, type ElementProofs } from './objects/element-proofs.ts';
import type { ObjectsDetails } from './objects/objects.ts';
import type { SessionDetails } from './sessions/sessions.ts';
import type { CheckResult } from './types.ts';

/**
 * Returns the op indices, of invocations or of completions, that prove the first anomaly. Returns none if the proof has no
 * client operations, or if the check only names them in its summary.
 */
export function operationsOfProof(check: CheckResult): readonly number[] {
  return citedBy(check).filter((index) => typeof index === 'number');
}

function citedBy(check: CheckResult): readonly (number | null | undefined)[] {
  const invocationsOf = (operations?: readonly { readonly invoke: number }[] | null): readonly number[] =>
    operations?.map(({ invoke }) => invoke) ?? [];

  switch (traitsOfCheck(check.checker).proof) {
    case 'breaches':
      return firstBreachOf(check).ops;
    case 'elements': {
      const { proof } = firstElementProofOf(check);
      return proof === undefined ? [] : operationsOfElementProof(proof);
    }
    case 'counterexample':
    case 'wrong token': {
      const { operations, related = [] } =
        (check.details as LinearizableDetails | null)?.keys?.[0]?.counterexample ?? {};
      return [...invocationsOf(operations), ...related];
    }
    case 'conflict':
      return invocationsOf(detailsOf([check], 'sequential')?.conflict);
    case 'sessions':
      return invocationsOf((check.details as SessionDetails).proofs[0]!.operations);
    case 'lost appends':
      return detailsOf([check], 'durability')!.lost.first.flatMap(({ op, read }) => [op, read]);
    case 'wrong total': {
      const { errors, proof } = worstObjectOf([check], 'bank')!.details;
      return [errors.first[0]!.invoked, proof?.previous, proof?.transfer, proof?.last.invoked];
    }
    case 'bounds': {
      const { errors, additions } = worstObjectOf([check], 'counter')!.details;
      return [errors.first[0]!.invoked, additions?.certain.last];
    }
    case 'wrong sums': {
      const { wrong, nodes, additions } = detailsOf([check], 'final-sum')!;
      return [...wrong.map((node) => nodes[node]!.index), additions?.certain.last];
    }
    case 'earlier time': {
      const { before, after } = worstObjectOf([check], 'ticks')!.details.backwards.first[0]!;
      return [before, after];
    }
    case 'repeated id':
      return worstObjectOf([check], 'unique-ids')!.details.duplicated.first[0]!.to.map(({ index }) => index);
    case 'wrong echo':
      return [worstObjectOf([check], 'echo')!.details.wrong.first[0]!.index];
    default:
      return [];
  }
}

export function firstBreachOf({ details }: CheckResult): RuleViolation {
  const all = details as BreachDetails | ObjectsDetails<BreachDetails>;
  return ('objects' in all ? all.objects[0]!.details! : all).breaches.first[0]!;
}

export function firstElementProofOf({ details }: CheckResult): {
  readonly key: string;
  readonly proof: ElementProof | undefined;
} {
  const worst = (details as ObjectsDetails<ElementProofs>).objects[0]!;
  return { key: worst.key, proof: worst.details?.proofs?.[0] };
}
