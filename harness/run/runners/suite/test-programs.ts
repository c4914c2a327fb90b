/** Selects tests in the programs that Go, Rust and GoogleTest build. */
import { readChunksSync } from '../../../../history/chunks.ts';
import { exactPattern, isAtMost, takeOption, type TestSelector, type Words } from './test-selector.ts';

const [GO_RUN, GO_SKIP] = [/^--?test\.run$/, /^--?test\.skip$/];
const RUST_OPTION_WITH_VALUE = /^(?:--(?:skip|test-threads|logfile|color|format|shuffle-seed)|-Z)$/;

export const GO_TESTS: TestSelector = {
  async list(args, run) {
    const [top, ...below] = (takeOption(args, GO_RUN).value ?? '').split('/');
    // Each alternative of such a pattern may select other subtests.
    if (below.length > 0 && `${top}${below}`.includes('|')) return [];
    if (args.some((arg) => /^--?test\.(?:bench|fuzz|list)(?:=|$)/.test(arg))) return [];
    const { hasPassed, lines, activity } = await run([`-test.list=${top || '.'}`, ...args]);
    // A goroutine that the package starts by itself may serve any test.
    const isQuiet = isAtMost({ ...activity, threads: 0 });
    const names = lines.filter((line) => /^(?:Test|Example|Fuzz)[\p{L}\p{N}_]*$/u.test(line));
    return hasPassed ? names.map((name) => ({ name, isQuiet })) : [];
  },
  only(args, name) {
    const { value = '', rest } = takeOption(args, GO_RUN);
    const levels = name.split('/').map((level) => exactPattern([level]));
    return [`-test.run=${[...levels, ...value.split('/').slice(levels.length)].join('/')}`, ...rest];
  },
  except(args, names) {
    const { value, rest } = takeOption(args, GO_SKIP);
    return [`-test.skip=${exactPattern(names)}${value ? `|${value}` : ''}`, ...rest];
  },
};

export const RUST_TESTS: TestSelector = {
  async list(args, run) {
    if (args.includes('--list') || args.includes('--bench')) return [];
    const { hasPassed, lines, activity } = await run(['--list', ...args]);
    // The harness starts a thread for the test, unless it runs one test at a time.
    const isSerial = (takeOption(args, /^--test-threads$/).value ?? process.env['RUST_TEST_THREADS']) === '1';
    const names = lines.flatMap((line) => /^(.+): test$/.exec(line)?.[1] ?? []);
    return (hasPassed ? names : []).map((name) => ({
      name,
      isQuiet: (own) => isAtMost({ ...activity, threads: isSerial || own.cpus === 1 ? 0 : 1 })(own),
    }));
  },
  only: (args, name) => [...rustOptions(args).filter((arg) => arg !== '--exact'), '--exact', name],
  except(args, names) {
    // `--exact` would also apply to the user's filters.
    const hasFilter =
      rustOptions(args).length < args.length || args.some((arg) => /^--(?:skip|exact)/.test(arg));
    return [...args, ...(hasFilter ? [] : ['--exact']), ...names.flatMap((name) => ['--skip', name])];
  },
};

const rustOptions = (args: Words): Words =>
  args.filter((arg, at) => arg.startsWith('-') || RUST_OPTION_WITH_VALUE.test(args[at - 1] ?? ''));

const GOOGLE_TESTS: TestSelector = {
  async list(args, run) {
    if (args.includes('--gtest_list_tests') || process.env['GTEST_TOTAL_SHARDS'] !== undefined) return [];
    const { hasPassed, lines, activity } = await run([...args, '--gtest_list_tests']);
    const isQuiet = isAtMost({ ...activity, threads: 0 });
    let suite: string | undefined;
    return (hasPassed ? lines : []).flatMap((line) => {
      const test = /^ {2}([\w/]+)(?: +#.*)?$/.exec(line)?.[1];
      if (test === undefined) suite = /^([\w/]+\.)(?: +#.*)?$/.exec(line)?.[1];
      return test === undefined || suite === undefined ? [] : [{ name: suite + test, isQuiet }];
    });
  },
  only: (args, name) => [...args, `--gtest_filter=${name}`],
  except(args, names) {
    const { value = process.env['GTEST_FILTER'] ?? '*', rest } = takeOption(args, /^--gtest_filter$/);
    return [...rest, `--gtest_filter=${value}${value.includes('-') ? ':' : '-'}${names.join(':')}`];
  },
};

/** Texts that each harness leaves in a program, even in a stripped one. */
const MARKS: readonly (readonly [string, TestSelector])[] = [
  ['testing: warning: no tests to run', GO_TESTS],
  ['argument for --test-threads', RUST_TESTS],
  ['This program contains tests written using', GOOGLE_TESTS],
  ['_ZN7testing8internal23MakeAndRegisterTestInfo', GOOGLE_TESTS],
];
const LONGEST_MARK = Math.max(...MARKS.map(([mark]) => mark.length));

/** Returns undefined if `file` is not a test program, or cannot be read. */
export function selectorOfProgram(file: string): TestSelector | undefined {
  let bytes = Buffer.alloc(0);
  try {
    for (const chunk of readChunksSync(file)) {
      const isFirst = bytes.length === 0;
      bytes = Buffer.concat([bytes.subarray(-LONGEST_MARK), chunk]);
      if (isFirst && bytes.toString('latin1', 0, 4) !== '\x7fELF') break;
      const found = MARKS.find(([mark]) => bytes.includes(mark));
      if (found !== undefined) return found[1];
    }
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
  }
  return undefined;
}
