/**
 * Gives Java's sites a policy of their own in most seeds of a command. A Java statement has one site where machine code has several,
 * so the native densities would leave most seeds of a short test without any hold.
 */
import type { Branching } from '../../../nemesis/branching.ts';
import type { Random } from '../../../nemesis/random.ts';
import type { JavaLibrary } from '../../java/classes/library.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Group, Thread } from '../../world/thread.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import { RandomHolds } from './drawn-holds.ts';
import type { HoldPolicy } from './hold-policy.ts';
import type { ArmedSites } from './hold-source.ts';
import { MemberSites, type MemberPolicy } from './member-sites.ts';
import type { Scope } from './scope.ts';

type JavaHolds = Pick<RandomHolds, 'description' | 'sitesOf' | 'exemptsThread'>;

export class RandomHoldsWithJava extends RandomHolds {
  declare description: string;
  readonly #drawJavaHolds: () => JavaHolds | null;
  /** Drawn at the first class. Null if Java follows the seed's policy. */
  #javaHolds: JavaHolds | null | undefined;

  constructor(policy: HoldPolicy, scope: Scope, random: Random, branching?: Branching) {
    super(policy, scope, random, branching);
    this.#drawJavaHolds = () => {
      if (policy.pause !== undefined || (policy.name === 'counted' && random.int(2) === 0)) return null;
      return random.int(3) === 0
        ? new RandomHolds(densePolicy(policy, random), scope, random, branching)
        : memberHolds(policy, scope, random);
    };
  }

  override sitesOf(file: LoadedFile, group: Group, now: number): ArmedSites {
    return this.#javaHoldsFor(file)?.sitesOf(file, group, now) ?? super.sitesOf(file, group, now);
  }

  override exemptsThread(thread: Thread, file: LoadedFile): boolean {
    return this.#javaHoldsFor(file)?.exemptsThread(thread, file) ?? super.exemptsThread(thread, file);
  }

  #javaHoldsFor({ binary }: LoadedFile): JavaHolds | null {
    if (binary.methods === undefined) return null;
    if (this.#javaHolds === undefined) {
      this.#javaHolds = this.#drawJavaHolds();
      if (this.#javaHolds !== null) this.description += `; for Java ${this.#javaHolds.description}`;
    }
    return this.#javaHolds;
  }
}

function densePolicy(policy: HoldPolicy, random: Random): HoldPolicy {
  const pick = <const Choice>(...choices: Choice[]): Choice => choices[random.int(choices.length)]!;
  const longest = pick(2, 10) * MILLISECOND;
  return {
    ...policy,
    name: 'dense',
    kind: pick('sync', 'memory', 'memory', 'memory'),
    sparseness: policy.sparseness ** 3,
    firing: pick('first', 'half', 'every', 'every'),
    shortest: longest / 100,
    longest,
    hasSiteDurations: pick(false, true),
    // The thread that starts the others usually takes part in a Java test's race.
    spared: pick('none', 'none', 'creators'),
  };
}

function memberHolds(base: HoldPolicy, scope: Scope, random: Random): JavaHolds {
  const use = (['write', 'write', 'read', 'call'] as const)[random.int(4)]!;
  const policy: MemberPolicy = { ...base, kind: 'memory', use, letsTasksOvertake: random.int(3) > 0 };
  return {
    description: `members, at each ${use}`,
    exemptsThread: () => false,
    sitesOf: (file, _group, now) =>
      new MemberSites(file.binary as JavaLibrary, scope.candidateSites(file, policy), policy, random, now),
  };
}
