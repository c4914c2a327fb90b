/** Counts the seeds of a program that reached each situation, and says what a plan needs to reach the others. */
import { UnheldPrograms } from '../../../tracer/index.ts';
import type { SearchSpace } from '../space/space.ts';
import type { Situation } from './history/situations.ts';
import type { RunObservations } from './observed.ts';
import { statusHasField, statusSettingsOf } from '../../plan/system/chosen-invariants.ts';

export interface CoveredSituation {
  readonly name: string;
  readonly seeds: number;
  /** What it means if no seed reached it, such as `no snapshot was sent`. */
  readonly gap: string;
  readonly advice: string;
}

type Name = Situation | 'restart' | 'power loss' | `hold ${string}` | `java ${string}`;

export class SituationCoverage {
  readonly #space: SearchSpace;
  readonly #seeds = new Map<Name, number>();
  readonly #unheldPrograms = new UnheldPrograms();

  constructor(space: SearchSpace) {
    this.#space = space;
  }

  add({ situations, restart, reaches, withoutSites = [] }: RunObservations): void {
    const { isProgram, base, faults } = this.#space;
    if (!isProgram) return;
    this.#unheldPrograms.add(reaches);
    for (const sentence of withoutSites) this.#seeds.set(`java ${sentence}`, 0);
    const actions = Object.keys((base.system.described ?? base.system.extension)?.actions ?? {});
    const all = {
      ...Object.fromEntries(actions.map((action) => [`action ${action}`, false])),
      ...situations,
      // Other hosts may be unable to restart a node.
      ...(faults?.dense && { restart: restart !== 'none', 'power loss': restart === 'power-loss' }),
    };
    for (const [name, hasOccurred] of Object.entries(all) as [Name, boolean][])
      this.#seeds.set(name, (this.#seeds.get(name) ?? 0) + Number(hasOccurred));
  }

  get items(): readonly CoveredSituation[] {
    const unheld = this.#unheldPrograms.names.map((program): [Name, number] => [`hold ${program}`, 0]);
    return [...this.#seeds, ...unheld].map(([name, seeds]) => {
      const [gap, advice] = describeGap(name, this.#space);
      return { name, seeds, gap, advice };
    });
  }
}

/** Leaves out a gap that follows from another. */
export function untestedSituations(all: readonly CoveredSituation[] = []): readonly CoveredSituation[] {
  const untested = all.filter(({ seeds }) => seeds === 0);
  const lacks = (name: Name): boolean => untested.some((one) => one.name === name);
  return untested.filter(
    ({ name }) =>
      !(name === 'snapshot sent' && lacks('snapshot taken')) && !(name === 'power loss' && lacks('restart')),
  );
}

function describeGap(name: Name, { base, faults }: SearchSpace): readonly [gap: string, advice: string] {
  const own = base.system.described ?? base.system.extension;
  const allow = (fault: 'crash' | 'power-loss'): string =>
    faults?.families.includes(fault)
      ? 'run more seeds'
      : `if the system should survive that, add \`${fault}\` to \`explore.faults\``;
  switch (name) {
    case 'new leader':
      // Only a status with a term shows that the nodes hold elections.
      return own === undefined || !statusSettingsOf(own).some((status) => statusHasField(status, 'term'))
        ? ['the leader never changed', 'if another node can take over, make it do so sooner, or raise `time`']
        : ['the leader never changed', 'shorten the election timeout, or raise `time`'];
    case 'snapshot taken':
      return ['no snapshot was taken', 'make the program take one every 10 to 50 entries'];
    case 'snapshot sent':
      return ['no snapshot was sent', 'make the program keep fewer entries after a snapshot'];
    case 'member removed':
      return own?.membership === undefined
        ? ['no member was removed', 'add `system.membership`']
        : ['no member was replaced', 'run more seeds, or try the fault `rejoin` in a single run'];
    case 'restart':
      return ['no node was restarted', allow('crash')];
    case 'power loss':
      return ['no node lost power', allow('power-loss')];
  }
  const subject = name.slice(name.indexOf(' ') + 1);
  if (name.startsWith('hold '))
    return [
      `no hold could be placed in the threads of \`${subject}\``,
      'use a readable executable with symbols or unwinding tables',
    ];
  if (name.startsWith('java '))
    return [subject.replace(/^A /, 'a ').replace(/\.$/, ''), 'races in that code were probably missed'];
  if (name.startsWith('operation '))
    return [`no \`${subject}\` succeeded`, 'run the plan once, and look at its errors in the history'];
  const isNeverDrawn = subject in (own?.actions ?? {}) && !faults?.dense?.actions.includes(subject);
  // It may be a step, such as a promotion or a rollback, which does harm at any other time.
  if (isNeverDrawn && faults?.hasProcedures === true)
    return [
      `the action \`${subject}\` never succeeded`,
      `run more seeds, if a procedure needs \`${subject}\` only after a fault`,
    ];
  return [
    `the action \`${subject}\` never succeeded`,
    isNeverDrawn
      ? `add \`${subject}\` to \`explore.actions\``
      : 'run more seeds, or try the fault `do` in a single run',
  ];
}
