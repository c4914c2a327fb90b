/**
 * Reads which operations prove an invalid result. The explanation, the report, the inspector, `debug` and `why` are given these, and
 * do not search for the violation again.
 */
import { listAt } from '../history/json.ts';
import type { BreachDetails, RuleViolation } from './breaches.ts';
import { traitsOfCheck } from './catalogue.ts';
import type { DetailsByChecker, ObjectDetailsByChecker } from './details.ts';
import type { CitedObservation } from './invariants/status/observation.ts';
import { operationsInWording } from './named-operations.ts';
import type { RecordDetails } from './gfs/record-append.ts';
import type { RegionDetails } from './gfs/gfs-regions.ts';
import type { CounterexampleDetails, LinearizableDetails } from './linearizable/details.ts';
import type { MapReduceDetails } from './mapreduce/mapreduce-output.ts';
import type { ElementProof, ElementProofs, SourceProof } from './objects/element-proofs.ts';
import type { ObjectsDetails } from './objects/objects.ts';
import type { SetFullDetails } from './objects/set-full.ts';
import type { AnswersDetails } from './run/answers.ts';
import type { UnreadableDetails } from './run/unreadable.ts';
import type { SessionDetails } from './sessions/sessions.ts';
import type { CitedOperations, ProofForm } from './traits.ts';
import type { CheckResult } from './types.ts';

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
  /** The invocation of the write that is lost, if the proof may also have one that survived. */
  readonly lost?: number;
  /** Set if the result has no stored proof, so the operations come from its wording. */
  readonly isFromWording?: true;
}

type Index = number | null | undefined;
type Draft = { readonly [Member in 'failing' | 'involved' | 'related']?: readonly Index[] } & {
  readonly lost?: Index;
};

/**
 * Details as an old or edited `verdict.json` may have them: any part can be absent, and a list may be none. The type makes a
 * reader use `?.` and `list`, so that none can throw.
 */
type Stored<T> =
  | null
  | undefined
  | (T extends readonly (infer Item)[]
      ? { readonly [at: number]: Stored<Item> }
      : T extends object
        ? { readonly [Name in keyof T]?: Stored<T[Name]> }
        : T);

type ObjectDetails<Name extends keyof ObjectDetailsByChecker> = ObjectDetailsByChecker[Name];

/** Returns the proofs of an invalid result, such as one for each key. The first is that of its first anomaly. */
export function proofsOf(check: Check): readonly ProofOperations[] {
  const { proof } = traitsOfCheck(check.checker);
  const cited = stored<{ cited: CitedOperations }>(check)?.cited;
  if (cited != null) return [completed({ failing: list(cited.failing), involved: list(cited.involved) })];
  const read = proof && READERS[proof];
  if (read === undefined) return [];

  const proofs = read(check).map(completed);
  if (proofs.some(({ involved }) => involved.length > 0)) return proofs;
  return [{ ...completed(operationsInWording(check)), isFromWording: true }];
}

/** Returns the operations that prove the first anomaly. Some proofs have none, such as a line of a log. */
export const operationsOfProof = (check: Check): ProofOperations => proofsOf(check)[0] ?? completed({});

/** A stored verdict is untrusted, and its indices appear in commands. */
function completed({ failing = [], involved = [], related = [], lost }: Draft): ProofOperations {
  const distinct = (indices: readonly Index[]): number[] =>
    [...new Set(indices)].filter(Number.isSafeInteger) as number[];
  return {
    failing: distinct(failing),
    involved: distinct([...failing, ...involved]),
    related: distinct(related),
    ...(Number.isSafeInteger(lost) && { lost: lost! }),
  };
}

const stored = <Details>({ details }: Check): Stored<Details> => details as Stored<Details>;
const list = <Item>(items: { readonly [at: number]: Item } | null | undefined): readonly Item[] =>
  Array.isArray(items) ? items : [];
/** For a checker that judges each key separately, the details of the key with the worst verdict. */
const worst = <Details>(check: Check): Stored<Details> =>
  stored<ObjectsDetails>(check)?.objects?.[0]?.details as Stored<Details>;
const endingInFailure = (involved: readonly Index[]): Draft => ({ failing: involved.slice(-1), involved });

