/** The inspector pane that steps through the proof of an isolation violation. */
import { describeOrigin } from '../../../../../checkers/transactions/explain.ts';
import { headingOf, similarCountSuffix, type Proof } from '../../../../judge/explain/proofs.ts';
import { cycleDrawing } from '../../../terminal/cycle-drawing.ts';
import type { KeyHint } from '../../key-bar.ts';
import type { KeyName } from '../../keys.ts';
import { line, span, wrapText, type Line } from '../../spans.ts';
import type { Pane, Size } from './pane.ts';

export class ProofPane implements Pane {
  readonly #proofs: readonly Proof[];
  readonly #jumpToOp: (index: number) => void;
  #currentIndex = 0;
  #step = 0;

  /** `jump` is a callback that selects an op in the list of all ops. */
  constructor(proofs: readonly Proof[], jump: (index: number) => void) {
    this.#proofs = proofs;
    this.#jumpToOp = jump;
  }

  frame({ columns, rows }: Size): readonly Line[] {
    const { level, transactions, sentences, more } = this.#currentProof;
    const spoken = this.#mentionedTransactions;
    const positionSuffix =
      this.#proofs.length > 1 ? ` · proof ${this.#currentIndex + 1} of ${this.#proofs.length}` : '';
    const picture = cycleDrawing(this.#currentProof);
    const sentenceLines = sentences
      .slice(0, this.#step + 1)
      .flatMap((sentence, at) =>
        wrapText(sentence, Math.max(10, columns - 4)).map((part, row): Line => [
          span(row === 0 && at === this.#step ? '  ▸ ' : '    ', 'bold'),
          ...part.map(({ text }) => span(text, at === this.#step ? 'bold' : 'plain')),
        ]),
      );
    const lines: readonly Line[] = [
      ...wrapText(
        `${headingOf(this.#currentProof)} rules out ${level}${similarCountSuffix(more)}${positionSuffix}`,
        columns,
        'bad',
      ),
      [],
      ...transactions.flatMap((one, at) => {
        const text = `T${at + 1}  process ${one.process}  ${one.steps}  ${describeOrigin(one)}`;
        const style = spoken.includes(at) ? 'bold' : 'dim';
        return wrapText(text, Math.max(10, columns - 4), style).map((part, row): Line => [
          span(row === 0 ? '  ' : '      '),
          ...part,
        ]);
      }),
      [],
      line(`step ${this.#step + 1} of ${sentences.length}`, 'title'),
      ...sentenceLines,
      [],
      // Highlight the current step, which takes two lines of the cycle diagram.
      ...picture.map((one, row) => line(`    ${one}`, row >> 1 === this.#step ? 'bold' : 'dim')),
    ];
    return lines.slice(0, rows);
  }

  key(name: KeyName): boolean {
    const last = this.#currentProof.sentences.length - 1;
    switch (name) {
      case 'left':
        this.#step = Math.max(0, this.#step - 1);
        return true;
      case 'right':
        this.#step = Math.min(last, this.#step + 1);
        return true;
      case 'home':
        this.#step = 0;
        return true;
      case 'end':
        this.#step = last;
        return true;
      case 'n':
        this.#currentIndex = (this.#currentIndex + 1) % this.#proofs.length;
        this.#step = 0;
        return true;
      case 'return':
        this.#jumpToOp(this.#currentProof.transactions[this.#mentionedTransactions[0] ?? 0]?.begin ?? 0);
        return true;
      default:
        return false;
    }
  }

  hints(): readonly KeyHint[] {
    return [
      { key: '←→', description: 'step' },
      ...(this.#proofs.length > 1 ? [{ key: 'n', description: 'next proof' }] : []),
      { key: 'Enter', description: 'go to op' },
    ];
  }

  get #currentProof(): Proof {
    return this.#proofs[this.#currentIndex]!;
  }

  /** The indexes of the transactions that the current step mentions. `T2` has index 1. */
  get #mentionedTransactions(): readonly number[] {
    const { sentences, transactions } = this.#currentProof;
    const names = new Set(sentences[this.#step]!.match(/\bT\d+\b/g));
    return transactions.flatMap((_, at) => (names.has(`T${at + 1}`) ? [at] : []));
  }
}
