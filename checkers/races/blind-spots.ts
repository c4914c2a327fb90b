/** Collects the bodies of which a mask leaves nothing, and the selected results that could not be compared exactly. */
import { isList } from '../../history/json.ts';
import type { OwnCaveat } from '../caveats.ts';
import { keysWithout } from './collections.ts';
import type { Field } from './fields.ts';
import type { MaskKind } from './masks.ts';
import { notJudged } from './obstacles.ts';
import type { ScenarioResult } from './scenario.ts';
import { labelOf, type Reply, type Step } from './trials.ts';
import { isText } from './values.ts';

/** What is still compared of a masked value. */
const REMAINS: { readonly [kind in MaskKind]: string } = {
  time: 'it was compared as a time, in whole hours',
  words: 'only its steady words were compared',
  duration: 'it was taken for a measured duration',
  generated: 'only the number of its distinct values was compared',
  random: 'only the number of its distinct values was compared',
};

export class BlindSpots {
  /** For each request whose body is masked whole: whether it is a read. */
  readonly #bodies = new Map<string, boolean>();
  readonly #maskedResults = new Map<string, MaskKind>();
  /** For each request with a selector: whether that has ever matched. */
  readonly #hasResult = new Map<string, boolean>();

  /** The reads whose bodies are masked whole. */
  get reads(): readonly string[] {
    return [...this.#bodies].flatMap(([label, isRead]) => (isRead ? label : []));
  }

  add({ outcomes, references }: ScenarioResult): void {
    const { scenario, masked, orders } = outcomes!;
    const repliesTo = (step: number): readonly Reply[] =>
      references.flatMap(({ exchanges }) => exchanges[step]?.reply ?? []);
    for (const [field, kind] of masked) {
      if (field.step < scenario.racers[0]!) continue;
      const step = scenario.steps[field.step]!;
      if (field.isSelected) this.#maskedResults.set(labelOf(step), kind);
      if (
        isWholeBody(field, step, repliesTo(field.step)) &&
        orders.some(({ masks }) => masks.hidesText(field))
      )
        this.#bodies.set(labelOf(step), step.isRead);
    }

    for (const [at, step] of scenario.steps.entries())
      for (const { result } of repliesTo(at))
        if (result !== undefined)
          this.#hasResult.set(labelOf(step), this.#hasResult.get(labelOf(step)) === true || result !== null);
  }

  caveats(): readonly OwnCaveat[] {
    const bodies = [...this.#bodies.keys()].map((label) =>
      notJudged(
        `body of ${label}`,
        `the body of ${label} was not compared, because too much of it differs between repeats`,
        'remove what varies with a /PATTERN/ in `ignore`, or name what matters with a selector in `ok`',
      ),
    );
    const masked = [...this.#maskedResults].map(([label, kind]) =>
      notJudged(
        `result of ${label}`,
        `the result that \`ok\` selects for ${label} differs between repeats, so ${REMAINS[kind]}`,
        'select a value that depends only on the data of the trial',
        kind === 'duration' || kind === 'random' ? 'unchecked' : 'scope',
      ),
    );
    const missing = keysWithout(this.#hasResult).map((label) =>
      notJudged(
        `result of ${label}`,
        `the selector in \`ok\` found nothing but null in the replies to ${label}`,
        'correct the selector',
      ),
    );
    return [...bodies, ...masked, ...missing];
  }
}

/** A write often returns only an ID, which is no loss. */
function isWholeBody(field: Field, { isRead }: Step, replies: readonly Reply[]): boolean {
  if (field.isPage) return isRead || replies.some(({ text = null }) => isText(text));
  if (field.path === 'json') return isRead && !replies.some(({ json }) => isList(json));
  return field.path === 'binary.sha256' && replies.every(({ undecoded }) => undecoded === undefined);
}
