/** What a power loss may undo in each mode of `loses`. The disks and the plan's schema derive everything from this table. */

export interface LossMode {
  /**
   * Which unsynced data of a file is lost: all of it, its pages from a random one on, a random subset of its pages, or
   * any combination of the pages' versions.
   */
  readonly data: 'all' | 'tail' | 'pages' | 'versions';
  /**
   * Which creations, removals and renames are undone: none, at least the last that no sync has committed, any number of
   * those, or the last whose own folder was not synced.
   */
  readonly names: 'none' | 'last' | 'any' | 'by-folder';
}

export const LOSS_MODES = {
  unsynced: { data: 'all', names: 'none' },
  torn: { data: 'tail', names: 'none' },
  names: { data: 'tail', names: 'last' },
  pages: { data: 'pages', names: 'none' },
  folders: { data: 'tail', names: 'by-folder' },
  any: { data: 'versions', names: 'any' },
} as const satisfies Record<string, LossMode>;

export type Losses = keyof typeof LOSS_MODES;
