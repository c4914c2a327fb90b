/** `--jobs` of the commands that run variations of a recording. */
import { Option } from 'commander';
import { availableParallelism } from 'node:os';
import { parseCountArgument } from './parsers.ts';

export function experimentJobsOption(): Option {
  return new Option('--jobs <count>', 'the most runs at a time under the tracer')
    .argParser(parseCountArgument)
    .default(availableParallelism());
}
