/** Selects tests in the programs that Go, Rust and GoogleTest build. */
import { spawnSync } from 'node:child_process';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { Variables } from '../build/build-tool.ts';
import { readChunksSync } from '../../../../history/chunks.ts';
import { exactPattern, isAtMost, takeOption, type TestSelector, type Words } from './test-selector.ts';

const GO_RUN = /^--?test\.run$/;
const GO_SKIP = /^--?test\.skip$/;
const RUST_OPTION_WITH_VALUE = /^(?:--(?:skip|test-threads|logfile|color|format|shuffle-seed)|-Z)$/;

/** Go matches each level of a subtest's name by itself. */
const goLevels = (name: string): Words => name.split('/').map((level) => exactPattern([level]));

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
    const levels = goLevels(name);
    return [`-test.run=${[...levels, ...value.split('/').slice(levels.length)].join('/')}`, ...rest];
  },
  except(args, names) {
    const { value, rest } = takeOption(args, GO_SKIP);
    return [
      `-test.skip=${names.map((name) => goLevels(name).join('/')).join('|')}${value ? `|${value}` : ''}`,
      ...rest,
    ];
  },
};

/** `listNames` returns the tests that some arguments select. */
export const rustTests = (listNames: (args: Words) => Words): TestSelector => ({
  async list(args, run) {
    if (args.includes('--list') || args.includes('--bench')) return [];
    const { hasPassed, lines, activity } = await run(['--list', ...args]);
    // The harness starts a thread for the test, unless it runs one test at a time.
    const isSerial = (takeOption(args, /^--test-threads$/).value ?? process.env['RUST_TEST_THREADS']) === '1';
    const names = rustNames(lines);
    return (hasPassed ? names : []).map((name) => ({
      name,
      isQuiet: (own) => isAtMost({ ...activity, threads: isSerial || own.cpus === 1 ? 0 : 1 })(own),
    }));
  },
  only: (args, name) => [...rustOptions(args).filter((arg) => arg !== '--exact'), '--exact', name],
  except(args, names) {
    const skips = names.flatMap((name) => ['--skip', name]);
    if (args.includes('--exact')) return [...args, ...skips];
    const options = takeOption(rustOptions(args), /^--skip$/).rest;
    // `--exact` also applies to the user's filters, so their tests replace them. No filter at all would select every test.
    const selected = options.length === args.length ? [] : ['', ...listNames(args)];
    return [...options, '--exact', ...selected, ...skips];
  },
});

const rustNames = (lines: Words): Words => lines.flatMap((line) => /^(.+): test$/.exec(line)?.[1] ?? []);

/** Rust's harness runs none of the program's code for this, so it needs no tracer. */
function listRustTests(file: string, variables: Variables, args: Words): Words {
  const options = { env: { ...process.env, ...variables }, encoding: 'utf8', maxBuffer: Infinity } as const;
  const { status, stdout, stderr, error } = spawnSync(file, ['--list', ...args], options);
  if (status !== 0) throw new SetupError(`cannot list the tests of ${file}: ${error?.message ?? stderr}`);
  return rustNames(stdout.split('\n'));
}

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

type Harness = 'go' | 'rust' | 'google';

/** Texts that each harness leaves in a program, even in a stripped one. */
const MARKS: readonly (readonly [string, Harness])[] = [
  ['testing: warning: no tests to run', 'go'],
  ['argument for --test-threads', 'rust'],
  ['This program contains tests written using', 'google'],
  ['_ZN7testing8internal23MakeAndRegisterTestInfo', 'google'],
];
const LONGEST_MARK = Math.max(...MARKS.map(([mark]) => mark.length));

export function selectorOfProgram(file: string, variables: Variables = {}): TestSelector | undefined {
  const harness = harnessOf(file);
  const rust = rustTests((args) => listRustTests(file, variables, args));
  return harness && { go: GO_TESTS, rust, google: GOOGLE_TESTS }[harness];
}

/** Returns undefined if `file` is not a test program, or cannot be read. */
function harnessOf(file: string): Harness | undefined {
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
