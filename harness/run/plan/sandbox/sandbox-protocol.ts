/**
 * IPC messages between the harness and the sandbox process, sent as structured clones. The program, its clients, the
 * faults and the recorder run in the sandbox. The terminal output and the verdict stay outside.
 */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import type { ClusterCopy } from '../../../hosts/programs/nodes/cluster-copy.ts';
import type { SeenViolation } from '../../../judge/online/online-protocol.ts';
import type { Plan } from '../../../plan/index.ts';
import type { SerializedError } from '../../../../platform/node/rpc.ts';
import type { LogSource, RunEvent } from '../events.ts';
import type { RunHandle } from '../live.ts';
import type { CutOff, ExecutionResult } from '../executor.ts';
import type { Question } from '../question.ts';
import type { SqlTask } from '../../sql/task.ts';

export interface RunRequest {
  readonly plan: Plan;
  /** The run folder. */
  readonly folder: string;
  readonly schedule: readonly RecordedFault[] | undefined;
  readonly log: readonly LogSource[];
  readonly task: SqlTask | undefined;
  readonly copy: ClusterCopy | undefined;
  readonly cutOff: CutOff | undefined;
  readonly question: Question | undefined;
  /** Whether there is a live observer. If `asks` is true, the observer is asked before a violation ends the run. */
  readonly isLive: boolean;
  readonly asks: boolean;
}

export interface SandboxApi {
  readonly calls: { startFault(entry: NemesisEntry): boolean | Promise<boolean> };
  readonly events: {
    run(request: RunRequest): void;
    interrupt(): void;
    command(name: Exclude<keyof RunHandle, 'startFault'>): void;
  };
}

export interface SandboxOwner {
  readonly calls: { mayEnd(violation: SeenViolation): boolean | Promise<boolean> };
  readonly events: {
    event(event: RunEvent): void;
    /** The run is ready to accept commands. */
    controllable(): void;
    /** The sandbox process exits after sending `over` or `failed`. */
    over(executionResult: ExecutionResult): void;
    failed(error: SerializedError): void;
  };
}
