/** Times two campaigns in turns: one runs while the other is stopped, so a machine whose speed drifts slows both alike. */
import { execa, type ResultPromise } from 'execa';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { interruption } from '../../harness/cli/interruption.ts';
import type { ExplorationReport } from '../../harness/explore/report.ts';

const PROGRAM = fileURLToPath(new URL('../../harness/cli/main.js', import.meta.url));
export const PLAN = fileURLToPath(new URL('../../../plans/explore/raft-kv.yaml', import.meta.url));
const { signal: cancelSignal } = interruption(console.error);

export interface Campaign {
  /** How long it runs at a time, ms. */
  readonly turn: number;
  /** Starts `explore --json` and its workers, if any. */
  start(): readonly [explore: ResultPromise, ...workers: ResultPromise[]];
}

export interface Measured {
  readonly seconds: number;
  readonly report: ExplorationReport;
}

/** `cores`: a list as `taskset` takes it. */
export function faultline(args: readonly string[], cores?: string): ResultPromise {
  const pinned = cores === undefined ? [] : ['taskset', '-c', cores];
  // A stopped process handles no signal but SIGKILL.
  const run = execa({ cancelSignal, killSignal: 'SIGKILL', env: { FAULTLINE_QUEUE: '' } });
  return run`${pinned} ${process.execPath} ${PROGRAM} ${args}`;
}

export async function inTurns(first: Campaign, second: Campaign): Promise<[Measured, Measured]> {
  const [firstTurns, secondTurns] = [turnsOf(first), turnsOf(second)];
  let a: Measured | undefined;
  let b: Measured | undefined;
  while (a === undefined || b === undefined) {
    a ??= (await firstTurns.next()).value;
    b ??= (await secondTurns.next()).value;
  }
  return [a, b];
}

/** Runs the campaign for one turn at each step. */
async function* turnsOf(campaign: Campaign): AsyncGenerator<undefined, Measured> {
  let begin = performance.now();
  const processes = campaign.start();
  const send = (signal: NodeJS.Signals): void => processes.forEach((one) => one.kill(signal));
  // A worker ends before `explore` only if it fails.
  const ended = Promise.race(processes);
  try {
    for (let seconds = 0; ;) {
      const turn = setTimeout(campaign.turn, undefined, { ref: false });
      const result = await Promise.race([ended, turn]);
      seconds += (performance.now() - begin) / 1000;
      if (result !== undefined)
        return { seconds, report: JSON.parse(String(result.stdout)) as ExplorationReport };
      send('SIGSTOP');
      yield;
      begin = performance.now();
      send('SIGCONT');
    }
  } finally {
    send('SIGKILL');
    await Promise.allSettled(processes);
  }
}
