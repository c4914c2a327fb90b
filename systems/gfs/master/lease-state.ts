/** The master's in-memory state of one chunk: its lease, and any version raise in progress. See `leases.ts`. */
import type { NodeId } from '../../contract.ts';
import type { Handle, RaiseVersionMessage, Version } from '../messages.ts';
import type { MetadataChange } from './tables.ts';

export interface Lease {
  readonly primary: NodeId;
  readonly version: Version;
  readonly members: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** The expiry time on the master's clock. */
  expiresAt: number;
}

/** Options for raising a version. */
export interface VersionRaiseOptions {
  /** Replicas to exclude because they did not respond to the primary. */
  readonly excludedReplicas?: readonly NodeId[];
  /** Whether to add replicas up to the configured count. */
  readonly replicate?: boolean;
  /** Set if the chunk starts as a copy of another chunk. */
  readonly copy?: PendingChunkCopy;
}

export interface PendingChunkCopy {
  readonly sourceHandle: Handle;
  /** Called after all replicas have confirmed the version. Returns whether the copy may replace the original chunk. */
  readonly mayReplaceOriginal: () => 'yes' | 'wait' | 'no';
  /** The change to log when the copy replaces the original chunk. */
  readonly change: MetadataChange;
}

export interface PendingVersionRaise {
  readonly options: VersionRaiseOptions;
  version: Version;
  instructionByNode: Map<NodeId, RaiseVersionMessage['how']>;
  confirmations: Map<NodeId, { readonly sentAt: number; readonly whole: boolean }>;
  phase: 'logging' | 'telling' | 'settling' | 'coming-into-force';
  deadline: number;
}

export interface LeaseState {
  lease: Lease | undefined;
  pendingRaise: PendingVersionRaise | undefined;
  /** The earliest time to retry after a failed version raise. */
  earliestRetryTime: number;
}
