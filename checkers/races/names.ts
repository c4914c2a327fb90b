/** The fresh names of trials. They have only letters, so they fit in a user name, a path or a host name, and spell no word. */

const LETTERS = 'bcdfghjklmnpqrstvwxz';
const LENGTH = 8;

export const NAME_COUNT = LETTERS.length ** LENGTH;

/** A service may capitalize a name, or write it in upper case. */
export const FRESH_NAME = new RegExp(
  `[zZ]q[${LETTERS}]{${LENGTH}}|ZQ[${LETTERS.toUpperCase()}]{${LENGTH}}`,
  'g',
);

/** `number` may be negative, as a seed is. */
export function freshName(number: number): string {
  const digits = (((number % NAME_COUNT) + NAME_COUNT) % NAME_COUNT)
    .toString(LETTERS.length)
    .padStart(LENGTH, '0');
  return `zq${[...digits].map((digit) => LETTERS[parseInt(digit, LETTERS.length)]).join('')}`;
}

/** What stands in a compared text for the name of its own trial, and for that of any other. */
export const OWN = '{fresh}';
export const OTHER = '{other}';

export const withRoles = (text: string, ownName: string): string =>
  text.replace(FRESH_NAME, (name) => (name.toLowerCase() === ownName ? OWN : OTHER));
