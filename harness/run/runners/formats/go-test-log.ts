/** Reads the output of one Go test program, and assigns each message to its test. */
import { join } from 'node:path';
import { kindOfMessage } from '../../command/message-pattern.ts';
import { MAX_FAILURES } from '../runner.ts';
import type { Place, TestFailure } from '../test-failure.ts';
import type { Sources } from '../sources.ts';
import { classifyMessage } from './go-messages.ts';

interface Message {
  readonly file: string;
  readonly line: number;
  readonly texts: string[];
}

const SECTION = /=== (?:RUN|CONT|NAME) +(\S+)$/;
/** A test that prints without a final newline leaves its text before these. */
const RESULT = /(^ +)?--- (PASS|FAIL|SKIP): (\S+)(?: \(|$)/;
const MESSAGE = /(?:^( +)| {4})(\S+\.(?:go|s)):(\d+):(?: (.*))?$/;
const BENCHMARK_OR_FUZZ = /^(?:Benchmark\S+\s+\d+\s|fuzz: elapsed)/;
const RECOVERED_PANIC = /^(panic: .*) \[recovered.*\]$/;
const STACK_LINE = /^(?:$|\t|goroutine \d+|created by |\[signal |\S+\(.*\)$)/;
const RUNTIME_FILE =
  /\/src\/(?:runtime|testing|reflect|sync|internal)\/|^(?:panic|testing|asm_\w+)\.(?:go|s)$/;
const MAX_MESSAGES = 5000;
/** Of one kind and from one line, as the rows of a table print them. */
const MAX_REPETITIONS = 1000;
const MAX_MESSAGE_LINES = 20;

export class GoTestLog {
  passed = 0;
  skipped = 0;
  readonly passedSubtests = new Set<string>();
  readonly passedTests: string[] = [];
  hasStarted = false;
  /** The tests that have started and have no result. */
  readonly running = new Set<string>();
  /** The word with which the harness has ended, unless a test has run since. */
  closingWord: string | undefined;
  /** Whether the last line belongs to the panic of a test. */
  isInPanic = false;
  /** The failed tests, with the numbers of the lines that say so. */
  readonly #failed = new Map<string, number>();
  readonly #messages = new Map<string, Map<string, Message[]>>();
  /** The test that owns the messages at each depth of indentation. */
  #owners: string[] = [];
  #open: Message | undefined;
  #lastPassed: string | undefined;
  #lastFailed: string | undefined;
  #panic: (TestFailure & { readonly places: Place[] }) | undefined;

  get hasPanicked(): boolean {
    return this.#panic !== undefined;
  }

  push(text: string, number: number): void {
    this.isInPanic &&= STACK_LINE.test(text);
    if (text.startsWith('=== RUN   ')) this.running.add(text.slice('=== RUN   '.length));
    let match: RegExpExecArray | null;
    if (this.isInPanic) {
      if ((match = /^\t(\S+\.go):(\d+)/.exec(text)) && !RUNTIME_FILE.test(match[1]!))
        this.#panic!.places.push({ file: match[1]!, line: Number(match[2]) });
    } else if ((match = SECTION.exec(text))) this.#enter(0, match[1]!);
    else if ((match = RESULT.exec(text))) {
      this.#enter((match[1]?.length ?? 0) >> 2, match[3]!);
      this.#addResult(match[2]!, match[3]!, number);
    } else if (this.#lastFailed !== undefined && RECOVERED_PANIC.test(text)) this.#addPanic(text, number);
    else if (BENCHMARK_OR_FUZZ.test(text)) {
      this.hasStarted = true;
      this.passed = this.passed + 1;
    } else if (text === 'testing: warning: no tests to run') this.hasStarted = true;
    else if (/^(?:PASS|FAIL)$/.test(text)) this.closingWord = text;
    else this.#addText(text);
  }

  /** With `-json`, each event names its test, and no line says that the output of another test follows. */
  resume(test: string): void {
    if (this.#owners[0] !== test) {
      this.#owners = [test];
      this.#open = undefined;
    }
  }

  /** `folder` is the package's folder or import path. */
  failures(folder: string, sources: Sources): readonly TestFailure[] {
    const parents = new Set(
      [...this.#failed.keys()].flatMap((name) =>
        [...name.matchAll(/\//g)].map(({ index }) => name.slice(0, index)),
      ),
    );
    const reported = [...this.#failed].flatMap(([test, number]) => {
      const failureOf = ({ file, line, texts }: Message): TestFailure => {
        const places = RUNTIME_FILE.test(file)
          ? []
          : [{ file: file.includes('/') ? file : join(folder, file), line }];
        return { test, ...summarize(texts), places, line: number };
      };
      const all = [...(this.#messages.get(test)?.values() ?? [])].flatMap((repetitions) => {
        const first = failureOf(repetitions[0]!);
        const type = classifyMessage(first, sources);
        const failures = type === 'log' ? [first] : repetitions.map(failureOf);
        const byRow = Map.groupBy(failures, (one) => failures.length > 1 && sources.locate(one)?.row);
        return [...byRow.values()].map(([failure]) => ({
          type,
          failure: { ...failure!, isUncertain: type !== 'failure' },
        }));
      });
      const failures = all.filter(({ type }) => type !== 'log').map(({ failure }) => failure);
      if (failures.length > 0 || parents.has(test) || this.#panic?.test === test) return failures;
      // The test has called `Fail`, so its log is all that says why.
      const last = all.findLast(({ failure }) => failure.places.length > 0)?.failure;
      return [last ?? { test, message: '', places: [], line: number }];
    });
    return this.#panic === undefined ? reported : [...reported, this.#panic];
  }

  #enter(depth: number, test: string): void {
    this.hasStarted = true;
    this.closingWord = undefined;
    this.#owners = this.#owners.slice(0, depth);
    this.#owners[depth] = test;
    this.#open = undefined;
    this.#lastFailed = undefined;
  }

  #addResult(result: string, test: string, number: number): void {
    this.running.delete(test);
    // A test with subtests passes even if all of them are skipped, so only the subtests count.
    if (this.#lastPassed !== undefined && test.startsWith(`${this.#lastPassed}/`)) this.passed--;
    this.#lastPassed = result === 'PASS' ? test : undefined;
    if (result === 'FAIL') return void this.#failed.set((this.#lastFailed = test), number);
    if (result === 'PASS') this.passed++;
    else this.skipped++;
    if (result === 'PASS' && !test.includes('/')) this.passedTests.push(test);
    if (result === 'PASS' && test.includes('/') && this.passedSubtests.size < MAX_FAILURES)
      this.passedSubtests.add(test);
    // With `-count`, an earlier run of the test may have failed.
    if (!this.#failed.has(test)) this.#messages.delete(test);
  }

  /** The test harness reports a test as failed just before it passes on the test's panic. Other goroutines have no test. */
  #addPanic(text: string, line: number): void {
    const message = text.replace(RECOVERED_PANIC, '$1');
    this.#panic = { test: this.#lastFailed!, message, places: [], line, crashes: [text] };
    this.isInPanic = true;
  }

  #addText(text: string): void {
    const [, indentation = '    ', file, line, first = ''] = MESSAGE.exec(text) ?? [];
    const owner = file === undefined ? undefined : this.#owners[(indentation.length >> 2) - 1];
    if (owner === undefined) {
      if (!text.startsWith('        ')) this.#open = undefined;
      else if (this.#open !== undefined && this.#open.texts.length < MAX_MESSAGE_LINES)
        this.#open.texts.push(text.trim());
      return;
    }
    const messages = this.#messages.getOrInsertComputed(owner, () => new Map<string, Message[]>());
    const repetitions = messages.getOrInsert(`${file}:${line} ${kindOfMessage(first)}`, []);
    this.#open =
      repetitions.length < MAX_REPETITIONS ? { file: file!, line: Number(line), texts: [first] } : undefined;
    if (this.#open !== undefined) repetitions.push(this.#open);
    // The last messages of a long log are the likeliest failures.
    if (messages.size > MAX_MESSAGES) messages.delete(messages.keys().next().value!);
  }
}

/** Testify leaves the first line empty, and labels the others. */
function summarize(texts: readonly string[]): Pick<TestFailure, 'message' | 'detail'> {
  const labeled = texts.findIndex((text) => /^Error: +\t/.test(text));
  const [message = '', ...rest] = texts
    .slice(Math.max(labeled, 0))
    .map((text) => text.replace(/^Error: +\t/, '').replaceAll(/\s+/g, ' '))
    .filter((text) => text !== '');
  return { message, detail: rest.join(' ') };
}
