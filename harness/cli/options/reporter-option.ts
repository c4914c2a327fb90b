/** The option `--reporter`. */
import { InvalidArgumentError, Option } from 'commander';
import type { Reporter } from '../../views/ci/reporters.ts';

export type { Reporter };

export function reporterOption(description: string): Option {
  return new Option('--reporter <name>', `${description}; can be repeated`)
    .argParser(collectReporter)
    .default([], 'none');
}

/** Parses one `--reporter` value and appends it to the earlier ones. */
function collectReporter(text: string, previous: readonly Reporter[] = []): readonly Reporter[] {
  const [kind, ...rest] = text.split('=');
  const file = rest.join('=');
  if (kind === 'junit' && file !== '') return [...previous, { kind, file }];
  if (text === 'github') return [...previous, { kind: 'github' }];
  throw new InvalidArgumentError('expected junit=FILE or github');
}
