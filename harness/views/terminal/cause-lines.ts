/** The cause of a seed's failure, as text. */
import { printableLine } from '../../../platform/text/printable.ts';
import { formatFrame, formatHoldDuration } from '../../../tracer/index.ts';
import type { CauseResult } from '../../diagnose/cause/find-cause.ts';
import type { CauseFrame, Proof, RaceCause, TimingCause } from '../../store/cause.ts';

const SHOWN_FRAMES = 4;
const LACK_TEXTS: Readonly<Record<NonNullable<CauseResult['lack']>, string>> = {
  'every schedule': 'The failure also occurred in every other schedule that was tried.',
  unproved: 'No two operations were found whose order alone decides the failure.',
  unfinished: 'The search for the cause ended early; "faultline why" searches for longer.',
  'other finding':
    'The cause is not known. "faultline why --finding SIGNATURE" searches for that of this finding.',
  error: 'The search for the cause ended with an internal error; please report it: ',
};

export function causeLines({ cause, lack, error = '' }: CauseResult): readonly string[] {
  if (cause === undefined) return lack === undefined ? [] : [LACK_TEXTS[lack] + printableLine(error)];
  return (cause.kind === 'race' ? raceLines(cause) : timingLines(cause)).map((line) => printableLine(line));
}

function raceLines({ object, steps, proof }: RaceCause): string[] {
  const actors = [...new Set(steps.map(({ actor }) => actor))].join(' and ');
  const [early, late] = steps.flatMap(({ isSwapped }, index) => (isSwapped ? [index + 1] : []));
  return [
    `Race between ${actors}${object === undefined ? '' : ` on ${object}`}:`,
    ...steps.flatMap(({ actor, action, stack, before, isMissed }, index) => [
      ...placeLines(
        `  ${index + 1}. ${isMissed ? 'next, if the run had not ended: ' : ''}${actor} ${action}`,
        stack,
      ),
      ...(before === undefined ? [] : [`       and runs on to ${formatFrame(before)}`]),
    ]),
    proofLine(proof, `with ${early} before ${late}`, 'in the other order'),
  ];
}

function timingLines({ timer, late, proof }: TimingCause): string[] {
  const [duration, lengthened] = [timer.duration, timer.lengthened].map(formatHoldDuration);
  return [
    `Timing: a timer of ${duration} expires while ${late.actor} is late, as it can be on a slow machine.`,
    ...placeLines(
      `  ${timer.actor} sets the timer${timer.call === undefined ? '' : ` with ${timer.call}`}`,
      timer.stack,
    ),
    ...(late.stack.length === 0 ? [] : placeLines(`  ${late.actor} is late`, late.stack)),
    proofLine(proof, 'with that delay', `if the timer lasts ${lengthened}`),
    ...(timer.isRepeated
      ? [
          'The timer is set repeatedly. If it is the pause of a polling loop, the limit of that loop is what is too short.',
        ]
      : []),
    'Wait for the event itself, or allow more time. With --allow-timing, such failures pass.',
  ];
}

function placeLines(text: string, [first, ...callers]: readonly CauseFrame[]): string[] {
  return [
    first === undefined
      ? text
      : `${text} ${first.function === undefined ? 'at' : 'in'} ${formatFrame(first)}`,
    ...callers.slice(0, SHOWN_FRAMES - 1).map((frame) => `       from ${formatFrame(frame)}`),
  ];
}

function proofLine(
  { runs, failed, failedWithChange, failedOtherwise }: Proof,
  before: string,
  after: string,
): string {
  return `Proof: this failure occurs in ${failed} of ${runs} schedules ${before}, and in ${failedWithChange} ${after}${failedOtherwise === 0 ? '' : ` (${failedOtherwise} then had another failure)`}.`;
}
