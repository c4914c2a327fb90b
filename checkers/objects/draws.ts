/**
 * Checks that the tokens drawn by the system are distinct and that every read sees the latest one. A draw stores a
 * token in a register and returns it. If all results are known, this is linearizability of a register to which each
 * draw writes its result.
 *
 * A draw of unknown outcome may have stored a token that only reads reveal. Without loss of generality, such draws, in
 * invocation order, are matched with the tokens in the order in which a read of each first completes. Proof: suppose a
 * legal order has two of them reversed. Draw a is invoked before draw b, but r, the first completion of a read of b's
 * token, precedes s, that of a's token. If a takes effect after b is invoked, the two can simply be swapped. Otherwise
 * a takes effect before b is invoked, hence before b takes effect, before r, and before s. Every read of a's token then
 * completes after b takes effect, so a and those of its reads that took effect before b can move to just before b, when
 * those reads are still pending. Then the two can be swapped. A draw whose token appears in no result is assumed to
 * have had no effect, since the other operations remain legal without it.
 *
 * Holds the history in memory. Functions: `draw` returns the token, and `read`. `details`: those of `linearizable` with
 * draws as writes, or null if that check was not reached.
 */
import { register } from 'porcupine-ts';
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import { DEFECT, INVALID, TOO_FEW_OPERATIONS, type Conclusion } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { LinearizabilityChecker, type LinearizableOptions } from '../linearizable/linearizable.ts';
import { MalformedHistoryError, Pairing } from '../pairing.ts';
import type { CitedOperations } from '../traits.ts';
import type { Checker, CheckResult } from '../types.ts';
import { plural } from '../../history/wording.ts';

export const DRAWS_FUNCTIONS = ['read', 'draw'] as const;

/** A key's draws of unknown outcome, and the tokens that its reads returned. */
interface KeyState {
  readonly unknownDraws: Op[];
  /** Maps a token's identity to the completion of the first read that returned the token. */
  readonly firstReadByToken: Map<string | number, Op>;
}

export class TokenDrawChecker implements Checker {
  readonly #options: LinearizableOptions;
  readonly #pairing = new Pairing();
  readonly #history: Op[] = [];
  readonly #keys = new Map<string, KeyState>();
  /** Maps a token's identity to the completion of the draw that returned the token. */
  readonly #drawByToken = new Map<string | number, Op>();
  /** Maps a draw's invocation index to its token, if a result reveals the token. */
  readonly #tokens = new Map<number, Json>();
  /** Maps a draw's completion index to its invocation index. */
  readonly #invocations = new Map<number, number>();
  /** The reason why the history cannot be checked. */
  #malformedReason: string | undefined;
  #violation: { readonly summary: string; readonly cited: CitedOperations } | undefined;

  constructor(options: LinearizableOptions = {}) {
    this.#options = options;
  }

  push(op: Op): void {
    if (this.#malformedReason !== undefined) return;
    try {
      const paired = this.#pairing.push(op);
      if (paired === undefined) return;
      this.#history.push(op);
      if (paired.kind === 'completed') this.#onCompletion(paired.invocation, paired.completion);
      else if (op.f !== 'read' && op.f !== 'draw') {
        this.#malformedReason = `op ${op.index} (line ${op.index + 1} of the history), ${op.f}: expected read, draw`;
      }
    } catch (error) {
      if (!(error instanceof MalformedHistoryError)) throw error;
      this.#malformedReason = `malformed history: ${error.message}`;
    }
  }

  async finish(): Promise<CheckResult> {
    if (this.#malformedReason !== undefined) return createCheckResult(DEFECT, this.#malformedReason);
    if (this.#history.length === 0) return createCheckResult(TOO_FEW_OPERATIONS, 'no operation to check');
    for (const open of this.#pairing.pendingInvocations())
      if (open.f === 'draw') this.#stateOfKey(open).unknownDraws.push(open);
    for (const [name, key] of this.#keys) this.#assignTokensToDraws(name, key);
    if (this.#violation !== undefined) {
      const { summary, cited } = this.#violation;
      return { ...createCheckResult(INVALID, summary), details: { keys: [], cited } };
    }
    const registers = new LinearizabilityChecker(register(), this.#options);
    for (const op of this.#history) {
      const written = this.#toRegisterOp(op);
      if (written !== undefined) registers.push(written);
    }
    const result = await registers.finish();
    const tokens = plural(this.#drawByToken.size, 'token');
    return { ...result, checker: 'draws', summary: `${tokens} drawn; ${result.summary}` };
  }

  #onCompletion(invocation: Op, completion: Op): void {
    const { type, value = null } = completion;
    if (invocation.f === 'draw') this.#invocations.set(completion.index, invocation.index);
    if (invocation.f === 'read') {
      if (type !== 'ok' || value === null) return;
      const { firstReadByToken } = this.#stateOfKey(invocation);
      if (!firstReadByToken.has(identityKey(value))) firstReadByToken.set(identityKey(value), completion);
    } else if (type === 'info') this.#stateOfKey(invocation).unknownDraws.push(invocation);
    else if (type === 'ok') {
      if (value === null) {
        this.#malformedReason = `op ${completion.index} (line ${completion.index + 1} of the history), draw: expected a token`;
        return;
      }
      this.#tokens.set(invocation.index, value);
      const before = this.#drawByToken.get(identityKey(value));
      if (before === undefined) this.#drawByToken.set(identityKey(value), completion);
      else {
        this.#violation ??= {
          summary: `${formatValue(value)} was drawn twice (ops ${before.index}, ${completion.index})`,
          cited: { failing: [completion.index], involved: [before.index] },
        };
      }
    }
  }

  #stateOfKey({ key = '' }: Op): KeyState {
    const found = this.#keys.getOrInsertComputed(key, () => ({
      unknownDraws: [],
      firstReadByToken: new Map(),
    }));
    return found;
  }

  /** Assigns each token that was read, but that no draw returned, to a draw of unknown outcome. */
  #assignTokensToDraws(name: string, { unknownDraws, firstReadByToken }: KeyState): void {
    const invocations = unknownDraws.sort((a, b) => a.index - b.index);
    let next = 0;
    // Maps keep the order in which tokens were first shown.
    for (const [token, read] of firstReadByToken) {
      const draw = this.#drawByToken.get(token);
      if (draw !== undefined) {
        if ((draw.key ?? '') !== name)
          this.#reportForeignToken(read, `was drawn for another key (op ${draw.index})`, [draw.index]);
        continue;
      }
      const invocation = invocations[next++];
      if (invocation === undefined || invocation.index > read.index) {
        this.#reportForeignToken(read, 'was never drawn');
        return;
      }
      this.#tokens.set(invocation.index, read.value!);
    }
  }

  #reportForeignToken(read: Op, description: string, involved: readonly number[] = []): void {
    this.#violation ??= {
      summary: `${formatValue(read.value ?? null)}, read in op ${read.index}, ${description}`,
      cited: { failing: [read.index], involved },
    };
  }

  /** Converts a draw to a register write. Returns undefined for a draw without a known token. */
  #toRegisterOp(op: Op): Op | undefined {
    if (op.f !== 'draw') return op;
    const token = this.#tokens.get(this.#invocations.get(op.index) ?? op.index);
    return token === undefined ? undefined : { ...op, f: 'write', value: token };
  }
}

function createCheckResult(conclusion: Conclusion, summary: string): CheckResult {
  return { checker: 'draws', ...conclusion, summary, details: null };
}
