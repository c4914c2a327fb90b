/** Turns a failing fault into a record for a maintainer: reduces it, finds its cause, and locates its calls in the code. */
import { lossAt, type Loss } from '../../../platform/disk/log/loss.ts';
import type { Stop } from '../../../platform/disk/log/operations.ts';
import { formatFrame, type FileLogRecord } from '../../../tracer/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import type { CrashExplanation, CrashRecord, Fault } from '../../store/crash.ts';
import { describeEnd } from '../command/command-findings.ts';
import { findCrashCause, type CrashCause } from './cause.ts';
import { describeFileSystems, Describer } from './describe.ts';
import { LoggedRun, Undecided } from './logged-run.ts';
import { shapesOf } from './recorded-fault.ts';
import { reduceStop } from './reduce.ts';
import type { StateFinding, StoppedRuns, Trials } from './trials.ts';

const SHOWN_CALLS = { beforeMoment: 6, aroundError: 2, lost: 2 } as const;
/** The innermost frame is often a wrapper that every write passes through. */
const SHOWN_FRAMES = 2;
const INTERPRETER_FRAME = /^(?:lib)?(?:node|python)/;
/** Some builds of Node.js load libuv as a library of its own, and a thread of its pool then has no other frames. */
const LIBUV_FRAME = /^libuv\b/;

const isOwnFrame = ({ isOwn, address }: { readonly isOwn: boolean; readonly address: string }): boolean =>
  isOwn && !INTERPRETER_FRAME.test(address);

export interface ExamineRequest {
  /** The finding to preserve and explain. */
  readonly finding: Finding | undefined;
  readonly reduction: 'wanted' | 'done' | 'none';
  readonly explains: boolean;
}

export async function examineFault(
  trials: Trials,
  given: Fault,
  { finding, reduction, explains }: ExamineRequest,
): Promise<CrashRecord> {
  const isWanted = ({ kind }: Finding): boolean => kind === finding?.kind;
  const fault = reduction === 'wanted' ? await reduceFault(trials, given, isWanted) : given;
  const stopped = await trials.stoppedRuns(fault);
  const judgement = await trials.judge(fault, stopped);
  const findings = judgement.findings.toSorted((a, b) => Number(isWanted(b)) - Number(isWanted(a)));
  const [first] = findings;
  const isReduced = reduction !== 'none';
  const record = {
    fault,
    check: trials.runner.command.settings.check,
    shapes: shapesOf(fault, stopped, explains),
    isReduced,
    findings,
  };
  if (first === undefined) return { ...record, status: 'passed', reason: 'the fault did no harm' };
  if (!explains) return { ...record, status: 'failed', reason: first.summary };
  const { run, stop } = stopped.at(-1)!;
  const path = first.breach?.path;
  const fails = stopTest(trials, fault, ({ breach }) => breach?.path === path);
  const cause =
    isReduced && stop.moment > 0
      ? await findCrashCause(run.history, stop, fails, path).catch(ignoreUndecided)
      : undefined;
  const explanation = {
    ...(await explain(trials, fault, stopped, cause)),
    checkOutput: judgement.checkOutput,
  };
  return { ...record, status: 'failed', reason: first.summary, explanation };
}

function ignoreUndecided(error: unknown): undefined {
  if (error instanceof Undecided) return undefined;
  throw error;
}

function withLastStop(fault: Fault, stop: Stop): Fault {
  const kind = (fault.secondStop ?? fault.stop)?.kind ?? 'crash';
  return { ...fault, [fault.secondStop === undefined ? 'stop' : 'secondStop']: { ...stop, kind } };
}

const stopTest =
  (trials: Trials, fault: Fault, isWanted: (finding: StateFinding) => boolean) =>
  async (stop: Stop): Promise<boolean> =>
    (await trials.judge(withLastStop(fault, stop))).findings.some(isWanted);

async function reduceFault(
  trials: Trials,
  fault: Fault,
  isWanted: (finding: Finding) => boolean,
): Promise<Fault> {
  if (fault.stop === undefined) return fault;
  const { run, stop } = (await trials.stoppedRuns(fault)).at(-1)!;
  const test = stopTest(trials, fault, isWanted);
  const fails = async (other: Stop): Promise<boolean> => (await test(other).catch(ignoreUndecided)) === true;
  return withLastStop(fault, await reduceStop(run.history, stop, fails, run.firstError + 1));
}