/**
 * Says, for each form of proof, where a result's details list its operations. If that gives none, `proofsOf` takes those that the
 * result mentions, as in "op 12", so `() => []` means "always those". `undefined` marks a proof that is not made of
 * operations, such as a line of a log.
 */
const READERS: { readonly [Form in ProofForm]: ((check: Check) => readonly Draft[]) | undefined } = {
  breaches(check) {
    const { breaches } = worst<BreachDetails>(check) ?? stored<BreachDetails>(check) ?? {};
    return [endingInFailure(list(breaches?.first?.[0]?.ops))];
  },
  elements(check) {
    const { proofs, order } = worst<ElementProofs & SetFullDetails>(check) ?? {};
    if (proofs?.[0] != null) return [proofOfElement(proofs[0])];
    if (order?.kind === 'reversed') return [endingInFailure([order.first, order.second])];
    return [endingInFailure(list((order as Stored<{ reads: readonly number[] }>)?.reads))];
  },
  counterexample: proofsOfKeys,
  'wrong token': proofsOfKeys,
  conflict(check) {
    const { conflict, blocked } = stored<DetailsByChecker['sequential']>(check) ?? {};
    const involved = list(conflict?.[0] ? conflict : blocked).map((one) => one?.invoke);
    const related = list(conflict).flatMap((one) => [one?.after, one?.writer]);
    return [{ ...endingInFailure(involved), related }];
  },
  sessions: (check) => list(stored<SessionDetails>(check)?.proofs).map(proofOfTable),
  dependencies(check) {
    const { broken, others } = stored<DetailsByChecker['transactions']>(check) ?? {};
    return [...list(broken), ...list(others)].map((proof) => {
      const involved = list(proof?.transactions)
        .map((one) => one?.begin)
        .filter((begin) => typeof begin === 'number')
        .sort((a, b) => a - b);
      // Without a cited read, the latest transaction completes the cycle.
      return { failing: [proof?.failing ?? involved.at(-1)], involved };
    });
  },
  'lost appends'(check) {
    const lost = list(stored<DetailsByChecker['durability']>(check)?.lost?.first);
    return [{ failing: [lost[0]?.read], involved: lost.flatMap((one) => [one?.op, one?.read]) }];
  },
  'wrong total'(check) {
    const { errors, proof } = worst<ObjectDetails<'bank'>>(check) ?? {};
    const involved = [proof?.previous, proof?.transfer, proof?.last?.invoked];
    return [{ failing: [errors?.first?.[0]?.invoked], involved }];
  },
  bounds(check) {
    const { errors, additions } = worst<ObjectDetails<'counter'>>(check) ?? {};
    return [{ failing: [errors?.first?.[0]?.invoked], involved: [additions?.certain?.last] }];
  },
  'wrong sums'(check) {
    const { wrong, nodes, additions } = stored<DetailsByChecker['final-sum']>(check) ?? {};
    const failing = list(wrong).map((node) => (typeof node === 'string' ? nodes?.[node]?.index : undefined));
    return [{ failing, involved: [additions?.certain?.last] }];
  },
  'earlier time'(check) {
    const step = worst<ObjectDetails<'ticks'>>(check)?.backwards?.first?.[0];
    return [endingInFailure([step?.before, step?.after])];
  },
  'repeated id'(check) {
    const copies = worst<ObjectDetails<'unique-ids'>>(check)?.duplicated?.first?.[0]?.to;
    const involved = list(copies).map((one) => one?.index);
    return [{ failing: [involved[1]], involved }];
  },
  'wrong echo': (check) => [{ failing: [worst<ObjectDetails<'echo'>>(check)?.wrong?.first?.[0]?.index] }],
  'wrong answer': (check) => [{ failing: [stored<AnswersDetails>(check)?.wrong?.first?.[0]?.index] }],
  'wrong output': (check) => [endingInFailure(list(worst<MapReduceDetails>(check)?.violations?.[0]?.ops))],
  'wrong region'(check) {
    const { read, write, after, other } = worst<RegionDetails>(check)?.bad?.first?.[0] ?? {};
    return [{ failing: [read], involved: [write, after, other] }];
  },
  'wrong record'(check) {
    const { read, append } = worst<RecordDetails>(check)?.bad?.first?.[0] ?? {};
    return [{ failing: [read], involved: [append] }];
  },
  'unreadable key'(check) {
    const { written, failed } = stored<UnreadableDetails>(check)?.unreadable?.first?.[0] ?? {};
    return [endingInFailure([written, failed])];
  },
  'own choice': (check) => [
    endingInFailure(
      list(stored<{ conflict: { invoke: number }[] }>(check)?.conflict).map((one) => one?.invoke),
    ),
  ],
  trials: (check) =>
    list(stored<DetailsByChecker['races']>(check)?.proofs).map((proof) => ({
      failing: list(proof?.rows).map((row) => (row?.differs ? row.index : undefined)),
      involved: list(proof?.rows).map((row) => row?.index),
    })),
  // The evidence is the system's own data, in which an `index` may be a position in a log.
  statuses: (check) =>
    list(stored<DetailsByChecker['invariants']>(check)?.invariants)
      .flatMap((rule) => {
        const { index, evidence } = rule?.broken ?? {};
        return typeof index === 'number' ? { index, evidence } : [];
      })
      .sort((a, b) => a.index - b.index)
      .map(({ index, evidence }) => {
        const { observations } = (evidence as Stored<{ observations: CitedObservation[] }>) ?? {};
        return {
          failing: [index],
          involved: list(observations).map((one) => (one?.fields ? one.index : undefined)),
        };
      }),
  exits: (check) =>
    list(stored<DetailsByChecker['nodes']>(check)?.ended).flatMap((end) =>
      (end?.isCrash ?? end?.failedRestart) ? { failing: [end?.index] } : [],
    ),
  cited: () => [],
  stall: () => [],
  outage: () => [],
  rows: undefined,
  differences: undefined,
  'log lines': undefined,
};

