/**
 * The folder of a campaign, `<parent>/explored-<time>-<seed>/`. It has `report.json`, `corpus.json`, a runnable plan for
 * each failing seed of a plan, and the journal until the campaign has finished. It is created on first use.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import type { CampaignReport } from '../report/report.ts';
import { saveCorpus } from './corpus-file.ts';
import { REPORT_NAME } from './find-campaigns.ts';
import { Journal } from './journal.ts';
import { lock, unlock } from './lock.ts';
import { EARLIER_CORPUS_FILE, type CampaignStart } from './start.ts';
import { faultlineBuild } from '../../run/plan/environment.ts';
import { storeJson } from '../../store/writer/files.ts';

export interface FinishedCampaign {
  readonly report: CampaignReport;
  /** Relative to the working directory. Undefined for a single seed of a test. */
  readonly folder: string | undefined;
  readonly startedAt: Date;
  /** See `Journal.allInputs`. */
  readonly inputs?: ReadonlyMap<string, string> | undefined;
}

export class CampaignFolder {
  readonly #parent: string;
  readonly #name: string;
  #createdPath: string | undefined;

  /** The parent is `<resultsFolder>/<name>`. */
  constructor(resultsFolder: string, name: string, first: number, start: Date) {
    const stamp = start
      .toISOString()
      .replace(/\.\d+Z$/, 'Z')
      .replaceAll(':', '');
    this.#parent = join(resultsFolder, name);
    this.#name = `explored-${stamp}-${first}`;
  }

  /** Creates the folder of a new campaign, or opens that of a resumed one, and locks it. */
  static begin(
    { request, resumed, earlier }: CampaignStart,
    { seed, lag, known }: { readonly seed: number; readonly lag?: number; readonly known: KnownSignatures },
  ): { readonly folder: CampaignFolder; readonly journal: Journal } {
    const folder = new CampaignFolder(request.parent, '', seed, new Date());
    folder.#createdPath = resumed?.folder;
    const path = folder.ensureCreated();
    lock(path);
    if (resumed !== undefined) return { folder, journal: resumed };
    if (earlier !== undefined) saveCorpus(path, earlier, EARLIER_CORPUS_FILE);
    const { identity } = request;
    const head = { id: randomUUID().slice(0, 8), faultline: faultlineBuild(), seed, identity, lag };
    return {
      folder,
      journal: Journal.begin(path, { ...head, known: [...known], ...(earlier && { hasEarlier: true }) }),
    };
  }

  /** Undefined until the folder is created. */
  get path(): string | undefined {
    return this.#createdPath;
  }

  saveReport(report: object): void {
    storeJson(join(this.ensureCreated(), REPORT_NAME), report);
  }

  /**
   * Ends what `begin` started. A campaign that is not `finished` can be resumed, unless it has `failed` before its first
   * outcome. The journal of a queue is kept as the record of what its workers returned.
   */
  end(journal: Journal, state: 'finished' | 'interrupted' | 'failed', isQueued: boolean): void {
    const path = this.ensureCreated();
    if (state === 'finished' && !isQueued) journal.remove();
    if (state === 'finished') rmSync(join(path, EARLIER_CORPUS_FILE), { force: true });
    if (state === 'failed' && journal.isEmpty && !isQueued) rmSync(path, { recursive: true, force: true });
    else unlock(path);
  }

  /** Creates the folder if necessary and returns its path. Throws file system errors. */
  ensureCreated(): string {
    return (this.#createdPath ??= this.#createFolder());
  }

  /** Adds a numeric suffix if another campaign started in the same second. */
  #createFolder(): string {
    makeFolder(this.#parent);
    for (let n = 1; ; n++) {
      const path = join(this.#parent, `${this.#name}${n === 1 ? '' : `-${n}`}`);
      try {
        mkdirSync(path);
        return path;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || n >= 1000) throw error;
      }
    }
  }
}
