/** Reports each step that the user's own code takes, through V8's debugger in this thread. */
import { Session, type Debugger } from 'node:inspector';
import { fileURLToPath } from 'node:url';
import { compiledTextOf } from '../../../../platform/node/modules/compile.ts';
import { runAsHarness } from '../../../hosts/javascript/sim/guard.ts';

/** Setting a breakpoint takes time, so a larger system is not followed. */
const MAX_BREAKPOINTS = 20_000;
/** The lines of minified code tell the user nothing, and its long functions make each breakpoint slow. */
const MINIFIED = { length: 10_000, meanLineLength: 500 } as const;
/** A limit of V8's. */
const LOCATIONS_PER_ANSWER = 1000;
/** The compiler adds these functions to a file, as for `using` or a decorator. */
const COMPILER_HELPER = /\bfunction _ts_\w+\(/g;

type Span = readonly [first: Debugger.Location, last: Debugger.Location];

export interface SourceFrame {
  /** Empty for an anonymous function. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly location: Debugger.Location;
  /** Identifies the function. */
  readonly owner: string;
  readonly isReturning: boolean;
}

/** The user's frames, from the innermost one. */
export type SourceStack = readonly SourceFrame[];

export class Stepper {
  readonly #session = new Session();
  readonly #ownFiles: () => readonly string[];
  /** The file of each script. */
  readonly #unseen = new Map<string, string>();
  readonly #followed = new Map<string, string>();
  readonly #helpers = new Map<string, readonly Span[]>();
  #breakpoints = 0;
  #isActive = false;

  constructor(ownFiles: () => readonly string[], onStep: (stack: SourceStack) => void) {
    this.#ownFiles = ownFiles;
    this.#session.connect();
    this.#session.on('Debugger.scriptParsed', ({ params: { scriptId, url, sourceMapURL } }) => {
      if (url.startsWith('file:') && sourceMapURL) this.#unseen.set(scriptId, fileURLToPath(url));
    });
    this.#session.on('Debugger.paused', ({ params }) => {
      const stack = params.callFrames.flatMap((frame) => this.#frameOf(frame) ?? []);
      if (stack.length > 0 && this.isComplete) onStep(stack);
    });
    this.#post('Debugger.enable', {});
    this.#post('Debugger.setBreakpointsActive', { active: false });
  }

  get isComplete(): boolean {
    return this.#breakpoints <= MAX_BREAKPOINTS;
  }

  setActive(active: boolean): void {
    if (active === this.#isActive) return;
    this.#isActive = active;
    if (active) runAsHarness(() => this.#followNewScripts());
    this.#post('Debugger.setBreakpointsActive', { active: active && this.isComplete });
  }

  close(): void {
    this.#session.disconnect();
  }

  #followNewScripts(): void {
    const own = new Set(this.#unseen.size > 0 ? this.#ownFiles() : []);
    for (const [scriptId, file] of this.#unseen) {
      if (!own.has(file) || isMinified(compiledTextOf(file) ?? '')) continue;
      this.#followed.set(scriptId, file);
      this.#helpers.set(scriptId, this.#findHelpers(scriptId, compiledTextOf(file) ?? ''));

      let start: Debugger.Location | undefined = { scriptId, lineNumber: 0, columnNumber: 0 };
      while (start !== undefined && this.isComplete) {
        const { locations = [] }: { locations?: Debugger.Location[] } = this.#post(
          'Debugger.getPossibleBreakpoints',
          { start },
        );
        for (const location of locations) this.#post('Debugger.setBreakpoint', { location });
        this.#breakpoints += locations.length;
        const last = locations[LOCATIONS_PER_ANSWER - 1];
        start = last && { ...last, columnNumber: last.columnNumber! + 1 };
      }
    }
    this.#unseen.clear();
  }

  #findHelpers(scriptId: string, code: string): readonly Span[] {
    return [...code.matchAll(COMPILER_HELPER)].flatMap(({ 0: head, index }): Span[] => {
      const lines = code.slice(0, index + head.length).split('\n');
      const start = { scriptId, lineNumber: lines.length - 1, columnNumber: lines.at(-1)!.length };
      const { locations = [] }: { locations?: Debugger.Location[] } = this.#post(
        'Debugger.getPossibleBreakpoints',
        { start, restrictToFunction: true },
      );
      return locations.length === 0 ? [] : [[start, locations.at(-1)!]];
    });
  }

  #frameOf({
    functionName: name,
    location,
    functionLocation,
    returnValue,
  }: Debugger.CallFrame): SourceFrame | undefined {
    const file = this.#followed.get(location.scriptId);
    if (file === undefined || this.#helpers.get(location.scriptId)!.some((span) => isInSpan(location, span)))
      return undefined;
    // Two functions enclose the top level of a compiled file.
    if (
      functionLocation?.lineNumber === 0 &&
      functionLocation.columnNumber! <= compiledTextOf(file)!.indexOf('() {')
    )
      return undefined;

    return {
      name,
      file,
      line: location.lineNumber + 1,
      location,
      owner: JSON.stringify(functionLocation),
      isReturning: returnValue !== undefined,
    };
  }

  /** A session with the own thread answers at once. */
  #post(method: string, params: object): object {
    let answer = {};
    runAsHarness(() => this.#session.post(method, params, (_, result) => void (answer = result ?? {})));
    return answer;
  }
}

const compare = (a: Debugger.Location, b: Debugger.Location): number =>
  a.lineNumber - b.lineNumber || a.columnNumber! - b.columnNumber!;

const isInSpan = (location: Debugger.Location, [first, last]: Span): boolean =>
  compare(first, location) <= 0 && compare(location, last) <= 0;

const isMinified = (code: string): boolean =>
  code.length > Math.max(MINIFIED.length, MINIFIED.meanLineLength * code.split('\n').length);
