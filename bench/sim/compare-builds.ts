/**
 * Compares two builds by alternating seed by seed, so that both run under the same machine load. Consecutive runs would
 * mostly measure changes in that load. Each seed counts with its best time over several rounds.
 */
import { execaNode, getEachMessage, sendMessage } from 'execa';
import { loadBuild, createSeedRunner } from './build.ts';

/** Number of process pairs, since JIT compilation varies between processes. */
const PROCESS_PAIRS = 3;
const WARM_UP_SEEDS = 60;
const SEEDS_PER_ROUND = 10;
const ROUNDS = 10;
const MEASURED_SECONDS = 20;

export interface BuildComparison {
  /** Virtual seconds per wall second. */
  readonly ours: number;
  readonly theirs: number;
  /** Speed of this build divided by that of the other, for each pair of processes. */
  readonly ratios: readonly number[];
}

/** `program` must serve seeds if called with `--serve`, using the build in FOLDER if given `--beside FOLDER`. */
export async function compareWithBuild(
  folder: string,
  program: string,
  options: readonly string[],
): Promise<BuildComparison> {
  const speeds = [];
  for (let pair = 0; pair < PROCESS_PAIRS; pair++) {
    const ourServer = await startSeedServer(program, options, []);
    const otherServer = await startSeedServer(program, [], ['--beside', folder]);
    const times = [ourServer, otherServer].map(() => Array.from({ length: SEEDS_PER_ROUND }, () => Infinity));
    for (let seed = 0; seed < WARM_UP_SEEDS; seed++)
      for (const { run } of [ourServer, otherServer]) await run(seed + SEEDS_PER_ROUND);
    for (let round = 0; round < ROUNDS; round++) {
      for (let seed = 0; seed < SEEDS_PER_ROUND; seed++) {
        for (const [at, { run }] of [ourServer, otherServer].entries())
          times[at]![seed] = Math.min(times[at]![seed]!, await run(seed));
      }
    }
    for (const { end } of [ourServer, otherServer]) end();
    const speedOf = (minTimes: readonly number[]): number =>
      (SEEDS_PER_ROUND * MEASURED_SECONDS * 1000) / minTimes.reduce((sum, time) => sum + time, 0);
    speeds.push({ ours: speedOf(times[0]!), theirs: speedOf(times[1]!) });
  }
  return {
    ours: Math.max(...speeds.map(({ ours }) => ours)),
    theirs: Math.max(...speeds.map(({ theirs }) => theirs)),
    ratios: speeds.map(({ ours, theirs }) => ours / theirs),
  };
}

interface SeedServer {
  /** Resolves with the elapsed time in ms. */
  run(seed: number): Promise<number>;
  end(): void;
}

async function startSeedServer(
  program: string,
  nodeOptions: readonly string[],
  args: readonly string[],
): Promise<SeedServer> {
  const child = execaNode(program, ['--serve', ...args], {
    ipc: true,
    nodeOptions,
    reject: false,
    stderr: 'inherit',
  });
  const next = async (): Promise<number> => {
    const message = await child.getOneMessage();
    return Number(message);
  };
  await next(); // wait for the ready message
  return {
    async run(seed) {
      const took = next();
      await child.sendMessage(seed);
      return took;
    },
    end: () => void child.kill(),
  };
}

/** Runs in a child process. Simulates each seed received and replies with the elapsed time. */
export async function serveSeeds(folder: string | undefined): Promise<void> {
  const seeds = await createSeedRunner(
    MEASURED_SECONDS,
    folder === undefined ? undefined : await loadBuild(folder),
  );
  const messages = getEachMessage();
  await sendMessage(0);
  for await (const seed of messages) {
    const begin = performance.now();
    await seeds.run(Number(seed));
    await sendMessage(performance.now() - begin);
  }
}
