/** The fields of a plan's `system` that describe machines. `harness/plan/system/fields/machine-fields.ts` has their schema. */

/** A run's ID has two digits for the node. */
export const MAX_MACHINES = 100;

export interface MachineSettings {
  /** The destination as `ssh` takes it, such as `db1` or `admin@db1.example`. */
  readonly ssh: string;
  /** The IPv4 address on which the node listens. Defaults to the address at which the SSH connection arrives. */
  readonly ip?: string | undefined;
  /** The host that clients connect to. Defaults to `ip`. */
  readonly at?: string | undefined;
}

export interface SshSettings {
  /** A string is the name of a file that could not be read, which validation reports. */
  readonly machines?: string | readonly (string | MachineSettings)[] | undefined;
  readonly ssh?: readonly string[] | undefined;
  readonly upload?: readonly string[] | undefined;
  readonly download?: readonly string[] | undefined;
  /** An absolute path. */
  readonly folder: string;
}

export function machinesOf({ machines = [] }: Pick<SshSettings, 'machines'>): readonly MachineSettings[] {
  if (typeof machines === 'string') return [];
  return machines.map((machine) => (typeof machine === 'string' ? { ssh: machine } : machine));
}
