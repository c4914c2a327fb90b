/**
 * What is asked of a history in a file: its ops are looked at and the plan beside it is read, then `meaning.ts`
 * decides what they mean.
 */
import { existsSync } from 'node:fs';
import type { SystemInvariants } from '../../checkers/invariants/invariants.ts';
import { historyAt } from '../../history/find.ts';
import type { Json } from '../../history/op.ts';
import { FORMATS, readOps, type FormatName } from '../../history/reader.ts';
import type { Plan } from '../plan/index.ts';
import { findRunFolder } from '../store/run-folder.ts';
import { askedOf } from './asked.ts';
import type { Progress } from './check-progress.ts';
import type { Question } from './judge.ts';
import { aboutOf } from './meaning-words.ts';
import type { Meaning, Said } from './interpretation.ts';
import { keySourceOf, meaningOf } from './meaning.ts';
import { readMeant } from './read-meant.ts';
import { Room } from './room.ts';
import { Surveyor, type Survey } from './survey.ts';
import { Unclear } from './unclear.ts';

/** What the user may say. */
export interface Wishes extends Said {
  /** Milliseconds. */
  readonly timeout: number;
  /** See `Question`. */
  readonly isTimeoutDefault?: boolean;
  /** Bytes. */
  readonly memory: number;
  /** Set if the user chose no memory limit. The default then limits only searches. */
  readonly isMemoryDefault?: boolean;
  readonly algorithm?: NonNullable<Question['linearizable']>['algorithm'];
  /** A file. */
  readonly witness?: string;
}

export interface Prepared {
  /** The file. */
  readonly history: string;
  readonly meaning: Meaning;
  readonly model: string;
  readonly initial: Json;
  /** Format, model and keys, for people. */
  readonly about: string;
  /** All ops were looked at to find what they mean. */
  readonly isSure: boolean;
  question(progress: Progress): Question;
}

/** Of a history, so many client ops tell what it is about. */
const SURVEYED = 1000;

/** Reads the beginning of the history, or with `whole` all of it, so that it is known to be one. */
export async function prepare(
  path: string,
  wishes: Wishes,
  whole: boolean,
  progress: Progress,
): Promise<Prepared> {
  const history = historyAt(path);
  const plan = await planBeside(history, wishes);
  const found = await understood(history, plan, wishes, whole, progress);
  const { format, meaning } = found;
  const invariants = meaning.checks.includes('invariants') ? await invariantsOf(history, plan) : undefined;
  const about = askedOf(meaning, plan, wishes.timeout, wishes.ownModel, invariants);
  const asked =
    meaning.model?.from === 'plan' ? await withoutModules(about, history, meaning.model.value) : about;
  if (whole) await readMeant(history, () => {}, asked.reading);
  const { memory, witness, algorithm } = wishes;
  const room = new Room();
  return {
    history,
    meaning,
    model: meaning.model?.value ?? 'register',
    initial: meaning.initial.value,
    about: `${FORMATS[format]}, ${aboutOf(meaning)}`,
    isSure: found.isWhole,
    question: (progress) => ({
      ...asked,
      isTimeoutDefault: wishes.isTimeoutDefault === true,
      limits: limitsOf(wishes, meaning),
      onDecided: (verdict) => progress.decided?.(history, verdict),
      linearizable: {
        ...asked.linearizable,
        memory,
        witness: witness !== undefined,
        ...(algorithm !== undefined && { algorithm }),
        onProgress: (decided, keys) => progress.checked(history, decided, keys),
      },
      reading: {
        ...asked.reading,
        onProgress: (bytes) => {
          progress.read(history, bytes);
          room.check(history, bytes);
          return undefined;
        },
      },
    }),
  };
}

/** Returns the limits that the user set, starting now. With a model, `memory` limits the search of each key instead. */
export function limitsOf(
  { timeout, isTimeoutDefault, memory, isMemoryDefault }: Wishes,
  { model }: Pick<Meaning, 'model'>,
): Question['limits'] {
  if (isTimeoutDefault && isMemoryDefault) return undefined;
  return {
    deadline: isTimeoutDefault ? undefined : performance.now() + timeout,
    memory: isMemoryDefault || model !== undefined ? undefined : memory,
  };
}

interface Understood {
  readonly format: FormatName;
  readonly meaning: Meaning;
  readonly isWhole: boolean;
}

/** Where its beginning leaves a doubt, the rest may have the answer. */
async function understood(
  history: string,
  plan: Plan | undefined,
  wishes: Wishes,
  whole: boolean,
  progress: Progress,
): Promise<Understood> {
  const { format, survey, isWhole } = await surveyOf(history, wishes, whole, progress);
  const isEnough = isWhole || plan !== undefined || hasAnswers(survey);
  try {
    if (isEnough) return { format, isWhole, meaning: meaningOf(survey, format, plan, wishes) };
  } catch (error) {
    if (!(error instanceof Unclear)) throw error;
    if (isWhole) throw new Unclear(`${history}: ${error.message}`);
  }
  return understood(history, plan, wishes, true, progress);
}

function hasAnswers({ functions }: Survey): boolean {
  return [...functions.values()].some(({ answered }) => answered.size > 0);
}

async function surveyOf(
  history: string,
  { key, map }: Wishes,
  whole: boolean,
  progress: Progress,
): Promise<{ readonly format: FormatName; readonly survey: Survey; readonly isWhole: boolean }> {
  const surveyor = new Surveyor();
  let isWhole = true;
  const format = await readOps(history, (op) => surveyor.push(op), {
    ...(key !== undefined && key !== 'value' && { key: keySourceOf(key) }),
    aliases: map,
    onProgress: (bytes) => {
      progress.read(history, bytes);
      if (whole || surveyor.ops < SURVEYED) return undefined;
      isWhole = false;
      return 'stop';
    },
  });
  return { format, survey: surveyor.finish(), isWhole };
}

/** A workload that is a module of the user's has its model there. */
async function withoutModules<T extends Question>(asked: T, history: string, workload: string): Promise<T> {
  const { isSystemPath } = await import('../hosts/system.ts');
  const folder = findRunFolder(history);
  if (!isSystemPath(workload) || folder === undefined) return asked;
  const { notCheckedAgain } = await import('./recorded-modules.ts');
  return { ...asked, workload: { missing: (check) => notCheckedAgain(check, workload, folder.verdict) } };
}

async function invariantsOf(history: string, plan: Plan | undefined): Promise<SystemInvariants> {
  const folder = findRunFolder(history);
  if (plan === undefined || folder === undefined) {
    throw new Unclear(
      `${history}: only a plan beside a history says which system's invariants to check; expected a run folder`,
    );
  }
  const { invariantsBeside } = await import('./recorded-modules.ts');
  return invariantsBeside(plan, folder.verdict);
}

/** Throws `Unclear` for one that can't be read, as it may ask for more than the history shows. */
async function planBeside(history: string, { checker, model, workload }: Wishes): Promise<Plan | undefined> {
  const folder = findRunFolder(history);
  if (folder === undefined || !existsSync(folder.plan)) return undefined;
  // Most histories have none, and a check of a small one should not wait for what reads plans.
  const { catalogueToRead, formatProblems, loadPlan } = await import('../plan/index.ts');
  const loaded = loadPlan(folder.plan, { set: [] }, await catalogueToRead(folder.plan));
  if ('plan' in loaded) return loaded.plan;
  if (checker !== undefined && (model ?? workload) !== undefined) return undefined;
  throw new Unclear(
    `the plan beside ${history} says what to check, and can't be read; mend it, or say both --checker and --model\n${formatProblems(loaded.problems)}`,
  );
}
