/** Reads from a shell script which of its steps may fail, as in `lint || true`. */
import { basename } from 'node:path';

/** The alternative must end the list: `|| echo failed && exit 1` does not ignore the failure. */
const IGNORED_FAILURE = /\|\|\s*(true|:|(echo|printf)\s([^&|>]|>&2)*)[\s)"`]*$/;
const LOOP_CONDITION = /^\s*(while|until)\s/;

/** Returns whether the script names the program, and ignores its failure each time. `args` tell its uses apart. */
export function ignoresFailure(script: string, name: string, args: readonly string[]): boolean {
  const uses = script
    .replaceAll('\\\n', ' ')
    .replaceAll(/(^|\s)#.*/g, '$1')
    .split(/[\n;]/)
    .map((text) => ({ text, words: text.split(/[\s"'`()|&]+/).filter(Boolean) }))
    .filter(({ words }) => words[0] !== 'echo' && words.some((word) => basename(word) === name));
  const withArguments = uses.filter(({ words }) => args.every((arg) => words.includes(arg)));
  // A use with a variable may have had any arguments.
  const candidates = uses.filter(
    (use) => withArguments.length === 0 || withArguments.includes(use) || use.text.includes('$'),
  );
  return (
    candidates.length > 0 &&
    candidates.every(({ text }) => IGNORED_FAILURE.test(text) || LOOP_CONDITION.test(text))
  );
}
