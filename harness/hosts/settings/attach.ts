/** The fields of a plan's `system` that describe a running system. `harness/plan/system/fields/attach-fields.ts` has their schema. */
import type { NodeId } from '../../../systems/contract.ts';

export const COMMAND_FAULTS = ['crash', 'pause', 'partition'] as const;

/** `HOST`, `HOST:PORT`, `[IPV6]` or `[IPV6]:PORT`. */
export const ENDPOINT_PATTERN = /^(?:([\w.-]+)|\[([\da-fA-F:.]+)\])(?::(\d{1,5}))?$/;
/** A reference to an environment variable. */
export const VARIABLE_REFERENCE = /^\$\{([A-Za-z_]\w*)\}$/;

export interface FaultCommands {
  readonly start: readonly string[];
  readonly stop: readonly string[];
  /** A command that exits with 0 while the fault is in effect. Without one, the fault counts if the node stops answering. */
  readonly seen?: readonly string[] | undefined;
}

type OptionalStrings<Field extends string> = { readonly [field in Field]?: string | undefined };

export interface AttachSettings {
  readonly at?: { readonly [node: NodeId]: string } | undefined;
  readonly login?: OptionalStrings<'user' | 'password' | 'token' | 'header'> | undefined;
  readonly tls?: true | OptionalStrings<'ca' | 'cert' | 'key' | 'name'> | undefined;
  readonly faults?:
    | { readonly [fault in (typeof COMMAND_FAULTS)[number]]?: FaultCommands | undefined }
    | undefined;
  /** An absolute path. */
  readonly folder: string;
}
