/** A node outside any simulation. Its timers never fire, its output and its files are dropped, and it has no peers. */
import { FileCalls } from './files/calls.ts';
import { Volume } from './files/volume.ts';
import { START_DATE } from './globals/clocks.ts';
import { Realm } from './globals/realm.ts';
import {
  currentNode,
  enterNode,
  leaveNode,
  LOCKSTEP_ADVICE,
  refuse,
  type Escape,
  type RunningNode,
} from './guard.ts';
import { stepOutside } from './loading.ts';
import { sharedVolume } from './outside-files.ts';

export class InertNode implements RunningNode {
  readonly id = 'n1';
  readonly isAsynchronous = true;
  readonly realm: Realm = new Realm(() => 1);
  readonly tcp = undefined;
  isLoading = true;
  /** If true, its databases outlive `dispose`, until the process ends. */
  keepsDatabases = false;
  clockReads = 0;
  referenceCount = 0;
  patches: RunningNode['patches'];
  readonly escapes: Set<Escape>;
  #draws = 0;

  constructor(escapes = new Set<Escape>()) {
    this.escapes = escapes;
  }

  readonly now = (): number => 0;
  readonly uptime = (): number => 0;
  readonly readLead = (): number => 0;
  readonly hasAlignedClients = (): boolean => false;
  readonly random = (): number => (Math.imul(++this.#draws, 0x9e3779b1) >>> 0) / 2 ** 32;
  readonly schedule = () => (): void => {};
  readonly print = (): void => {};
  readonly fail = (): void => {};
  readonly exit = (): void => {};
  readonly files: FileCalls = new FileCalls(new Volume({ base: sharedVolume() }), {
    date: () => START_DATE,
    random: this.random,
    print: this.print,
    later: (step) => void (currentNode() ?? stepOutside(step)),
    refuse: (apiName) => refuse(apiName, LOCKSTEP_ADVICE),
  });

  dispose(): void {
    this.realm.dispose();
    if (!this.keepsDatabases) this.files.volume.databases.dispose();
  }

  /** Runs `code` and the promise continuations that follow from it, as `turns.ts` does. */
  async runTurn<T>(code: () => T): Promise<T> {
    let result: T;
    let adoptGlobals: () => void;
    const errors: unknown[] = [];
    const attempt = (step: () => void): void => {
      try {
        step();
      } catch (error) {
        errors.push(error);
      }
    };

    setImmediate(attempt, () => {
      adoptGlobals = this.realm.watchRealGlobal();
      enterNode(this);
      result = code();
    });
    setImmediate(attempt, () => leaveNode());
    await new Promise((resolve) => setImmediate(resolve));

    adoptGlobals!();
    if (errors.length > 0) throw errors[0];
    return result!;
  }
}
