/**
 * A job specification: the computation, the input and the number of partitions. The client sends it to the
 * coordinator as a JSON object, which is forwarded to workers with every task:
 *
 *     { "kind": "word-count", "reducers": 3, "seed": 7, "size": 2000, "splits": 4 }
 *     { "kind": "grep", "pattern": "ka", "reducers": 1, "texts": ["one split's lines\n", "another's\n"] }
 *     { "kind": "module", "reducers": 2, "files": ["input-0", "input-1"] }
 *
 * `files` must be on every worker's disk before the worker starts. They stand in for a shared file system.
 */
import type { Json } from '../../contract.ts';
import { grep } from './grep.ts';
import { invertedIndex } from './inverted-index.ts';
import type { Job } from './job.ts';
import { getLoadedJob } from './module.ts';
import { textFromSeed } from './text.ts';
import { wordCount } from './word-count.ts';

export interface JobSpec {
  readonly job: Job;
  readonly splits: number;
  readonly reducers: number;
  /** Returns the text of a split, using `read` to load files. Throws if an input file is missing. */
  textOf(split: number, read: (file: string) => string | undefined): string;
  /** The specification as submitted. */
  readonly json: Json;
}

const MAX_SPLITS = 1000;
const MAX_REDUCERS = 100;
const MAX_SPLIT_SIZE = 64 * 1024 * 1024;
const MAX_TOTAL_TEXT_LENGTH = 1024 * 1024;
const FILE_NAME_PATTERN = /^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/;

/** Parses a job specification, or returns an error message. `module` is the path of the user's job module, or ''. */
export function parseSpec(json: Json | undefined, module: string): JobSpec | string {
  if (typeof json !== 'object' || json === null || !('kind' in json))
    return 'a job must be an object with a kind';
  const { kind, pattern, reducers } = json;
  if (!isIntegerBetween(reducers, 1, MAX_REDUCERS)) return `a job has 1 to ${MAX_REDUCERS} reducers`;
  const job = resolveJob(kind, pattern, module);
  if (typeof job === 'string') return job;
  const input = parseJobInput(json);
  return typeof input === 'string' ? input : { job, reducers, ...input, json };
}

function resolveJob(kind: Json | undefined, pattern: Json | undefined, module: string): Job | string {
  switch (kind) {
    case 'word-count':
      return wordCount;
    case 'inverted-index':
      return invertedIndex;
    case 'grep':
      if (typeof pattern !== 'string') return 'grep needs a pattern';
      try {
        return grep(new RegExp(pattern, 'u'));
      } catch {
        return `the pattern ${JSON.stringify(pattern)} is not a regular expression`;
      }
    case 'module':
      return getLoadedJob(module) ?? 'there is no module; name one in the option `module`';
    default:
      return 'the kind of a job is word-count, inverted-index, grep or module';
  }
}

function parseJobInput(json: { readonly [key: string]: Json }): Pick<JobSpec, 'splits' | 'textOf'> | string {
  const { seed, size, splits, texts, files } = json;
  if (isStringArray(texts)) {
    const length = texts.reduce((sum, text) => sum + text.length, 0);
    if (texts.length === 0 || texts.length > MAX_SPLITS || length > MAX_TOTAL_TEXT_LENGTH)
      return `a job has 1 to ${MAX_SPLITS} texts, of at most ${MAX_TOTAL_TEXT_LENGTH} characters in total`;
    return { splits: texts.length, textOf: (split) => texts[split]! };
  }
  if (isStringArray(files)) {
    if (
      files.length === 0 ||
      files.length > MAX_SPLITS ||
      !files.every((file) => FILE_NAME_PATTERN.test(file))
    )
      return `files are 1 to ${MAX_SPLITS} flat names`;
    return {
      splits: files.length,
      textOf(split, read) {
        const text = read(files[split]!);
        if (text === undefined) throw new Error(`there is no input file ${files[split]!}`);
        return text;
      },
    };
  }
  if (!isIntegerBetween(seed, 0, Number.MAX_SAFE_INTEGER))
    return 'a job needs a seed, texts or files to read';
  if (!isIntegerBetween(splits, 1, MAX_SPLITS)) return `a job has 1 to ${MAX_SPLITS} splits`;
  if (!isIntegerBetween(size, 1, MAX_SPLIT_SIZE))
    return `the size of a split is 1 to ${MAX_SPLIT_SIZE} characters`;
  return { splits, textOf: (split) => textFromSeed(seed, split, size) };
}

function isIntegerBetween(value: Json | undefined, min: number, max: number): value is number {
  return Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max;
}

function isStringArray(value: Json | undefined): value is readonly string[] {
  return Array.isArray(value) && value.every((text) => typeof text === 'string');
}
