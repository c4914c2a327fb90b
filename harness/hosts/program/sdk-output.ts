/** Gives each process of a node a file for the local output of an Antithesis SDK. */
import { existsSync, mkdirSync, readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import type { User } from './user.ts';

/** The folder of these files, beside the node's logs. In the data folder, a power loss would undo them. */
export const SDK_OUTPUT = 'assertions';

export class SdkOutput {
  readonly #folder: string;
  #files = 0;

  constructor(logs: string) {
    this.#folder = join(logs, SDK_OUTPUT);
  }

  async create(user: User | undefined): Promise<void> {
    mkdirSync(this.#folder, { recursive: true });
    await user?.own([this.#folder]);
  }

  /** Returns the environment of a new process. The SDKs truncate the file, so no two processes share one. */
  nextEnv(): { readonly [name: string]: string } {
    return { ANTITHESIS_SDK_LOCAL_OUTPUT: join(this.#folder, `${this.#files++}.jsonl`) };
  }

  /** Removes the folder if the program uses no SDK. */
  removeIfEmpty(): void {
    if (existsSync(this.#folder) && readdirSync(this.#folder).length === 0) rmdirSync(this.#folder);
  }
}
