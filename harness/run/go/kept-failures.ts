/** Stores the output of failing seeds, and compares a later run of the same seed with the stored one. */
import { readFileSync, rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import { z } from 'zod';
import type { TestCase } from '../command/engine.ts';
import { messagePattern } from '../command/message-pattern.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import type { TestRun } from './engine.ts';
import { storeFile } from '../../store/writer/files.ts';

const recordSchema = z.object({ build: z.string(), pattern: z.string(), schedule: z.string().optional() });

/** The result of running a previously failing seed again after the code changed. */
export type Recurrence = 'same schedule' | 'same message' | 'other message' | 'passes';

const failureMessagePattern = ({ findings }: TestRun): string => messagePattern(findings[0]?.summary ?? '');

export class KeptFailures {
  readonly #folder: string;
  readonly #build: string;

  /** `build` identifies the code under test. */
  constructor(folder: string, build: string) {
    this.#folder = folder;
    this.#build = build;
  }

  /** Returns the file of the output. */
  save(run: TestRun): string {
    const stem = this.#basePath(run);
    const output = `${stem}.log`;
    makeFolder(join(this.#folder, run.test));
    storeFile(output, run.output);
    if (run.findings.length === 0) return output;
    const record = {
      build: this.#build,
      pattern: failureMessagePattern(run),
      schedule: run.schedule,
    };
    storeFile(`${stem}.json`, `${JSON.stringify(record)}\n`);
    rmSync(`${stem}-files`, { recursive: true, force: true });
    for (const [path, content] of run.files) {
      makeFolder(`${stem}-files`);
      storeFile(join(`${stem}-files`, posix.basename(path)), content);
    }
    return output;
  }

  /** Returns undefined unless the same test and seed failed with different code. */
  recurrence(run: TestRun): Recurrence | undefined {
    const earlier = this.#read(run);
    if (earlier === undefined || earlier.build === this.#build) return undefined;
    if (run.status === 'passed') return 'passes';
    if (run.findings.length === 0) return undefined;
    if (failureMessagePattern(run) !== earlier.pattern) return 'other message';
    return run.schedule !== undefined && run.schedule === earlier.schedule ? 'same schedule' : 'same message';
  }

  #read(testCase: TestCase): z.infer<typeof recordSchema> | undefined {
    try {
      return recordSchema.parse(JSON.parse(readFileSync(`${this.#basePath(testCase)}.json`, 'utf8')));
    } catch {
      return undefined; // most seeds have no stored failure
    }
  }

  #basePath({ test, seed }: TestCase): string {
    return join(this.#folder, test, `seed-${seed}`);
  }
}
