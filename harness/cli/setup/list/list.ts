/** Implements `faultline list`. */
import chalk from 'chalk';
import { relative } from 'node:path';
import { models } from 'porcupine-ts';
import { checkersByName } from '../../../../checkers/catalogue.ts';
import { CONSENSUS_RULES } from '../../../../checkers/invariants/consensus/rules.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { systemProblemText } from '../../../hosts/system-shape.ts';
import { loadSystem } from '../../../hosts/system.ts';
import { resolveSystemPath } from '../../../hosts/system-path.ts';
import { bugPlan } from '../../../plan/catalogue/bug-plans.ts';
import { loadCatalogue, planNames } from '../../../plan/index.ts';
import { faults, shapes, targets } from '../../../../nemesis/index.ts';
import type { SystemTraits } from '../../../../systems/contract.ts';
import { systems } from '../../../../systems/index.ts';
import { workloads } from '../../../../workloads/index.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { KINDS, type Kind } from './list-kinds.ts';
import { printError, stdout } from '../../output.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { FORM_GROUPS, statementSql } from '../../../../systems/programs/sql/catalogue.ts';
import { dialects } from '../../../plan/system/sql-client.ts';

export interface ListCliOptions {
  readonly system?: string;
  readonly json?: boolean;
}

interface ListItem {
  readonly name: string;
  readonly about: string;
  /** For a bug, the plan file that demonstrates it. */
  readonly plan?: string;
  /** For a plan, its path. */
  readonly file?: string;
}

export async function list(what: Kind | undefined, options: ListCliOptions): Promise<ExitCode> {
  const customSystem = options.system === undefined ? undefined : await loadCustomSystem(options.system);
  if (customSystem === 'none') return EXIT.usage;
  const all = await loadItemsByKind(customSystem);
  const kinds = what === undefined ? KINDS.filter((kind) => kind !== 'statements') : [what];
  if (options.json) {
    stdout.json(what === undefined ? all : all[what]);
    return EXIT.met;
  }
  for (const kind of kinds) {
    if (what === undefined) stdout.line(chalk.bold(kind));
    const width = Math.max(0, ...all[kind].map(({ name }) => name.length));
    for (const { name, about, plan } of all[kind]) {
      const displayText = printableLine(plan === undefined ? about : `${about} · ${plan}`);
      stdout.line(`  ${printableLine(name).padEnd(width)}  ${chalk.dim(displayText)}`);
    }
  }
  return EXIT.met;
}

/** Loads a custom system. Prints an error and returns 'none' if it is invalid. */
async function loadCustomSystem(path: string): Promise<SystemTraits | 'none'> {
  try {
    const system = await loadSystem(resolveSystemPath(`./${path}`.replace(/^\.\/(?=[./\\])/, ''), '.'));
    const problem = systemProblemText(system);
    if (problem === undefined) return system;
    printError(`--system ${path}: ${problem}`);
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    printError(error.message);
  }
  return 'none';
}

async function loadItemsByKind(
  customSystem: SystemTraits | undefined,
): Promise<Record<Kind, readonly ListItem[]>> {
  const loaded = customSystem
    ? [customSystem]
    : await Promise.all(Object.values(systems).map(async (load) => (await load()).system));
  const { hosts } = await loadCatalogue();
  return {
    plans: planNames(),
    systems: loaded,
    bugs: loaded.flatMap(({ name, bugs }) =>
      Object.entries(bugs).map(([bug, description]) => {
        const plan = bugPlan(name, bug);
        return {
          name: bug,
          about: `${name}: ${description}`,
          ...(plan !== undefined && { plan: relative(process.cwd(), plan) }),
        };
      }),
    ),
    marks: loaded.flatMap(({ name, marks }) =>
      Object.entries(marks ?? {}).map(([mark, description]) => ({
        name: mark,
        about: `${name}: ${description}`,
      })),
    ),
    workloads: Object.values(workloads),
    faults,
    shapes,
    targets,
    checks: Object.values(checkersByName).map(({ name, summary }) => ({ name, about: summary })),
    invariants: [
      ...loaded.flatMap(({ name: system, invariants = [] }) =>
        invariants.map((make) => {
          const { name, about } = make();
          return { name, about: `${system}: ${about}` };
        }),
      ),
      ...Object.entries(CONSENSUS_RULES).map(([name, { create }]) => ({
        name,
        about: `programs: ${create('leader').about}`,
      })),
    ],
    models: Object.values(models).map(({ name, summary, functions }) => ({
      name,
      about: `${summary}: ${Object.keys(functions).join(', ')}`,
    })),
    statements: Object.values(dialects).flatMap(({ name: dialect, catalogue: { forms } }) =>
      FORM_GROUPS.flatMap((group) =>
        forms[group].map(({ name, send }) => ({
          name,
          about: `${dialect} ${group}: ${send.map(statementSql).join('; ')}`,
        })),
      ),
    ),
    hosts: Object.entries(hosts).map(([name, host]) => ({
      name,
      about: host.available ? `faults: ${host.faults.join(', ')}` : `not available: ${host.why}`,
    })),
  };
}