async function explain(
  trials: Trials,
  fault: Fault,
  stopped: StoppedRuns,
  cause: CrashCause | undefined,
): Promise<Omit<CrashExplanation, 'checkOutput'>> {
  const parts = stopped.map(({ run, stop }) => ({
    run,
    stop,
    loss: lossAt(run.history, stop),
    describer: new Describer(run.history, trials.runner.nameOf),
  }));
  const command = parts[0]!;
  const { run, stop, loss, describer } = parts.at(-1)!;
  const shown = shownOperations(run, stop, loss, cause);
  const stacks = new Map(await locate(trials, fault, stopped, shown).catch(ignoreUndecided));
  const framesOf = (index: number): readonly string[] => {
    const own = (stacks.get(index) ?? []).filter(isOwnFrame);
    const named = own.filter((frame) => frame.function !== undefined || frame.file !== undefined);
    const count = named[0]?.file === undefined ? 1 : SHOWN_FRAMES;
    return (named.length > 0 ? named : own)
      .slice(0, count)
      .map((frame) =>
        formatFrame({ ...frame, function: frame.function ?? (frame.file && 'anonymous code') }),
      );
  };
  const placeOf = (index: number): string | undefined => framesOf(index).join(' < ') || undefined;
  const { firstError, summary, history } = command.run;
  const hit = history.operations[firstError >= 0 ? firstError : command.stop.moment - 1];
  const end = fault.stop ? (history.operations[fault.stop.moment - 1]?.time ?? 0) : summary.virtualMs;
  const ending = `The command goes on to its end: ${describeEnd(summary.end, trials.runner.command.settings.timeout)}.`;
  return {
    moments: [
      fault.error && { time: hit?.time ?? 0, text: command.describer.error(firstError) },
      { time: end, text: fault.stop ? command.describer.stop(fault.stop, 'command') : ending },
      fault.secondStop && {
        time: end,
        text: `${describer.stop(fault.secondStop, 'check')} The check then runs again.`,
      },
    ].filter((moment) => moment !== undefined),
    calls: shown.map((index) => ({
      number: index + 1,
      time: run.history.operations[index]!.time,
      text: describer.call(index),
      // A store is found at the next call.
      place: placeOf(index)?.replace(/^/, run.history.operations[index]!.call === 'store' ? 'before ' : ''),
      fate: describer.fate(index, loss),
    })),
    lost: parts.flatMap((part) =>
      part.describer.loss(part.loss).map((line) => (part.run === run ? line : `of the command: ${line}`)),
    ),
    fileSystems: describeFileSystems(parts.map((part) => part.loss)),
    cause: cause && describer.cause(cause, placeOf(cause.operation)),
    step: hit?.step ?? 1,
  };
}

function shownOperations(
  { firstError }: LoggedRun,
  { moment }: Stop,
  { undone, versions }: Loss,
  cause: CrashCause | undefined,
): readonly number[] {
  const span = (from: number, length: number): number[] => Array.from({ length }, (_, index) => from + index);
  const { beforeMoment, aroundError, lost } = SHOWN_CALLS;
  const chosen = new Set([
    ...span(moment - beforeMoment, beforeMoment),
    ...(firstError < 0 ? [] : span(firstError - aroundError, 2 * aroundError + 1)),
    ...undone.slice(0, lost),
    ...versions.slice(0, lost).map(({ operation }) => operation),
    cause?.operation ?? -1,
    cause?.before ?? -1,
  ]);
  return [...chosen].filter((index) => index >= 0 && index < moment).sort((a, b) => a - b);
}

/** Runs the last stopped run again for the stacks of some calls. They count only if it makes the same calls. */
async function locate(
  { runner, seed, holds, normal }: Trials,
  { error }: Fault,
  stopped: StoppedRuns,
  locates: readonly number[],
): Promise<FileLogRecord['stacks']> {
  const { run, stop } = stopped.at(-1)!;
  const stacksOf = (again: unknown) =>
    again instanceof LoggedRun && again.shapeUntil(stop.moment) === run.shapeUntil(stop.moment)
      ? again.record.stacks
      : [];
  const rerun = async (findsOrigins: boolean): Promise<FileLogRecord['stacks']> => {
    const withOrigins = findsOrigins ? { list: [], findsOrigins } : undefined;
    return stacksOf(
      stopped.length === 1
        ? await runner.runCommand(seed, withOrigins ?? holds, { error, locates }, normal.summary.cpuMs)
        : (await runner.runCheck([stopped[0]], { locates }, run.summary.cpuMs, withOrigins)).run,
    );
  };
  const native = await rerun(false);
  const isInterpreted = native.some(
    ([, frames]) =>
      frames.some(({ address }) => INTERPRETER_FRAME.test(address) || LIBUV_FRAME.test(address)) &&
      !frames.some((frame) => isOwnFrame(frame) && !LIBUV_FRAME.test(frame.address)),
  );
  return isInterpreted ? [...native, ...(await rerun(true))] : native;
}
