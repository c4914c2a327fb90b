/** Runs a command at a moment of a run, and then ends the run. Meanwhile the cluster goes on, with the faults of that moment. */
import { constants } from 'node:os';
import { runToExit } from '../../../platform/os/run-to-exit.ts';
import { killGroup } from '../../../platform/os/tether.ts';
import { sandboxEnvironment } from '../../../platform/sandbox/enter.ts';
import type { Host } from '../../hosts/host.ts';
import type { Timeline } from '../../hosts/timeline.ts';

export const QUESTION_TIMEOUT_MS = 120_000;
/** As for `timeout`. */
const TIMEOUT_CODE = 124;

/** The methods of a host that start or end a fault. */
const CHANGES: ReadonlySet<PropertyKey> = new Set<keyof Host>([
  'cut',
  'heal',
  'shape',
  'pause',
  'resume',
  'crash',
  'powerLoss',
  'shutdown',
  'move',
  'restart',
  'skew',
  'trouble',
  'flip',
  'act',
  'holdAt',
  'failLookups',
]);

export interface Question {
  /** In ms. The command runs at the end if the run is shorter, and after the start-up if that is longer. */
  readonly at: number;
  /** A line of the shell. */
  readonly command: string;
  /** Undefined for a command beside the clients. */
  readonly node: string | undefined;
}

export interface Answer {
  /** When the command started, in ms. */
  readonly at: number;
  /** Both are in Base64. */
  readonly stdout: string;
  readonly stderr: string;
  /** As a shell reports it. */
  readonly code: number;
  readonly timedOut: boolean;
}

export class Inquiry {
  /** The host for the experiment. Its changes wait while the command runs. */
  readonly host: Host;
  answer: Answer | undefined;
  readonly #ask: () => Promise<void>;
  readonly #cancelTimer: () => void;
  #asking: Promise<void> | undefined;

  /** `stop` ends the experiment, and `interruption` the command. */
  constructor(
    question: Question,
    host: Host,
    timeline: Timeline,
    stop: AbortController,
    interruption: AbortSignal,
  ) {
    const run = async (): Promise<void> => {
      try {
        if (!interruption.aborted)
          this.answer = await runCommand(question, host, timeline.now(), interruption);
      } finally {
        stop.abort();
      }
    };
    this.#ask = () => (this.#asking ??= run());
    // `finish` reports an error.
    this.#cancelTimer = timeline.setTimer(
      Math.min(question.at - timeline.now(), 2 ** 31 - 1),
      () => void this.#ask().catch(() => undefined),
    );
    this.host = new Proxy(host, {
      get: (_, name): unknown => {
        const member: unknown = Reflect.get(host, name);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]): unknown => {
          const call = (): unknown => Reflect.apply(member, host, args);
          return this.#asking !== undefined && CHANGES.has(name) ? this.#asking.then(call) : call();
        };
      },
    });
  }

  /** Call before the host stops. */
  finish(): Promise<void> {
    this.#cancelTimer();
    return this.#ask();
  }
}

async function runCommand(
  { command, node }: Question,
  host: Host,
  at: number,
  interruption: AbortSignal,
): Promise<Answer> {
  const { argv, env, cwd } = host.shellCommand!(command, node);
  let kill = (): void => undefined;
  const { stdout, stderr, exitCode, signal, timedOut } = await runToExit(argv[0]!, argv.slice(1), {
    env: { ...sandboxEnvironment(), ...env },
    extendEnv: false,
    detached: true,
    keepsBytes: true,
    timeout: QUESTION_TIMEOUT_MS,
    ...(cwd !== undefined && { cwd }),
    onSpawn({ pid }) {
      if (pid !== undefined) kill = () => void killGroup(pid);
      interruption.addEventListener('abort', kill, { once: true });
    },
  });
  interruption.removeEventListener('abort', kill);
  kill();
  const code = timedOut
    ? TIMEOUT_CODE
    : (exitCode ?? 128 + (constants.signals[signal as NodeJS.Signals] ?? -1));
  return { at, stdout, stderr, code, timedOut };
}
