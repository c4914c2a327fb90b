/** Reads the tracebacks of pytest, in its output and in its JUnit report. */
import type { TestReport } from '../runner.ts';
import type { TestFailure } from '../test-failure.ts';
import { placesMatching, pythonPlaces } from './stack-frames.ts';

type Cause = Pick<TestFailure, 'message' | 'places'>;

export interface Traceback extends Cause {
  /** The test's name with dots, with or without its module. Absent with `--tb=line`. */
  readonly title: string | undefined;
  /** Whether the test's set-up, tear-down or collection failed, rather than the test itself. */
  readonly isError: boolean;
  readonly line: number;
}

const FRAME = /^((?![\s>]|E ).+?\.\w+):(\d+):(?: |$)/;
const ONE_LINE_TRACEBACK = /^(\/.+?\.py):(\d+): (.*)/;

/** Reads a traceback in any longer style. Of several chained exceptions, the last one failed the test. */
export function causeOf(lines: readonly string[]): Cause {
  const isMarked = (line = ''): boolean => /^E(?: {2,}|$)/.test(line);
  const start = lines.findLastIndex((line, at) => isMarked(line) && !isMarked(lines[at - 1]));
  const texts = (start === -1 ? [] : lines.slice(start).filter(isMarked)).map((line) => line.slice(1).trim());
  const lastFrame = lines.findLastIndex((line) => line.startsWith('  File "'));
  // A syntax error starts with its place.
  const message =
    (texts[0]?.startsWith('File "') === true ? texts.at(-1) : texts[0]) ??
    lines.slice(lastFrame + 1).find((line) => /^\S/.test(line));
  return {
    message: (message ?? '').replace(/^AssertionError: (?=assert )/, ''),
    places: [...placesMatching(FRAME, lines).toReversed(), ...pythonPlaces(lines)],
  };
}

export function oneLineTracebacks(lines: readonly string[], line: number): readonly Traceback[] {
  return lines.flatMap((text) => {
    const [, file, number, message = ''] = ONE_LINE_TRACEBACK.exec(text) ?? [];
    if (file === undefined) return [];
    return [{ title: undefined, isError: false, message, places: [{ file, line: Number(number) }], line }];
  });
}

/** Adds the counts. pytest escapes every `<` and `>` and writes no CDATA, so patterns can read its XML. */
export function readJunit(xml: string, report: TestReport): readonly Traceback[] {
  return xml
    .split('<testcase ')
    .slice(1)
    .flatMap((element) => {
      const attribute = (name: string): string =>
        unescapeXml(new RegExp(`\\b${name}="([^"]*)"`).exec(element)?.[1] ?? '');
      const title = [attribute('classname'), attribute('name')].filter((name) => name !== '').join('.');
      const failures = [...element.matchAll(/<(failure|error)\b[^>]*>([^<]*)/g)];
      if (/<skipped (?!type="pytest\.xfail")/.test(element)) report.skipped++;
      else if (failures.length === 0) {
        report.passed++;
        report.pass(title);
      }
      return failures.map(([, tag, text]) => {
        const lines = unescapeXml(text!)
          .replaceAll(/#x1B\[[\d;]*m/g, '')
          .split('\n');
        return { title, isError: tag === 'error', line: 1, ...causeOf(lines) };
      });
    });
}

function unescapeXml(text: string): string {
  const named: Record<string, string> = { lt: '<', gt: '>', amp: '&', quot: '"' };
  return text.replaceAll(/&(?:#(\d{1,5})|(lt|gt|amp|quot));/g, (_, code: string | undefined, name: string) =>
    code === undefined ? named[name]! : String.fromCodePoint(Number(code)),
  );
}
