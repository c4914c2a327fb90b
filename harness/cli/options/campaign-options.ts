/** The options by which the campaigns of `explore`, `exec` and `go-test` last. */
import { Option } from 'commander';
import { parseDurationArgument } from './parsers.ts';

export interface LastingOptions {
  readonly resume?: boolean;
  readonly from?: string;
}

export function forOption(): Option {
  const description = 'stop starting new seeds after this much wall-clock time, such as 10m';
  return new Option('--for <duration>', description).argParser(parseDurationArgument);
}

export function resumeOption(): Option {
  return new Option('--resume', 'continue the campaign that the same command left unfinished');
}

export function fromOption(): Option {
  return new Option(
    '--from <dir>',
    "start from an earlier campaign: rerun its findings, say which remain, and continue after its seeds; <dir> is the campaign's folder, or a results folder in which the newest is used",
  );
}