function proofsOfKeys(check: Check): readonly Draft[] {
  return list(stored<LinearizableDetails>(check)?.keys).flatMap((key) => {
    if (key?.verdict !== 'invalid') return [];
    if (!key.counterexample) return key.unexplained ? { failing: [key.unexplained.invoke] } : [];

    // The first claim of a loss says which write the result lacks.
    const { pattern, claims } = key.counterexample.reason ?? {};
    const lost = pattern === 'lost write' ? (claims?.[0] as Stored<{ by: number }>)?.by : undefined;
    return { ...proofOfTable(key.counterexample), lost };
  });
}

function proofOfTable(
  table: Stored<Pick<CounterexampleDetails, 'blocked' | 'operations' | 'related'>>,
): Draft {
  const involved = list(table?.operations).map((one) => one?.invoke);
  return { failing: [table?.blocked], involved, related: list(table?.related) };
}

function proofOfElement(proof: NonNullable<Stored<ElementProof>>): Draft {
  switch (proof.class) {
    case 'lost':
    case 'stale': {
      const writes = list(proof.writes).flatMap((group) => [group?.first, group?.last]);
      return endingInFailure([...writes, proof.witness?.read, proof.read]);
    }
    case 'duplicated': {
      const reads = list(proof.reads);
      return { failing: [reads[1] ?? reads[0]], involved: [...list(proof.writes?.first), ...reads] };
    }
    default: {
      const { write, read } = proof as NonNullable<Stored<SourceProof>>;
      return endingInFailure([write, read]);
    }
  }
}

export function firstBreachOf({ details }: Check): RuleViolation {
  const all = details as BreachDetails | ObjectsDetails<BreachDetails>;
  return ('objects' in all ? all.objects[0]!.details! : all).breaches.first[0]!;
}

/** Returns the invariant that was broken first, among those with this `name`. One of a system's own cites no `observations`. */
export function brokenInvariantOf(check: Pick<Check, 'details'>, name?: string) {
  const [first] = ((check.details as DetailsByChecker['invariants'] | null)?.invariants ?? [])
    .flatMap(({ broken, ...rule }) =>
      broken !== null && (name ?? rule.name) === rule.name ? { ...rule, ...broken } : [],
    )
    .sort((a, b) => a.index - b.index);
  const cited = listAt(first?.evidence, 'observations') as readonly CitedObservation[];
  return first && { ...first, observations: cited[0]?.fields === undefined ? [] : cited };
}

export function firstElementProofOf({ details }: Check): {
  readonly key: string;
  readonly proof: ElementProof | undefined;
} {
  const worst = (details as ObjectsDetails<ElementProofs>).objects[0]!;
  return { key: worst.key, proof: worst.details?.proofs?.[0] };
}
