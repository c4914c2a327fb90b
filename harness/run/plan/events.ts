/** Progress events of a run, consumed by printers and dashboards. */
import type { RaceProof } from '../../../checkers/races/proof.ts';
import type { BrokenLink } from '../../../nemesis/index.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { ProgramVersion } from '../../../systems/program.ts';
import type { Explanation } from '../../judge/explain/index.ts';
import type { Op } from '../../../history/op.ts';
import type { HostEvent } from '../../hosts/host.ts';
import type { Plan } from '../../plan/index.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { Phase } from './phases.ts';
import type { PolledNode, NodeOnHost } from './recorders/statuses.ts';
import type { SeenViolation, OnlineThreadProgress } from '../../judge/online/online-protocol.ts';

/** A Maelstrom node's stderr, or messages as they are sent or received. */
export type LogSource = 'stderr' | 'send' | 'recv';

export type RunEvent =
  | {
      readonly kind: 'started';
      readonly plan: Plan;
      readonly nodes: readonly NodeId[];
      readonly folder: string;
      /** Where the logs are until the run ends. They are not filtered. */
      readonly rawFolder?: string;
    }
  /** The external programs that the nodes are about to run. */
  | { readonly kind: 'programs'; readonly programs: readonly ProgramVersion[] }
  /**
   * A slow step before the start, or a limit of this run that the user should know. `failing` names what has failed, such as a
   * function. A campaign shows that once, whichever seed has it.
   */
  | { readonly kind: 'notice'; readonly text: string; readonly failing?: string }
  /** All nodes accept connections. `ms` is the time since the run started. */
  | { readonly kind: 'up'; readonly ms: number }
  /** The load or the ending begins. `steps` counts those of the tracer so far. */
  | { readonly kind: 'phase'; readonly phase: Phase; readonly steps?: number | undefined }
  /** The run starts from a copy, whose preparation took so many of the tracer's steps. */
  | { readonly kind: 'copied'; readonly steps: number | undefined }
  | { readonly kind: 'round'; readonly nth: number; readonly ms: number }
  | { readonly kind: 'first-op'; readonly ms: number }
  /** The first passes through a list of requests begin. */
  | { readonly kind: 'scenarios'; readonly names: readonly string[]; readonly ms: number }
  | ({ readonly kind: 'scenario'; readonly ms: number } & ScenarioProgress)
  /** A race has been confirmed. The verdict may have more of its outcomes. */
  | { readonly kind: 'race'; readonly proof: RaceProof; readonly ms: number }
  /**
   * The service has handed out a credential, or a procedure has passed one under a `name`. The filter of secrets takes this event,
   * and does not pass it on.
   */
  | { readonly kind: 'secret'; readonly secret: string; readonly name?: string }
  /** Statistics for the last second of load. `ms` is the time since the run started. */
  | { readonly kind: 'second'; readonly second: SecondStats; readonly ms: number }
  /** A nemesis history entry: the invocation or completion of a fault's start or stop. */
  | { readonly kind: 'fault'; readonly op: Op }
  | { readonly kind: 'host'; readonly event: HostEvent; readonly ms: number }
  /** A node violated its protocol. */
  | { readonly kind: 'misfit'; readonly node: NodeId; readonly what: string; readonly ms: number }
  /** A line of output from one of the sources in `RunOptions.log`. `source` is the node's name, `send` or `recv`. */
  | { readonly kind: 'log'; readonly source: string; readonly line: string }
  /** An online check found a violation. `stops` is true if the plan ends the run on a violation. */
  | {
      readonly kind: 'violation';
      readonly violation: SeenViolation;
      readonly stops: boolean;
      readonly ms: number;
    }
  /** Online checking has stopped. The history will only be checked after the run. */
  | { readonly kind: 'watch-lost'; readonly reason: string; readonly ms: number }
  /** A node's polled status. This event and the next five are emitted only for a live observer (`RunOptions.liveControl`). */
  | { readonly kind: 'look'; readonly look: PolledNode; readonly ms: number }
  /** Node states according to the host, after a nemesis step. */
  | { readonly kind: 'states'; readonly states: readonly NodeOnHost[]; readonly ms: number }
  /** The lengths of the current and the longest outage of writes, in ms. */
  | { readonly kind: 'outage'; readonly current: number; readonly longest: number; readonly ms: number }
  /** All links that are cut or shaped now. */
  | { readonly kind: 'links'; readonly links: readonly BrokenLink[]; readonly ms: number }
  /** Progress of the online checker. `recorded` is the number of ops recorded so far. */
  | {
      readonly kind: 'watched';
      readonly progress: OnlineThreadProgress;
      readonly recorded: number;
      readonly ms: number;
    }
  /** Explanation of the violation, based on the history so far. */
  | { readonly kind: 'explained'; readonly explanation: Explanation; readonly ms: number }
  /** The workload was paused or resumed. */
  | { readonly kind: 'workload'; readonly paused: boolean; readonly ms: number }
  /** The run is ending early, with a graceful shutdown. */
  | { readonly kind: 'ending'; readonly ms: number }
  | { readonly kind: 'final-reads'; readonly ms: number }
  | { readonly kind: 'judging'; readonly ops: number }
  | { readonly kind: 'judged'; readonly verdict: RunVerdict; readonly folder: string };

/** A scenario of a list begins or ends its turn, or has `news` during it. */
export interface ScenarioProgress {
  /** Its index in the event `scenarios`. */
  readonly position: number;
  readonly name: string;
  /** Such as `pairs of writes: round 2 of 8`. */
  readonly stage: string;
  readonly isRunning: boolean;
  /** Its concurrent trials so far. */
  readonly trials: number;
  /** Undefined for as long as it may pass. */
  readonly verdict: 'invalid' | 'unknown' | undefined;
  readonly news?: string;
}

/** Operations completed during one second of the run. */
export interface SecondStats {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Latency of the completions, ms; undefined when there were none. */
  readonly p50: number | undefined;
  readonly p99: number | undefined;
}
