/**
 * Detects when the file operations of one node reach a *moment*, a fault's trigger point such as "before the third sync
 * of *.wal". Does no I/O, so that every host can use it.
 */
import { filePattern } from './file-pattern.ts';
import { parseOperation, type FileOperation, type Moment } from './moment.ts';

type OperationPredicate = (operation: FileOperation) => boolean;

/** Create one matcher for each node and each wait. The caller handles `moment.node`. */
export class MomentMatcher {
  readonly #when: Moment['when'];
  readonly #matches: OperationPredicate;
  readonly #precedingPredicates: readonly OperationPredicate[];
  /** The latest operations other than writes, oldest first. */
  readonly #recentOperations: FileOperation[] = [];
  #remainingMatches: number;

  constructor(moment: Moment) {
    this.#when = moment.when;
    this.#matches = predicateOf(moment);
    this.#precedingPredicates = (moment.following ?? []).map((text) => {
      const step = parseOperation(text);
      return step === undefined ? () => false : predicateOf(step);
    });
    this.#remainingMatches = moment.nth ?? 1;
  }

  /**
   * Call with `before` when the node requests an operation, and with `after` when the operation has succeeded. Returns
   * true once, at the moment.
   */
  observe(phase: Moment['when'], operation: FileOperation): boolean {
    if (phase !== this.#when) return false;
    const isMatch =
      this.#matches(operation) &&
      this.#recentOperations.length === this.#precedingPredicates.length &&
      this.#precedingPredicates.every((matches, index) => matches(this.#recentOperations[index]!));
    if (operation.operation !== 'write') {
      this.#recentOperations.push(operation);
      if (this.#recentOperations.length > this.#precedingPredicates.length) this.#recentOperations.shift();
    }
    return isMatch && --this.#remainingMatches === 0;
  }
}

function predicateOf(criteria: Pick<Moment, 'operation' | 'file' | 'to'>): OperationPredicate {
  const isFile = filePattern(criteria.file ?? '*');
  const isDestination = criteria.to === undefined ? undefined : filePattern(criteria.to);
  return ({ operation, file, to }) => {
    if (operation !== criteria.operation) return false;
    if (to === undefined) return isFile(file);
    return isDestination === undefined ? isFile(file) || isFile(to) : isFile(file) && isDestination(to);
  };
}
