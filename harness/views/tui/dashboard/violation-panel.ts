/** The dashboard panel for a violation: its description, explanation and the available actions. */
import { formatRunTime } from '../../../../platform/text/text.ts';
import { line, span, wrapText, type Line } from '../spans.ts';
import { violationText, type DashboardState } from './state.ts';
import { isRunActive, type ViolationDecision } from './ui.ts';

/**
 * Renders the panel. `endsIn` is the time in ms until the run stops automatically, or undefined if it keeps running.
 */
export function violationLines(
  { violation, explanation, ...picture }: DashboardState,
  decision: ViolationDecision,
  endsIn: number | undefined,
  width: number,
): readonly Line[] {
  if (violation === undefined) return [];
  const text = `✗ ${formatRunTime(violation.ms)}: ${violationText(violation)}`;
  const room = Math.max(20, width - 3);
  const body = explanation
    ? [
        line(explanation.pattern, 'bold'),
        ...explanation.sentences.flatMap((sentence) => wrapText(sentence, room)),
      ]
    : violation.checker === 'linearizable'
      ? [line('looking for the reason …', 'dim')]
      : [];
  return [
    ...wrapText(text, room, 'bad'),
    ...decisionLines({ violation, explanation, ...picture }, decision, endsIn),
    ...body,
  ].map((one) => [span(' '), ...one]);
}

function decisionLines(
  picture: DashboardState,
  decision: ViolationDecision,
  endsIn: number | undefined,
): readonly Line[] {
  if (decision === 'inspect') return [line('stopping, then the run can be inspected', 'bold')];
  if (decision === 'stop' || (!isRunActive(picture) && decision === 'asked'))
    return [line('the run is ending', 'bold')];
  if (decision === 'continue') return [line('the run continues; e ends it', 'bold')];
  const ends =
    endsIn === undefined ? 'the run continues' : `the run ends in ${Math.max(0, Math.ceil(endsIn / 1000))} s`;
  return [
    [
      span('s', 'bold'),
      span(' stop now   '),
      span('c', 'bold'),
      span(' continue   '),
      span('i', 'bold'),
      span(` stop and inspect   (${ends})`),
    ],
  ];
}
