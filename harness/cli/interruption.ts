/**
 * Signal handling. The first signal stops the run cleanly and checks the partial history. The second exits immediately,
 * leaving the supervisor to kill the nodes.
 */
import { constants } from 'node:os';
import { EXIT, type ExitCode } from './exit-codes.ts';
import { stderr } from './output.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export interface Interruption {
  readonly signal: AbortSignal;
  dispose(): void;
}

export function listenForInterruption(write: (line: string) => void): Interruption {
  const controller = new AbortController();
  const onSignal = (name: NodeJS.Signals): void => {
    if (controller.signal.aborted) process.exit(128 + constants.signals[name]);
    write(''); // move past the ^C that the terminal echoed
    write(`${name}: ending the run; repeat to exit immediately`);
    controller.abort();
  };
  for (const name of SIGNALS) process.on(name, onSignal);
  return {
    signal: controller.signal,
    dispose: () => {
      for (const name of SIGNALS) process.off(name, onSignal);
    },
  };
}

/** Runs `work` until a signal interrupts it. */
export async function interruptibly(
  work: (signal: AbortSignal) => Promise<ExitCode>,
  write: (line: string) => void = stderr.line,
): Promise<ExitCode> {
  const { signal, dispose } = listenForInterruption(write);
  try {
    const code = await work(signal);
    return signal.aborted ? EXIT.interrupted : code;
  } catch (error) {
    if (signal.aborted) return EXIT.interrupted;
    throw error;
  } finally {
    dispose();
  }
}
