/** A node outside any simulation. Its timers never fire, its output is dropped, and it has no peers. */
import { Realm } from './globals/realm.ts';
import { enterNode, leaveNode, type RunningNode } from './guard.ts';

export class InertNode implements RunningNode {
  readonly id = 'n1';
  readonly isAsynchronous = true;
  readonly realm: Realm = new Realm(() => 1);
  readonly tcp = undefined;
  isLoading = true;
  clockReads = 0;
  #draws = 0;

  readonly now = (): number => 0;
  readonly uptime = (): number => 0;
  readonly random = (): number => (Math.imul(++this.#draws, 0x9e3779b1) >>> 0) / 2 ** 32;
  readonly schedule = () => (): void => {};
  readonly print = (): void => {};
  readonly fail = (): void => {};
  readonly exit = (): void => {};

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
    setImmediate(attempt, leaveNode);
    await new Promise((resolve) => setImmediate(resolve));

    adoptGlobals!();
    if (errors.length > 0) throw errors[0];
    return result!;
  }
}
