/** Explains a node's crash: states when the node exited, and lists the faults that it had until then. */
import { detailsOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { formatRunTime } from '../../../../platform/text/text.ts';
import type { ViolationExplainer } from './topic.ts';

export function crashExplainer(check: CheckResult): ViolationExplainer {
  const { ended = [] } = detailsOf([check], 'nodes') ?? {};
  // An exit that is no violation must not be presented as part of another crash.
  const [first, ...later] = ended.filter((end) => end.because === null && end.isCrash);
  return {
    retain: () => undefined,
    explain() {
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
        period: { from: 0, endTime: time },
      };
    },
  };
}
