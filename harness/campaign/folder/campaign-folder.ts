/**
 * Output folder of an exploration, `<out>/<plan>/explored-<time>-<seed>/`. Contains `report.json` and a runnable plan
 * for each failing seed. Created on first use.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder } from '../../store/make-folder.ts';
import { replaceFile } from '../../store/run-files.ts';
import { stringifyPlan, type Plan } from '../../plan/index.ts';

export class CampaignFolder {
  readonly #parent: string;
  readonly #name: string;
  #createdPath: string | undefined;

  constructor(resultsFolder: string, plan: string, first: number, start: Date) {
    const stamp = start
      .toISOString()
      .replace(/\.\d+Z$/, 'Z')
      .replaceAll(':', '');
    this.#parent = join(resultsFolder, plan);
    this.#name = `explored-${stamp}-${first}`;
  }

  /** Opens an existing folder, to resume an exploration. */
  static open(path: string): CampaignFolder {
    const folder = new CampaignFolder('', '', 0, new Date());
    folder.#createdPath = path;
    return folder;
  }

  /** The path of the exploration's results folder; undefined until that folder is created. */
  get path(): string | undefined {
    return this.#createdPath;
  }

  /** Returns the file's path. Throws file system errors, e.g. on a full disk. */
  savePlan(plan: Plan): string {
    return this.#write(`${plan.seed}.yaml`, (folder) => stringifyPlan(plan, folder));
  }

  saveReport(report: object): string {
    return this.#write('report.json', () => `${JSON.stringify(report, null, 2)}\n`);
  }

  /** Creates the folder if necessary and returns its path. Throws file system errors. */
  ensureCreated(): string {
    return (this.#createdPath ??= this.#createFolder());
  }

  #write(name: string, text: (folder: string) => string): string {
    const folder = this.ensureCreated();
    const file = join(folder, name);
    replaceFile(file, text(folder));
    return file;
  }

  /** Adds a numeric suffix if another exploration started in the same second. */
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
