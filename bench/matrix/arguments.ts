/** Parses and validates the options of `npm run matrix`, and applies defaults. */
import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { parseDuration, type Catalogue } from '../../harness/plan/index.ts';
import { findClosestWord } from '../../platform/text/nearest.ts';
import type { BugTarget } from './agenda.ts';

export const HELP_TEXT = `npm run matrix -- [options]

Looks for every seeded bug of every system: by seeds of its own plan, simulated (plan) and on real processes
where the plan is for those (processes), and by a swarm that knows nothing of it (swarm).

  --system NAME   only this system's; may be given several times
  --bug NAME      only this bug; may be given several times
  --only WAY      plan, processes, swarm or correct; may be given several times
  --correct N     also N seeds of each correct system's swarms, which must all be clean
  --seed N        where seeds are drawn from; drawn at random and printed when not given
  --seeds N       seeds of a simulation for one bug and way, at most (20000)
  --tries N       runs on processes for one bug, at most (5)
  --for DURATION  begin nothing more for one bug and way after this (20m)
  --jobs N        threads (one a core)
  --out DIR       where results go (results/matrix)
  --json          the matrix as JSON on stdout, progress on stderr

Exit codes: 0 all found and nothing else, 1 not so, 130 interrupted, 254 bad arguments or plans.`;

const SECTIONS = ['plan', 'processes', 'swarm', 'correct'] as const;
export type Section = (typeof SECTIONS)[number];

export interface Arguments {
  readonly help: boolean;
  readonly isSelected: (target: Pick<BugTarget, 'system' | 'bug'>) => boolean;
  /** The systems to search. Defaults to all. */
  readonly systems: readonly string[];
  readonly sections: readonly Section[];
  readonly correct: number;
  readonly seed: number;
  readonly seeds: number;
  readonly tries: number;
  /** The time limit in ms. */
  readonly duration: number;
  readonly jobs: number;
  readonly out: string;
  readonly json: boolean;
}

/** A usage error. The message says what was expected. */
export class BadArguments extends Error {
  override readonly name = 'BadArguments';
}

const DEFAULT_CORRECT_SYSTEM_SEEDS = '2000';

/** Parses the command line. Throws `BadArguments` if it is invalid. */
export function parseMatrixArguments(
  argv: readonly string[],
  { systems }: Pick<Catalogue, 'systems'>,
): Arguments {
  const { values } = parseArguments(argv);
  const bugs = Object.values(systems).flatMap((system) => Object.keys(system.bugs));
  const requireKnown = (
    flag: string,
    names: readonly string[] = [],
    all: readonly string[],
  ): readonly string[] => {
    for (const name of names) {
      if (all.includes(name)) continue;
      const suggestion = findClosestWord(name, all);
      throw new BadArguments(
        `--${flag}: unknown ${flag} ${name}; ${suggestion === undefined ? `expected one of ${all.join(', ')}` : `did you mean ${suggestion}?`}`,
      );
    }
    return names;
  };
  const onlySystems = requireKnown('system', values.system, Object.keys(systems));
  const onlyBugs = requireKnown('bug', values.bug, bugs);
  const selectedSections = requireKnown('only', values.only, SECTIONS);
  const sections = SECTIONS.filter((section) =>
    selectedSections.length > 0
      ? selectedSections.includes(section)
      : section !== 'correct' || values.correct !== undefined,
  );
  const duration = parseDuration(values.for);
  if ('problem' in duration) throw new BadArguments(`--for: ${duration.problem}`);
  return {
    help: values.help,
    isSelected: ({ system, bug }) =>
      (onlySystems.length === 0 || onlySystems.includes(system)) &&
      (onlyBugs.length === 0 || onlyBugs.includes(bug)),
    systems: onlySystems.length > 0 ? onlySystems : Object.keys(systems),
    sections,
    correct: parseInteger('correct', values.correct ?? DEFAULT_CORRECT_SYSTEM_SEEDS),
    seed: values.seed === undefined ? randomInt(2 ** 31) : parseInteger('seed', values.seed, 0),
    seeds: parseInteger('seeds', values.seeds),
    tries: parseInteger('tries', values.tries),
    duration: duration.value,
    jobs: parseInteger('jobs', values.jobs),
    out: values.out,
    json: values.json,
  };
}

function parseArguments(argv: readonly string[]) {
  try {
    return parseArgs({
      args: [...argv],
      options: {
        help: { type: 'boolean', short: 'h', default: false },
        system: { type: 'string', multiple: true },
        bug: { type: 'string', multiple: true },
        only: { type: 'string', multiple: true },
        correct: { type: 'string' },
        seed: { type: 'string' },
        seeds: { type: 'string', default: '20000' },
        tries: { type: 'string', default: '5' },
        for: { type: 'string', default: '20m' },
        jobs: { type: 'string', default: String(availableParallelism()) },
        out: { type: 'string', default: 'results/matrix' },
        json: { type: 'boolean', default: false },
      },
    });
  } catch (error) {
    throw new BadArguments(error instanceof Error ? error.message : String(error));
  }
}

function parseInteger(flag: string, text: string, minimum = 1): number {
  if (/^\d{1,10}$/.test(text) && Number(text) >= minimum) return Number(text);
  throw new BadArguments(`--${flag}: expected an integer from ${minimum} on, found ${text}`);
}
