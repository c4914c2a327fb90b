/**
 * What each fault does to a system. Checks, reports and hosts read these traits instead of listing faults by name. The
 * nemesis's catalogue does not compile unless each of its faults has a row.
 */

export interface FaultTraits {
  /** What its targets cannot use while it is active. */
  readonly blocks: 'nothing' | 'links' | 'disk' | 'process';
  /** How it ends the processes of its targets, which it restarts when it is healed. */
  readonly ends: 'no' | 'kill' | 'shutdown';
  /** What may still affect a correct system after it is healed. */
  readonly leaves:
    | 'nothing'
    | 'damaged-data'
    | 'disk-error'
    | 'clock-jump'
    | 'new-release'
    | 'new-member'
    | 'action';
  /** Which correct nodes may fail to start while it is active. */
  readonly hinders: 'none' | 'target' | 'any';
  /** What a host of programs must intercept for it. */
  readonly needs: 'nothing' | 'disks' | 'packets' | 'names';
}

export const FAULT_TRAITS = {
  partition: { blocks: 'links', ends: 'no', leaves: 'nothing', hinders: 'any', needs: 'nothing' },
  pause: { blocks: 'process', ends: 'no', leaves: 'nothing', hinders: 'any', needs: 'nothing' },
  crash: { blocks: 'process', ends: 'kill', leaves: 'nothing', hinders: 'any', needs: 'nothing' },
  'power-loss': { blocks: 'process', ends: 'kill', leaves: 'nothing', hinders: 'any', needs: 'disks' },
  shutdown: { blocks: 'process', ends: 'shutdown', leaves: 'nothing', hinders: 'any', needs: 'nothing' },
  upgrade: { blocks: 'process', ends: 'shutdown', leaves: 'new-release', hinders: 'any', needs: 'nothing' },
  delay: { blocks: 'nothing', ends: 'no', leaves: 'nothing', hinders: 'none', needs: 'packets' },
  packet: { blocks: 'nothing', ends: 'no', leaves: 'nothing', hinders: 'any', needs: 'packets' },
  move: { blocks: 'process', ends: 'shutdown', leaves: 'nothing', hinders: 'any', needs: 'names' },
  dns: { blocks: 'links', ends: 'no', leaves: 'nothing', hinders: 'any', needs: 'names' },
  clock: { blocks: 'nothing', ends: 'no', leaves: 'clock-jump', hinders: 'target', needs: 'nothing' },
  disk: { blocks: 'disk', ends: 'no', leaves: 'disk-error', hinders: 'target', needs: 'disks' },
  flip: { blocks: 'process', ends: 'kill', leaves: 'damaged-data', hinders: 'target', needs: 'disks' },
  do: { blocks: 'nothing', ends: 'no', leaves: 'action', hinders: 'any', needs: 'nothing' },
  quiet: { blocks: 'nothing', ends: 'no', leaves: 'nothing', hinders: 'none', needs: 'nothing' },
  stall: { blocks: 'nothing', ends: 'no', leaves: 'nothing', hinders: 'none', needs: 'nothing' },
  hold: { blocks: 'nothing', ends: 'no', leaves: 'nothing', hinders: 'any', needs: 'nothing' },
  rejoin: { blocks: 'process', ends: 'shutdown', leaves: 'new-member', hinders: 'any', needs: 'nothing' },
  // Its actions and faults are recorded by themselves.
  procedure: { blocks: 'nothing', ends: 'no', leaves: 'nothing', hinders: 'none', needs: 'nothing' },
} as const satisfies Record<string, FaultTraits>;

export type FaultName = keyof typeof FAULT_TRAITS;

/** For a fault in another tool's history that has no counterpart here. */
const FOREIGN_TRAITS: FaultTraits = {
  blocks: 'nothing',
  ends: 'no',
  leaves: 'nothing',
  hinders: 'any',
  needs: 'nothing',
};

export function traitsOfFault(name: string): FaultTraits {
  return Object.hasOwn(FAULT_TRAITS, name) ? FAULT_TRAITS[name as FaultName] : FOREIGN_TRAITS;
}

/** Returns the name of a type of fault for people. `do` is only a word of plans. */
export const shownNameOfFault = (name: string): string => (name === 'do' ? 'action' : name);

export function faultsWith(isWanted: (traits: FaultTraits) => boolean): readonly FaultName[] {
  return (Object.keys(FAULT_TRAITS) as FaultName[]).filter((name) => isWanted(FAULT_TRAITS[name]));
}

/** Returns whether a fault restarts its targets with the same program, on the data that they have left. */
export function isPlainRestart(name: string): boolean {
  const { ends, leaves } = traitsOfFault(name);
  return ends !== 'no' && leaves === 'nothing';
}
