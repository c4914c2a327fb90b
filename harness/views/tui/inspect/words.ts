/** Renders verdicts with both a symbol and a word, so that color is never the only cue. */
import { span, type Span, type Style } from '../spans.ts';

type Verdict = 'valid' | 'invalid' | 'unknown';

const VERDICT_SYMBOLS: { readonly [verdict in Verdict]: string } = { valid: '✓', invalid: '✗', unknown: '?' };
const STYLES: { readonly [verdict in Verdict]: Style } = { valid: 'good', invalid: 'bad', unknown: 'unsure' };

export function verdictSpan(verdict: Verdict, text: string = verdict): Span {
  return span(`${VERDICT_SYMBOLS[verdict]} ${text}`, STYLES[verdict]);
}

/** Renders "as expected", or the verdict that the plan expected instead. */
export function expectationSpan({ met, expect }: { readonly met: boolean; readonly expect: string }): Span {
  return met ? span('as expected', 'good') : span(`expected ${expect}`, 'bad');
}
