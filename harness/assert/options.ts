/** Validates the options of the assertions. Types do not protect a JavaScript test, and a dropped option weakens it. */
import { inspect } from 'node:util';
import { didYouMean } from '../plan/fields/diagnostic.ts';

export interface OptionRule {
  readonly expected: string;
  accepts(value: unknown): boolean;
}

export type OptionRules<Options> = { readonly [Name in keyof Options]-?: OptionRule };

export const ANY_VALUE_RULE: OptionRule = { expected: 'any value', accepts: () => true };
export const STRING_RULE: OptionRule = {
  expected: 'a string',
  accepts: (value) => typeof value === 'string',
};

export function positiveNumberRule(unit: string): OptionRule {
  return {
    expected: `a positive number of ${unit}`,
    accepts: (value) => typeof value === 'number' && value > 0,
  };
}

export function oneOfRule(values: readonly string[]): OptionRule {
  return { expected: `one of ${values.join(', ')}`, accepts: (value) => values.includes(value as string) };
}

export function isPlainObject(value: unknown): value is { readonly [name: string]: unknown } {
  return Object.prototype.toString.call(value) === '[object Object]';
}

/** Throws `Mistake` if an option is unknown or has the wrong type. An option that is undefined counts as absent. */
export function checkOptions<Options>(
  options: Options,
  rules: OptionRules<Options>,
  Mistake: new (message: string) => Error,
): void {
  if (!isPlainObject(options)) throw new Mistake(`expected an object of options, found ${inspect(options)}`);
  const names = Object.keys(rules);
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (!names.includes(name))
      throw new Mistake(
        `unknown option \`${name}\`; ${didYouMean(name, names).hint ?? `expected one of ${names.join(', ')}`}`,
      );
    const { expected, accepts } = rules[name as keyof Options];
    if (!accepts(value))
      throw new Mistake(`option \`${name}\`: expected ${expected}, found ${inspect(value)}`);
  }
}
