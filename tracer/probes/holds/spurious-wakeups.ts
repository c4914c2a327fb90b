/**
 * Ends some waits of a command although nothing has notified them. Only two kinds of wait are affected, whose contracts allow it:
 *
 * - A futex wait returns 0, as futex(2) permits. Rust's `Condvar` passes that on to its caller.
 * - A wait for a POSIX condition variable returns 0 with its mutex held. The C library hides a spurious return of its futex, so a
 *   breakpoint at the function's entry skips the call.
 *
 * Go, Java, Node.js and Python are left out, because their runtimes make most of their waits. A wakeup is recorded as a hold, so that
 * it can be repeated and shrunk like one.
 */
import type { Random } from '../../../nemesis/random.ts';
import type { Binary } from '../../binaries/binary.ts';
import { ElfFile } from '../../binaries/elf.ts';
import type { Hold } from '../../client/holds/hold.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { Thread } from '../../world/thread.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';

const FUTEX = 'a futex';
const CONDITION = 'a condition variable';
/** A seed ends one wait in this many at first. 0 stands for none. The odds double with each wakeup. */
const ODDS = [0, 0, 0, 0, 0, 0, 2, 8];
/** Each pass of a breakpoint costs two stops. */
const MAX_EXAMINED_WAITS = 4096;
/** A hold must have a length, although a wakeup takes no time. */
const NOMINAL_MS = 0.001;
const THREAD_LIBRARY = /\/(?:lib(?:c|pthread)(?:-[\d.]+)?|ld-musl-\w+)\.so[.\d]*$/;
const WAIT_FUNCTION = /^pthread_cond_(?:timed|clock)?wait$/;
/** Does nothing and returns 0, in glibc and in musl. */
const EMPTY_FUNCTION = 'pthread_condattr_destroy';

export interface WakeupControl {
  includes(thread: Thread): boolean;
  onArmed(): void;
  /** Returns whether the wakeup takes place. */
  start(thread: Thread, hold: Hold): boolean;
}

type IsDue = (object: string, pass: number) => boolean;

export class SpuriousWakeups implements Probe {
  readonly #control: WakeupControl;
  readonly #isDue: IsDue;
  readonly #passes = new Map<string, number>();
  readonly #armedVersions = new WeakMap<AddressSpace, number>();

  static drawn(random: Random, control: WakeupControl): SpuriousWakeups | undefined {
    const initial = ODDS[random.int(ODDS.length)]!;
    if (initial === 0) return undefined;
    const oddsByObject = new Map<string, number>();
    return new SpuriousWakeups(control, (object) => {
      const odds = oddsByObject.get(object) ?? initial;
      if (random.int(odds) !== 0) return false;
      oddsByObject.set(object, 2 * odds);
      return true;
    });
  }

  static listed(holds: readonly Hold[], control: WakeupControl): SpuriousWakeups | undefined {
    const wakeups = holds.filter(({ at }) => at === 'wakeup');
    if (wakeups.length === 0) return undefined;
    return new SpuriousWakeups(control, (object, pass) =>
      wakeups.some((one) => one.binary === object && one.pass === pass),
    );
  }

  private constructor(control: WakeupControl, isDue: IsDue) {
    this.#control = control;
    this.#isDue = isDue;
  }

  /** Call when a thread is about to wait on a futex. */
  endsFutexWait(thread: Thread): boolean {
    return this.#endsWait(thread, FUTEX);
  }

  prepare(thread: Thread, space: AddressSpace, owner: number): void {
    if (this.#armedVersions.get(space) === space.version || !this.#control.includes(thread)) return;
    this.#armedVersions.set(space, space.version);
    for (const file of space.scan((path) => THREAD_LIBRARY.test(path))) {
      file.set(thread.memory, owner, skipsOf(file));
      this.#control.onArmed();
    }
  }

  onHit(thread: Thread, { file, site }: BreakpointHit): boolean {
    if (thread.wait === undefined && this.#endsWait(thread, CONDITION)) {
      thread.setRegister(REGISTER.pc, file.base + skipsOf(file).get(site)!);
      thread.storeRegisters();
    }
    return (this.#passes.get(CONDITION) ?? 0) < MAX_EXAMINED_WAITS;
  }

  #endsWait(thread: Thread, object: string): boolean {
    const pass = (this.#passes.get(object) ?? 0) + 1;
    if (pass > MAX_EXAMINED_WAITS || !this.#control.includes(thread)) return false;
    this.#passes.set(object, pass);
    return (
      this.#isDue(object, pass) &&
      this.#control.start(thread, { binary: object, at: 'wakeup', from: 0, pass, for: NOMINAL_MS })
    );
  }
}

const skipsByBinary = new WeakMap<Binary, ReadonlyMap<number, number>>();

/** Maps the first site of each wait function to the address at which a thread continues to skip it. */
function skipsOf({ binary, source }: LoadedFile): ReadonlyMap<number, number> {
  const cached = skipsByBinary.get(binary);
  if (cached !== undefined) return cached;
  const symbols = ElfFile.read(source, (file) => file.symbols()) ?? [];
  const empty = symbols.find(({ name }) => name === EMPTY_FUNCTION);
  const skips = new Map<number, number>();
  for (const { name = '', start } of symbols) {
    const site = WAIT_FUNCTION.test(name) ? binary.siteAt(start) : undefined;
    if (site !== undefined && empty !== undefined) skips.set(site, empty.start);
  }
  skipsByBinary.set(binary, skips);
  return skips;
}
