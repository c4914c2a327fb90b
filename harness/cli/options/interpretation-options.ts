/** Options that control how a history is interpreted, shared by every command that checks one. */
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Json } from '../../../history/op.ts';
import { FIELD_ROLES, type FieldRoles } from '../../../history/formats/assigned-fields.ts';
import { parseValue } from '../../../history/formats/parse-value.ts';
import { formatValue } from '../../../history/notation.ts';
import type { FunctionNames } from '../../judge/interpret/operations/function-names.ts';
import type { UserOptions } from '../../judge/interpret/interpretation.ts';
import { parseDurationOrZero } from './parsers.ts';

/**
 * The valid values of these options. Passed in by the caller, because loading them would dominate the time of `--help`.
 */
export interface InterpretationNames {
  readonly models: readonly string[];
  readonly workloads: readonly string[];
  readonly checkers: readonly string[];
  readonly levels: readonly string[];
}

/** Converts the options back to command-line arguments for `check`. */
export function formatCheckArguments(userOptions: UserOptions): readonly string[] {
  const { init, map, fields, ...words } = userOptions;
  const valuesByOption: { readonly [option: string]: string | undefined } = {
    '--checker': words.checker,
    '--model': words.model,
    '--workload': words.workload,
    '--key': words.key,
    '--init': init === undefined ? undefined : formatValue(init),
    '--nil-reads': words.nilReads,
    '--failed-cas': words.failedCas,
    '--reports-change': words.reportsChange?.join(','),
    '--level': words.level,
    '--staleness': words.staleness === undefined ? undefined : `${words.staleness}ms`,
    '--fields': fields && [...fields].map(([name, role]) => `${role}=${name}`).join(','),
    '--map': map && [...map].map(([userName, canonicalName]) => `${canonicalName}=${userName}`).join(','),
  };
  return Object.entries(valuesByOption).flatMap(([option, value]) =>
    value === undefined ? [] : [option, value],
  );
}

/** Adds the options to `command`. `keys` renames `--key` for commands that use that flag for something else. */
export function addInterpretationOptions(
  command: Command,
  names: InterpretationNames,
  keys = '--key',
): Command {
  return command
    .addOption(
      new Option(
        '--model <name>',
        'data model to check against; detected from the operation names by default',
      ).choices(names.models),
    )
    .addOption(
      new Option('--workload <name>', 'use the model of this workload')
        .choices(names.workloads)
        .conflicts('model'),
    )
    .addOption(
      new Option(
        '--checker <name>',
        'property to check (see "faultline list checks"); defaults to the checks of the run\'s plan, or linearizable',
      ).choices(names.checkers),
    )
    .option(
      `${keys} <source>`,
      'where operations store their key: `none` (a single object), `value` ([key value] pairs, as in jepsen.independent) or a field name; defaults to `key`, or `value` if all values are such pairs',
    )
    .option(
      '--init <value>',
      'initial value, as JSON; defaults to null, or "" for Porcupine\'s kv model',
      parseJsonOrEdn,
    )
    .addOption(
      new Option(
        '--nil-reads <meaning>',
        'how to interpret a read that returned nil: "initial" means that it saw the initial value; "unknown" means that its result is unknown, as in Knossos; defaults to "initial"',
      ).choices(['initial', 'unknown']),
    )
    .option(
      '--map <names>',
      "map the model's operation names to those in the history, such as add=broadcast,read=look",
      parseFunctionNameMap,
    )
    .option(
      '--fields <names>',
      `what the fields of the history hold, such as time=t_ns,result=output; the parts are ${FIELD_ROLES.join(', ')}`,
      parseFieldRoles,
    )
    .addOption(
      new Option(
        '--failed-cas <meaning>',
        'whether a failed cas saw a different value (observed) or is ignored (dropped); by default only failures with the error `mismatch` are observed',
      ).choices(['observed', 'dropped']),
    )
    .option(
      '--reports-change <functions>',
      'for the models set and kv: the functions that return true only if they changed something, of add, remove and delete; by default, other meanings of their results are tried too',
      parseSetUpdates,
    )
    .addOption(
      new Option(
        '--level <name>',
        'required transaction isolation level; defaults to strict-serializable. The verdict also lists the levels that hold',
      ).choices(names.levels),
    )
    .option(
      '--staleness <duration>',
      'for regular-register and regular-set: how long a read may miss a write after its acknowledgement, such as 500ms',
      parseDurationOrZero,
    );
}

function parseSetUpdates(text: string): UserOptions['reportsChange'] {
  const names = text.split(',').map((name) => name.trim());
  if (names.every((name) => name === 'add' || name === 'remove' || name === 'delete')) return names;
  throw new InvalidArgumentError('expected add, remove, add,remove or delete');
}

/** Parses `time=t_ns,result=output` and merges it with earlier uses of the option. */
function parseFieldRoles(text: string, before: FieldRoles = new Map()): FieldRoles {
  const roles = new Map(before);
  for (const pair of text.split(',')) {
    const [, part, name] = /^\s*([^=\s]+)\s*=\s*:?(\S(?:.*\S)?)\s*$/.exec(pair) ?? [];
    const role = FIELD_ROLES.find((one) => one === part);
    if (role === undefined || name === undefined)
      throw new InvalidArgumentError(
        `expected PART=FIELD pairs such as time=t_ns, where PART is one of ${FIELD_ROLES.join(', ')}`,
      );
    roles.set(name, role);
  }
  return roles;
}

/** Accepts JSON, and EDN for values that JSON lacks, such as `:empty`. */
function parseJsonOrEdn(text: string): Json {
  const value = parseValue(text);
  if (value !== undefined) return value;
  throw new InvalidArgumentError('expected a JSON or EDN value, such as 0, null, :empty or \'"text"\'');
}

/** Parses `add=broadcast,read=look` and merges it with earlier uses of the option. */
function parseFunctionNameMap(text: string, before: FunctionNames = new Map()): FunctionNames {
  const names = new Map(before);
  for (const pair of text.split(',')) {
    const [, canonicalName, userName] = /^\s*([^=\s]+)\s*=\s*:?(\S(?:.*\S)?)\s*$/.exec(pair) ?? [];
    if (canonicalName === undefined || userName === undefined)
      throw new InvalidArgumentError(
        'expected MODEL_NAME=HISTORY_NAME pairs, such as add=broadcast,read=look',
      );
    names.set(userName, canonicalName);
  }
  return names;
}
