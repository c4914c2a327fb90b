/** Gives each process of a node a file for the local output of an Antithesis SDK. */
import { existsSync, mkdirSync, readdirSync, rmdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { User } from './user.ts';

/** The folder of these files, beside the node's logs. In the data folder, a power loss would undo them. */
export const SDK_OUTPUT_FOLDER = 'assertions';

export class SdkOutput {
  readonly #folder: string;
  readonly #aliasPath: string;
  #files = 0;

  /** `linkTo` returns the path at which the node sees a folder. */
  constructor(logs: string, linkTo: (folder: string) => string | undefined) {
    this.#folder = join(logs, SDK_OUTPUT_FOLDER);
    this.#aliasPath = linkTo(resolve(this.#folder)) ?? this.#folder;
  }

  async create(user: User | undefined): Promise<void> {
    mkdirSync(this.#folder, { recursive: true });
    await user?.takeOwnership([this.#folder]);
  }

  /** Returns the environment of a new process. The SDKs truncate the file, so no two processes share one. */
  nextEnv(): { readonly [name: string]: string } {
    return { ANTITHESIS_SDK_LOCAL_OUTPUT: join(this.#aliasPath, `${this.#files++}.jsonl`) };
  }

  /** Removes the folder if the program uses no SDK. */
  removeIfEmpty(): void {
    if (existsSync(this.#folder) && readdirSync(this.#folder).length === 0) rmdirSync(this.#folder);
  }
}
