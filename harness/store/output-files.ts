/** Keeps an option that names an output from replacing a file of the user's, as a shell's `--counterexample *.jsonl` would. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';

const HEAD_BYTES = 64 * 1024;

/** How a file of each kind begins. */
const BEGINNINGS = {
  'JUnit report': /^<\?xml[^>]*>\s*<testsuites name="faultline" /,
  'HTML report': /^<!doctype html>[^]*? · Faultline<\/title>/,
  'Markdown report': /^<!-- Written by Faultline\b/,
  'list of witnesses': /^\{"history":"(?!.*"verdict":"invalid")/,
  'list of counterexamples': /^\{"history":"(?!.*"verdict":"valid")/,
} as const;

export type OutputKind = keyof typeof BEGINNINGS;

/** Returns a message if `file` has contents that Faultline has not written as such an output. */
export function whyNotReplaceable(file: string, kind: OutputKind): string | undefined {
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory() === true)
    return `${file} is a folder; name a file for the ${kind}`;

  const head = headOf(file);
  return head === '' || BEGINNINGS[kind].test(head)
    ? undefined
    : `${file} exists and is no ${kind} from Faultline, so it is not overwritten; name another file, or remove it`;
}

/** A pipe or a device has no contents to lose. */
function headOf(file: string): string {
  try {
    if (!statSync(file).isFile()) return '';
  } catch {
    return ''; // writing reports what is wrong with the path
  }
  const head = Buffer.alloc(HEAD_BYTES);
  const fd = openSync(file, 'r');
  try {
    return head.toString('utf8', 0, readSync(fd, head));
  } finally {
    closeSync(fd);
  }
}
