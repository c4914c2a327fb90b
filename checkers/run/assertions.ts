/**
 * Checks the assertions that a program reported through an Antithesis SDK. The SDKs write one JSON object per line to the
 * file in `ANTITHESIS_SDK_LOCAL_OUTPUT`, the first time that an assertion passes and the first time that it fails.
 *
 * A failed `always` and a reached `unreachable` are violations. A passed `sometimes` and a reached `reachable` are marks:
 * they promise something about many runs, so one run cannot violate them.
 *
 * `details`: `AssertionsDetails`.
 */
import { getOwnProperty } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { firstOfEachKind } from '../anomalies.ts';
import type { Checker, CheckResult } from '../types.ts';
import type { LogLines } from './crashes/log-lines.ts';
import { anomalyKindFromOutput } from './crashes/log-template.ts';

export type FailedAssertion = {
  readonly node: string;
  readonly message: string;
  /** `file:line` in the program's source, if the SDK reported it. */
  readonly location: string | null;
  readonly details: Json;
};

export type AssertionsDetails = {
  /** The first failure of each assertion. */
  readonly failed: readonly FailedAssertion[];
  /** Number of process starts that reached each mark. */
  readonly marks: { readonly [message: string]: number };
};

/** Limits for programs that build messages from data. */
const MAX_FAILED_ASSERTIONS = 32;
const MAX_REACHED_ASSERTIONS = 1000;

export class AssertionsChecker implements Checker {
  readonly #outputLogs: readonly LogLines[];

  constructor(outputs: readonly LogLines[]) {
    this.#outputLogs = outputs;
  }

  push(): void {}

  finish(): CheckResult {
    const failed = new Map<string, FailedAssertion>();
    const marks = new Map<string, number>();
    const evaluated = new Set<string>();
    for (const { node, lines } of this.#outputLogs)
      for (const line of lines) {
        const assertion = parseAssertion(line);
        // The SDKs list every assertion at startup, with `hit: false`.
        if (getOwnProperty(assertion, 'hit') !== true) continue;
        const message = String(getOwnProperty(assertion, 'message'));
        const [type, holds] = [
          getOwnProperty(assertion, 'assert_type'),
          getOwnProperty(assertion, 'condition') === true,
        ];
        evaluated.add(message);
        if (holds && type !== 'always' && (marks.has(message) || marks.size < MAX_REACHED_ASSERTIONS))
          marks.set(message, (marks.get(message) ?? 0) + 1);
        if (!holds && type !== 'sometimes' && !failed.has(message) && failed.size < MAX_FAILED_ASSERTIONS)
          failed.set(message, {
            node,
            message,
            location: locationOf(assertion),
            details: getOwnProperty(assertion, 'details') ?? null,
          });
      }
    const details: AssertionsDetails = { failed: [...failed.values()], marks: Object.fromEntries(marks) };
    const [first] = details.failed;
    if (first === undefined)
      return {
        checker: 'assertions',
        verdict: 'valid',
        summary: `none of the program's ${evaluated.size} evaluated assertions failed`,
        details,
      };
    const moreSuffix = failed.size > 1 ? `, and ${failed.size - 1} more` : '';
    const anomalies = firstOfEachKind(
      details.failed.map((failure) => ({
        kind: anomalyKindFromOutput(failureText({ ...failure, location: null })),
        summary: failureText(failure),
      })),
    );
    return {
      checker: 'assertions',
      verdict: 'invalid',
      summary: failureText(first) + moreSuffix,
      anomalies,
      details,
    };
  }
}

function failureText({ node, message, location }: FailedAssertion): string {
  return `an assertion failed on ${node}: ${message}${location === null ? '' : `; see ${location}`}`;
}

function parseAssertion(line: string): Json | undefined {
  try {
    return getOwnProperty(JSON.parse(line) as Json, 'antithesis_assert');
  } catch {
    return undefined; // a crash can cut off the last line
  }
}

function locationOf(assertion: Json | undefined): string | null {
  const location = getOwnProperty(assertion, 'location');
  const [file, line] = [getOwnProperty(location, 'file'), getOwnProperty(location, 'begin_line')];
  return typeof file === 'string' && file !== '' ? `${file}:${String(line ?? 0)}` : null;
}
