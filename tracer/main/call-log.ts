/** A readable list of the system calls at which threads stop, for finding the cause of a divergence. */
import { appendFileSync, writeFileSync } from 'node:fs';
import type { StepLog } from '../client/step-log.ts';
import { syscallName } from '../client/syscall-names.ts';
import type { Observer } from '../schedule/observer.ts';
import type { Clock } from '../world/clock.ts';
import type { Thread } from '../world/thread.ts';

const BUFFERED_LINES = 4096;

export class CallLog implements Observer {
  readonly #file: string;
  readonly #stepLog: StepLog;
  readonly #clock: Clock;
  readonly #lines: string[] = [];

  constructor(file: string, steps: StepLog, clock: Clock) {
    this.#file = file;
    this.#stepLog = steps;
    this.#clock = clock;
    writeFileSync(file, 'step\thash\tns\tgroup\tthread\tcall\n');
  }

  onCall(thread: Thread): void {
    const { steps, hash } = this.#stepLog;
    const args = [0, 1, 2, 3].map((index) => thread.arg(index).toString(16)).join(', ');
    const call = `${syscallName(thread.syscall)}(${args})`;
    const fields = [steps + 1, hash.slice(-8), this.#clock.now, thread.process.group.name, thread.id, call];
    if (this.#lines.push(`${fields.join('\t')}\n`) === BUFFERED_LINES) this.flush();
  }

  flush(): void {
    appendFileSync(this.#file, this.#lines.splice(0).join(''));
  }
}
