/** Explains a node that has exited unexpectedly, by the faults before its exit. */
import { detailsOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { formatRunTime } from '../../../../platform/text/text.ts';
import type { ViolationExplainer } from './topic.ts';

export function crashExplainer(check: CheckResult): ViolationExplainer {
  const [first, ...later] =
    detailsOf([check], 'nodes')?.ended.filter(({ because }) => because === null) ?? [];
  return {
    retain: () => undefined,
    explain() {
      // Earlier releases recorded no index.
      if (first?.index === undefined) return undefined;
      const { node, time, index, isRestarting } = first;
      const again = later.find((end) => end.node === node);
      const at = (ns: number): string => formatRunTime(ns / 1e6);
      return {
        pattern: 'crash',
        sentences: [
          `${node} exited at ${at(time)}${isRestarting ? ', during a restart' : ''}${again === undefined ? '' : `, and again at ${at(again.time)}`}.`,
        ],
        citedOperations: [],
        span: { from: 0, completionIndex: index, nodes: [node] },
      };
    },
  };
}
