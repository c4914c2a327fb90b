/** Explains a node's crash, and a node that could not restart on its own data. */
import { detailsOf } from '../../../../checkers/details.ts';
import { formatRunTime } from '../../../../platform/text/text.ts';
import type { ViolationExplainer } from './topic.ts';

export const FAILED_RESTART = 'failed restart';

const at = (ns: number): string => formatRunTime(ns / 1e6);

export const failedRestartExplainer: ViolationExplainer = (check) => {
  const end = detailsOf([check], 'nodes')?.ended.find(({ failedRestart }) => failedRestart);
  if (end?.failedRestart === undefined) return undefined;
  const { node, time, index = Infinity } = end;
  const { faultIndex, faultTime, restartTime, isSecond, wasUp } = end.failedRestart;
  return {
    pattern: FAILED_RESTART,
    sentences: [
      isSecond
        ? `${node} exited during its restart, was started once more at ${at(restartTime)}, after all faults were healed, and exited again at ${at(time)}.`
        : `${node} exited at ${at(time)}, after its restart.`,
      ...(wasUp
        ? [
            'It had started, but had answered no client yet, so the cause may be a request instead of its data.',
          ]
        : []),
      `No fault made its disk fail during the restart, and no bit was flipped in its files, which are in nodes/${node}/data.`,
    ],
    citedOperations: [],
    span: { from: faultIndex, until: index, nodes: [node], involved: [faultIndex] },
    period: { from: faultTime, endTime: time },
  };
};

export const crashExplainer: ViolationExplainer = (check) => {
  const { ended = [] } = detailsOf([check], 'nodes') ?? {};
  // An exit that is no violation must not be presented as part of another crash.
  const [first, ...later] = ended.filter((end) => end.because === null && end.isCrash);
  if (first?.index === undefined) return undefined;
  const { node, time, index, isRestarting } = first;
  const again = later.find((end) => end.node === node);
  return {
    pattern: 'crash',
    sentences: [
      `${node} exited at ${at(time)}${isRestarting ? ', during a restart' : ''}${again === undefined ? '' : `, and again at ${at(again.time)}`}.`,
    ],
    citedOperations: [],
    span: { from: 0, until: index, nodes: [node] },
    period: { from: 0, endTime: time },
  };
};
