/** The inspector pane for a seed of `exec` or `go-test`. */
import { stripVTControlCharacters } from 'node:util';
import { makeCommandsRunnable } from '../../../../../platform/text/own-name.ts';
import { verdictOfStatus, type StoredSeed } from '../../../../run/stored-seed.ts';
import { storedSeedLines } from '../../../terminal/seed-lines.ts';
import { line, wrapText, type Style } from '../../spans.ts';
import { TextPane } from './text-pane.ts';

/** The pane scrolls, so it has room for more of the output. */
const OUTPUT_LINES = 200;
const HEADING_STYLES = { valid: 'good', invalid: 'bad', unknown: 'unsure' } as const;

export function seedPane(seed: StoredSeed): TextPane {
  const texts = storedSeedLines(seed, OUTPUT_LINES).map((text) =>
    makeCommandsRunnable(stripVTControlCharacters(text)),
  );
  const styleOf = (text: string, index: number): Style =>
    index === 0 ? HEADING_STYLES[verdictOfStatus(seed.status)] : text.startsWith('✗') ? 'bold' : 'plain';
  return new TextPane((width) =>
    texts.flatMap((text, index) =>
      text.length <= width ? [line(text, styleOf(text, index))] : wrapText(text, width, styleOf(text, index)),
    ),
  );
}
