/** Keeps the pages of the runs that `serve` showed last, until a file of the run changes. */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { listFiles } from '../../store/folder-files.ts';
import type { StagedPage } from '../report/run-report.ts';

/** A page has a few megabytes at most. */
const MAX_PAGES = 16;
/** Reaches the nodes' logs and the reports of `why`. */
const FOLDER_DEPTH = 2;

export interface SentPage {
  readonly page: string;
  /** Builds what follows `page`, on the first call. */
  readonly rest?: () => Promise<string>;
}

export class PageCache {
  readonly #entries = new Map<string, { readonly version: string; readonly sent: Promise<SentPage> }>();

  /** Requests that arrive during a build share it. A build that fails is not kept. */
  get(folder: string, stage: () => Promise<StagedPage>): Promise<SentPage> {
    const version = versionOf(folder);
    const kept = this.#entries.get(folder);
    const entry = kept?.version === version ? kept : { version, sent: this.#build(folder, stage) };

    this.#entries.delete(folder);
    this.#entries.set(folder, entry);
    if (this.#entries.size > MAX_PAGES) this.#entries.delete(this.#entries.keys().next().value!);
    return entry.sent;
  }

  async #build(folder: string, stage: () => Promise<StagedPage>): Promise<SentPage> {
    const forget = (error: unknown): never => {
      this.#entries.delete(folder);
      throw error;
    };
    const staged = await stage().catch(forget);
    let rest: Promise<string> | undefined;
    return { page: staged.start(), rest: () => (rest ??= staged.rest().catch(forget)) };
  }
}

function versionOf(folder: string): string {
  return listFiles(folder, FOLDER_DEPTH)
    .map(({ name, size }) =>
      [name, size, lstatSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs].join(),
    )
    .join('\n');
}
