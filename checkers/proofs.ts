/**
 * Reads which operations prove an invalid result. The explanation, the report, the inspector, `debug` and `why` are given these, and
 * do not search for the violation again.
 */
import type { BreachDetails, RuleViolation } from './breaches.ts';
import { traitsOfCheck } from './catalogue.ts';
import { detailsOf, worstObjectOf } from './details.ts';
import { operationsInWording } from './named-operations.ts';
import type { RecordDetails } from './gfs/record-append.ts';
import type { RegionDetails } from './gfs/gfs-regions.ts';
import type { KeyDetails, LinearizableDetails, OperationDetails } from './linearizable/details.ts';
import type { MapReduceDetails } from './mapreduce/mapreduce-output.ts';
import { operationsOfElementProof, type ElementProof, type ElementProofs } from './objects/element-proofs.ts';
import type { ObjectsDetails } from './objects/objects.ts';
import type { SetFullDetails } from './objects/set-full.ts';
import type { AnswersDetails } from './run/answers.ts';
import type { UnreadableDetails } from './run/unreadable.ts';
import type { SessionDetails } from './sessions/sessions.ts';
import type { CitedOperations, ProofForm } from './traits.ts';
import type { CheckResult } from './types.ts';
import { getOwnProperty, listAt } from '../history/json.ts';
import type { Json } from '../history/op.ts';

/** A fresh result, or one that was read from a file. */
type Check = Pick<CheckResult, 'checker' | 'summary'> & { readonly details: unknown };

/** Op indices, of invocations or of completions. For an invariant or a crash, they are those of the host's entries. */
export interface ProofOperations {
  /** The operations whose results are wrong. A view that marks only one takes the first. */
  readonly failing: readonly number[];
  /** All operations of the proof, beginning with `failing`. */
  readonly involved: readonly number[];
  /** Further operations that an explanation may cite, such as the write that a stale read has seen. */
  readonly related: readonly number[];
  /** Set if the result has no stored proof, so the operations come from its wording. */
  readonly isFromWording?: true;
}

type Index = number | null | undefined;
type Draft = { readonly [Member in 'failing' | 'involved' | 'related']?: readonly Index[] };

/** Returns the proofs of an invalid result, such as one for each key. The first is that of its first anomaly. */
export function proofsOf(check: Check): readonly ProofOperations[] {
  const drafts = storedProofsOf(check);
  if (drafts !== undefined) return drafts.map(completed);
  return [{ ...completed(operationsInWording(check)), isFromWording: true }];
}

/** Returns the operations that prove the first anomaly. Some proofs have none, such as a line of a log. */
export const operationsOfProof = (check: Check): ProofOperations => proofsOf(check)[0] ?? completed({});

/** A stored verdict is untrusted, and its indices appear in commands. */
function completed({ failing = [], involved = [], related = [] }: Draft): ProofOperations {
  const distinct = (indices: readonly Index[]): number[] =>
    [...new Set(indices)].filter(Number.isSafeInteger) as number[];
  return {
    failing: distinct(failing),
    involved: distinct([...failing, ...involved]),
    related: distinct(related),
  };
}

/**
 * Returns undefined if the details lack the proof, as those of an old or edited `verdict.json` may. A reader then fails with a TypeError.
 * So does one with a mistake, which must not cost the user a verdict: `same-operation.test.ts` requires that no fresh result falls back.
 */
