/** Finds the nodes whose state no client saw. A stale replica among them would go unnoticed. */
import type { Op } from '../../history/op.ts';
import { ErrorCounts } from './function-outcomes.ts';

export class UnobservedNodeTracker {
  readonly #servingNodes = new Set<string>();
  readonly #errors = new Map<string, ErrorCounts>();

  /** Records a client op. Must not be called with other ops. */
  push({ type, node, error }: Op): void {
    if (node === undefined || type === 'invoke' || this.#servingNodes.has(node)) return;
    if (type === 'ok') {
      this.#servingNodes.add(node);
      return;
    }
    if (!this.#errors.has(node)) this.#errors.set(node, new ErrorCounts());
    this.#errors.get(node)!.add(error);
  }

  describeGaps(nodes: readonly string[]): readonly string[] {
    if (nodes.length < 2) return [];
    if (this.#servingNodes.size === 0)
      return ['the client does not report which node answered, so some nodes may never have been asked'];
    const unserved = nodes.filter((node) => !this.#servingNodes.has(node));
    const unused = unserved.filter((node) => !this.#errors.has(node));
    const failing = unserved.filter((node) => this.#errors.has(node));
    const error = failing[0] && this.#errors.get(failing[0])!.mostCommon()?.error;
    return [
      ...(unused.length > 0
        ? [`no client operation went to ${unused.join(', ')}; stale data there would not be seen`]
        : []),
      ...(failing.length > 0
        ? [`no operation succeeded on ${failing.join(', ')}; most common error on ${failing[0]}: ${error}`]
        : []),
    ];
  }
}
