/** The user and the groups of one process, and what they may do with a file. The rules are those of Linux. */
import { fail } from './errors.ts';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

interface Owned {
  readonly kind: string;
  readonly mode: number;
  readonly owner: Owner;
}

/** The user who runs Faultline. Each simulated process starts as this user. On Windows, which has no ids, that is root. */
export const MACHINE_USER: Owner = { uid: process.geteuid?.() ?? 0, gid: process.getegid?.() ?? 0 };
const MACHINE_GROUPS = process.getgroups?.() ?? [];
const IS_WINDOWS = process.platform === 'win32';
const FOLDER_BITS = { search: 0o1, change: 0o3, list: 0o4 };

export class Credentials {
  readonly real = { ...MACHINE_USER };
  readonly effective = { ...MACHINE_USER };
  groups: readonly number[] = MACHINE_GROUPS;

  get isRoot(): boolean {
    return this.effective.uid === 0 && !IS_WINDOWS;
  }

  /** Returns false if that is not permitted. The saved ID always equals the real one, because Node.js cannot set it apart. */
  setId(kind: keyof Owner, id: number, isEffectiveOnly: boolean): boolean {
    const isOwn = id === this.real[kind] || (isEffectiveOnly && id === this.effective[kind]);
    if (!this.isRoot && !isOwn) return false;
    if (!isEffectiveOnly) this.real[kind] = id;
    this.effective[kind] = id;
    return true;
  }

  /** `wanted` has the bits of `fs.access`. */
  checkAccess({ kind, mode, owner }: Owned, wanted: number): void {
    const ofRoot = kind === 'folder' || mode & 0o111 ? 0o7 : 0o6;
    const shift = owner.uid === this.effective.uid ? 6 : this.#isIn(owner.gid) ? 3 : 0;
    const allowed = this.isRoot ? ofRoot : (mode >> shift) | (IS_WINDOWS ? 1 : 0);
    if (wanted & ~allowed) fail('EACCES');
  }

  /** Faultline's user may use every folder, as in the copy of a project on other hosts. */
  checkFolder(folder: Owned, use: keyof typeof FOLDER_BITS): void {
    if (this.effective.uid !== MACHINE_USER.uid) this.checkAccess(folder, FOLDER_BITS[use]);
  }

  /** Call before changing the mode of a file, or its owner to `next`. */
  checkOwnership({ owner }: Owned, next = owner): void {
    const { uid } = this.effective;
    const mayChange =
      owner.uid === uid && next.uid === uid && (next.gid === owner.gid || this.#isIn(next.gid));
    if (!mayChange && !this.isRoot) fail('EPERM');
  }

  #isIn(group: number): boolean {
    return group === this.effective.gid || this.groups.includes(group);
  }
}
