/** How a user says what a history means: the same options on every command that judges one. */
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Json } from '../../history/op.ts';
import { parseValue } from '../../history/formats/parse-value.ts';
import { formatValue } from '../../history/notation.ts';
import type { FunctionNames } from '../judge/function-names.ts';
import type { Said } from '../judge/meaning.ts';

/** What the options choose from. To load it takes longer than all else that a help needs. */
export interface MeaningNames {
  readonly models: readonly string[];
  readonly workloads: readonly string[];
  readonly checkers: readonly string[];
  readonly levels: readonly string[];
}

/** What was said, as it is typed for `check`. */
export function typedAgain(said: Said): readonly string[] {
  const { init, map, ...words } = said;
  const named: { readonly [option: string]: string | undefined } = {
    '--checker': words.checker,
    '--model': words.model,
    '--workload': words.workload,
    '--key': words.key,
    '--init': init === undefined ? undefined : formatValue(init),
    '--nil-reads': words.nilReads,
    '--failed-cas': words.failedCas,
    '--level': words.level,
    '--map': map && [...map].map(([theirs, ours]) => `${ours}=${theirs}`).join(','),
  };
  return Object.entries(named).flatMap(([option, value]) => (value === undefined ? [] : [option, value]));
}

/** `keys`: what the option for their place is called, where `--key` is something else. */
export function withMeaning(command: Command, names: MeaningNames, keys = '--key'): Command {
  return command
    .addOption(
      new Option(
        '--model <name>',
        'what to check against; found by the functions used when not given',
      ).choices(names.models),
    )
    .addOption(
      new Option('--workload <name>', 'the model of this workload')
        .choices(names.workloads)
        .conflicts('model'),
    )
    .addOption(
      new Option(
        '--checker <name>',
        'what the history must be (`faultline list checks`); of a run what its plan asks for, else linearizable',
      ).choices(names.checkers),
    )
    .option(
      `${keys} <source>`,
      "where keys are: `none` (one object), `value` ([key value], Jepsen's independent), or an op's member; `key` when not given, or `value` where all values look like it",
    )
    .option(
      '--init <value>',
      'what is there before any write, as JSON; null when not given, "" for Porcupine\'s kv',
      toJson,
    )
    .addOption(
      new Option(
        '--nil-reads <meaning>',
        'a read of nil saw the initial value, null (initial), or says nothing, as in Knossos (unknown); initial when not given',
      ).choices(['initial', 'unknown']),
    )
    .option(
      '--map <names>',
      "names of functions in the history, each after the model's or checker's own: add=broadcast,read=look",
      toNames,
    )
    .addOption(
      new Option(
        '--failed-cas <meaning>',
        'a failed cas saw another value (observed), or says nothing (dropped); when not given, only those with the error `mismatch` are observed',
      ).choices(['observed', 'dropped']),
    )
    .addOption(
      new Option(
        '--level <name>',
        'the isolation that transactions should have; strict-serializable when not given. The answer names the levels that hold',
      ).choices(names.levels),
    );
}

/** Accepts JSON, and EDN for values that JSON lacks, such as `:empty`. */
function toJson(text: string): Json {
  const value = parseValue(text);
  if (value !== undefined) return value;
  throw new InvalidArgumentError('expected a JSON or EDN value, such as 0, null, :empty or \'"text"\'');
}

/** `add=broadcast,read=look`; more of them where the option is given again. */
function toNames(text: string, before: FunctionNames = new Map()): FunctionNames {
  const names = new Map(before);
  for (const pair of text.split(',')) {
    const [, ours, theirs] = /^\s*([^=\s]+)\s*=\s*:?(\S+)\s*$/.exec(pair) ?? [];
    if (ours === undefined || theirs === undefined)
      throw new InvalidArgumentError(
        "expected the model's name and the history's, such as add=broadcast,read=look",
      );
    names.set(theirs, ours);
  }
  return names;
}
