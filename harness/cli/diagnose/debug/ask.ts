/** Implements `faultline debug --run`. */
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { formatMilliseconds, formatRunTime } from '../../../../platform/text/text.ts';
import { resolveTime, type StopPointOptions } from '../../../diagnose/debug/stop-point.ts';
import { untilExact } from '../../../diagnose/recording/recording.ts';
import { hosts } from '../../../hosts/registry.ts';
import { QUESTION_TIMEOUT_MS } from '../../../run/plan/question.ts';
import { secretsOf, type Secrets } from '../../../secrets/secrets.ts';
import { recordedBuildLines } from '../../../views/terminal/change-lines.ts';
import { EXIT } from '../../exit-codes.ts';
import { interruptibly } from '../../interruption.ts';
import { stderr, stdout, type Output } from '../../output.ts';
import { withRecording, type RecordingOptions } from '../with-recording.ts';

/** A timer may fire this many ms late. */
const PRECISION_MS = 2;

/** Returns the exit code of the command, if it ran in an exact replay. */
export async function ask(
  path: string,
  command: string,
  options: StopPointOptions & RecordingOptions,
): Promise<number> {
  let commandCode: number | undefined;
  const ownCode = await withRecording(path, options, async (recording) => {
    if (
      recording.kind !== 'plan' ||
      recording.summary === undefined ||
      hosts[recording.plan.host].runs !== 'programs'
    )
      throw new SetupError("--run needs the run of a program's plan on host lockstep");

    stderr.lines(recordedBuildLines(recording));
    const question = { at: resolveTime(recording, options), command, node: options.node };
    return interruptibly(async (signal) => {
      const { answer, isExact } = await untilExact(
        recording,
        () => recording.ask(question, signal),
        (replay) => replay.isExact || signal.aborted,
      );
      if (signal.aborted) return EXIT.interrupted;
      if (answer === undefined) {
        stderr.line(
          'the replay ended without an answer; the command may use a system call that lockstep cannot repeat',
        );
        return EXIT.unknown;
      }

      const secrets = secretsOf(recording.plan);
      if (answer.at > question.at + PRECISION_MS)
        stderr.line(`The nodes were still starting, so the command ran at ${formatRunTime(answer.at)}.`);
      else if (options.at === undefined) stderr.line(`The command ran at ${formatRunTime(answer.at)}.`);
      relay(answer.stdout, stdout, secrets);
      relay(answer.stderr, stderr, secrets);
      if (answer.timedOut)
        stderr.line(`The command was killed after ${formatMilliseconds(QUESTION_TIMEOUT_MS)}.`);
      if (isExact) commandCode = answer.code;
      else
        stderr.line(
          'the replay diverged from the recording before the command ran; "faultline replay" says why',
        );
      return EXIT.unknown;
    });
  });
  return commandCode ?? ownCode;
}

/** A file or a pipe gets the command's own bytes, unless they contain a secret. */
function relay(base64: string, output: Output, secrets: Secrets): void {
  if (base64 === '') return;
  const bytes = Buffer.from(base64, 'base64');
  const text = bytes.toString();
  const shown = secrets.hide(text);
  if (output.isTerminal) output.printProgramOutput(shown.replaceAll('\r\n', '\n'));
  else output.printBytes(shown === text ? bytes : Buffer.from(shown));
}
