/** Decides which threads are debugged, and notes which programs their node has run. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Position, ObservedProgram, Target } from '../../client/debug-protocol.ts';
import { isLauncher } from '../../client/launchers.ts';
import { executableOf } from '../../kernel/maps.ts';
import type { Process, Thread } from '../../world/thread.ts';
import type { Threads } from '../../world/threads.ts';

export class Programs {
  /** The debugged executable. Undefined until it is chosen. */
  executable: string | undefined;
  readonly #target: Target;
  readonly #threads: Threads;
  readonly #executables = new WeakMap<Process, string>();
  readonly #seenPrograms = new Map<string, Omit<ObservedProgram, 'isDebugged'>>();

  constructor(target: Target, threads: Threads) {
    this.#target = target;
    this.#threads = threads;
    if (target.program?.startsWith('/') === true) this.executable = target.program;
  }

  get seenPrograms(): readonly ObservedProgram[] {
    return [...this.#seenPrograms.values()].map((program) => ({
      ...program,
      isDebugged: program.executable === this.executable,
    }));
  }

  get threads(): readonly Thread[] {
    return this.#threads.allThreads.filter((thread) => this.isDebugged(thread));
  }

  isDebugged({ process }: Thread): boolean {
    return this.#belongsToTargetNode(process) && this.#executableOf(process) === this.executable;
  }

  /** Call at each stretch and crash signal. */
  recordPosition({ process }: Thread, last: Position): void {
    if (!this.#belongsToTargetNode(process)) return;
    const executable = this.#executableOf(process);
    this.#seenPrograms.set(executable, { executable, last, stretches: this.#countStretches(executable) + 1 });
    const { program } = this.#target;
    if (
      this.executable === undefined &&
      program !== undefined &&
      matchesProgramName(process, executable, program)
    )
      this.executable = executable;
  }

  /** Chooses the busiest running program, unless the target names one. Returns false if there is none. */
  chooseBusiest(): boolean {
    if (this.executable !== undefined || this.#target.program !== undefined) return true;
    [this.executable] = [...this.#threads.processes.values()]
      .filter((process) => this.#belongsToTargetNode(process))
      .map((process) => this.#executableOf(process))
      .filter((executable) => !isLauncher(executable))
      .sort((one, other) => this.#countStretches(other) - this.#countStretches(one));
    return this.executable !== undefined;
  }

  afterExec(process: Process): void {
    this.#executables.delete(process);
  }

  #countStretches(executable: string): number {
    return this.#seenPrograms.get(executable)?.stretches ?? 0;
  }

  #belongsToTargetNode({ group }: Process): boolean {
    return !group.isDriver && (this.#target.node ?? group.name) === group.name;
  }

  #executableOf(process: Process): string {
    return this.#executables.getOrInsertComputed(process, () => executableOf(process.memory.tid));
  }
}

/** The command's name differs from the executable's if it is a link, as `redis-server` is in Debian. */
function matchesProgramName({ pid }: Process, executable: string, name: string): boolean {
  return (
    basename(executable) === name || readFileSync(`/proc/${pid}/comm`, 'utf8').trim() === name.slice(0, 15)
  );
}