function storedProofsOf(check: Check): readonly Draft[] | undefined {
  const { proof } = traitsOfCheck(check.checker);
  const cited = getOwnProperty(check.details, 'cited') as CitedOperations | undefined;
  if (cited !== undefined) return [cited];
  if (proof === undefined) return [];

  try {
    return READERS[proof](check);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

/** Each may throw a TypeError if the details have another shape. */
const READERS: { readonly [Form in ProofForm]: (check: Check) => readonly Draft[] | undefined } = {
  breaches: (check) => [endingInFailure(firstBreachOf(check).ops)],
  elements(check) {
    const { proof } = firstElementProofOf(check);
    if (proof !== undefined) {
      const involved = operationsOfElementProof(proof);
      return [
        {
          failing: [proof.class === 'duplicated' ? (proof.reads[1] ?? proof.reads[0]) : proof.read],
          involved,
        },
      ];
    }
    const { order } = worstDetailsOf<Partial<SetFullDetails>>(check);
    if (order == null) return undefined;
    return [endingInFailure(order.kind === 'reversed' ? [order.first, order.second] : order.reads)];
  },
  counterexample: proofsOfKeys,
  'wrong token': proofsOfKeys,
  conflict(check) {
    const { conflict, blocked } = detailsOf([check], 'sequential')!;
    return [endingInFailure((conflict?.length ? conflict : blocked).map(({ invoke }) => invoke))];
  },
  sessions: ({ details }) => (details as SessionDetails).proofs.map(proofOfTable),
  dependencies(check) {
    const { broken, others = [] } = detailsOf([check], 'transactions')!;
    return [...broken, ...others].map(({ transactions, failing }) => {
      const involved = transactions.map(({ begin }) => begin).sort((a, b) => a - b);
      // Without a cited read, the latest transaction completes the cycle.
      return { failing: [failing ?? involved.at(-1)], involved };
    });
  },
  'lost appends'(check) {
    const { first } = detailsOf([check], 'durability')!.lost;
    return [{ failing: [first[0]!.read], involved: first.flatMap(({ op, read }) => [op, read]) }];
  },
  'wrong total'(check) {
    const { errors, proof } = worstObjectOf([check], 'bank')!.details;
    return [
      {
        failing: [errors.first[0]!.invoked],
        involved: [proof?.previous, proof?.transfer, proof?.last.invoked],
      },
    ];
  },
  bounds(check) {
    const { errors, additions } = worstObjectOf([check], 'counter')!.details;
    return [{ failing: [errors.first[0]!.invoked], involved: [additions?.certain.last] }];
  },
  'wrong sums'(check) {
    const { wrong, nodes, additions } = detailsOf([check], 'final-sum')!;
    return [{ failing: wrong.map((node) => nodes[node]!.index), involved: [additions?.certain.last] }];
  },
  'earlier time'(check) {
    const { before, after } = worstObjectOf([check], 'ticks')!.details.backwards.first[0]!;
    return [endingInFailure([before, after])];
  },
  'repeated id'(check) {
    const involved = worstObjectOf([check], 'unique-ids')!.details.duplicated.first[0]!.to.map(
      ({ index }) => index,
    );
    return [{ failing: [involved[1]], involved }];
  },
  'wrong echo': (check) => [{ failing: [worstObjectOf([check], 'echo')!.details.wrong.first[0]!.index] }],
  'wrong answer': ({ details }) => [{ failing: [(details as AnswersDetails).wrong.first[0]!.index] }],
  'wrong output': (check) => [endingInFailure(worstDetailsOf<MapReduceDetails>(check).violations[0]!.ops)],
  'wrong region'(check) {
    const { read, write, after, other } = worstDetailsOf<RegionDetails>(check).bad.first[0]!;
    return [{ failing: [read], involved: [write, after, other] }];
  },
  'wrong record'(check) {
    const { read, append } = worstDetailsOf<RecordDetails>(check).bad.first[0]!;
    return [{ failing: [read], involved: [append] }];
  },
  'unreadable key'({ details }) {
    const { written, failed } = (details as UnreadableDetails).unreadable.first[0]!;
    return [endingInFailure([written, failed])];
  },
  // A user's check may name its operations only in its summary.
  'own choice'({ details }) {
    const invocations = listAt(details as Json, 'conflict').map(
      (one) => getOwnProperty(one, 'invoke') as Index,
    );
    return invocations.length === 0 ? undefined : [endingInFailure(invocations)];
  },
  trials: (check) =>
    detailsOf([check], 'races')!.proofs.map(({ rows }) => ({
      failing: rows.filter(({ differs }) => differs).map(({ index }) => index),
      involved: rows.map(({ index }) => index),
    })),
  // The evidence is the system's own data, in which an `index` may be a position in a log.
  statuses: (check) =>
    detailsOf([check], 'invariants')!
      .invariants.flatMap(({ broken }) => broken ?? [])
      .sort((a, b) => a.index - b.index)
      .map(({ index, evidence }) => ({
        failing: [index],
        involved: listAt(evidence, 'observations')
          .filter((one) => getOwnProperty(one, 'fields') !== undefined)
          .map((one) => getOwnProperty(one, 'index') as Index),
      })),
  exits: (check) =>
    detailsOf([check], 'nodes')!
      .ended.filter(({ isCrash, failedRestart }) => isCrash ?? failedRestart)
      .map(({ index }) => ({ failing: [index] })),
  cited: () => undefined,
  stall: () => undefined,
  outage: () => undefined,
  rows: () => [],
  differences: () => [],
  'log lines': () => [],
};

const endingInFailure = (involved: readonly Index[]): Draft => ({ failing: involved.slice(-1), involved });

const worstDetailsOf = <Details>({ details }: Check): Details =>
  (details as ObjectsDetails).objects[0]!.details as Details;

function proofsOfKeys({ details }: Check): readonly Draft[] | undefined {
  const proofOfKey = ({ counterexample, unexplained }: KeyDetails): readonly Draft[] =>
    counterexample ? [proofOfTable(counterexample)] : unexplained ? [{ failing: [unexplained.invoke] }] : [];
  const proofs = (details as LinearizableDetails).keys
    .filter(({ verdict }) => verdict === 'invalid')
    .flatMap(proofOfKey);
  return proofs.length === 0 ? undefined : proofs;
}

function proofOfTable(table: {
  readonly blocked: number;
  readonly operations: readonly OperationDetails[];
  readonly related?: readonly number[];
}): Draft {
  const { blocked, operations, related = [] } = table;
  return { failing: [blocked], involved: operations.map(({ invoke }) => invoke), related };
}

export function firstBreachOf({ details }: Check): RuleViolation {
  const all = details as BreachDetails | ObjectsDetails<BreachDetails>;
  return ('objects' in all ? all.objects[0]!.details! : all).breaches.first[0]!;
}

export function firstElementProofOf({ details }: Check): {
  readonly key: string;
  readonly proof: ElementProof | undefined;
} {
  const worst = (details as ObjectsDetails<ElementProofs>).objects[0]!;
  return { key: worst.key, proof: worst.details?.proofs?.[0] };
}
