/** Describes operations, losses and causes. The text has the names and sizes of files, but nothing of their contents. */
import { dirname } from 'node:path';
import type { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import type { Loss } from '../../../platform/disk/log/loss.ts';
import type { Operation } from '../../../platform/disk/log/operations.ts';
import { groupBy } from '../../../platform/node/collections.ts';
import { PAGE_BYTES } from '../../../platform/disk/pages.ts';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import type { CrashExplanation, Interruption } from '../../store/crash.ts';
import { joinWithAnd } from '../../../history/wording.ts';
import type { CrashCause } from './cause.ts';

const MAX_LOSS_LINES = 4;
const REPLACE_BY_RENAME = 'Write a new file, sync it, and rename it over the old one.';
const ERROR_FATES = { EIO: 'fails with EIO', ENOSPC: 'fails with ENOSPC', short: 'cut short' } as const;

export class Describer {
  readonly #history: DiskHistory;
  readonly #nameOf: (path: string) => string;

  constructor(history: DiskHistory, nameOf: (path: string) => string) {
    this.#history = history;
    this.#nameOf = nameOf;
  }

  call(index: number): string {
    const operation = this.#at(index);
    const { call, toPath = '' } = operation;
    const file = this.#fileOf(index);
    switch (operation.kind) {
      case 'link':
        return `${/^(mkdir|symlink|link)/.exec(call)?.[0] ?? 'create'} ${file}`;
      case 'unlink':
        return `remove ${file}`;
      case 'rename':
        return `${operation.isExchange ? `exchange ${file} and` : `rename ${file} to`} ${this.#nameOf(toPath)}`;
      case 'write':
        return operation.store === undefined
          ? `write ${plural(operation.length, 'byte')} at ${formatWithCommas(operation.offset)} to ${file}`
          : `store to the mapped page at ${formatWithCommas(operation.offset)} of ${file}`;
      case 'resize':
        return `${operation.size < this.#history.fileChanges.get(index)!.sizeBefore ? 'truncate' : 'extend'} ${file} to ${plural(operation.size, 'byte')}`;
      case 'hole':
        return `punch a hole in ${file}`;
      case 'print':
        return `print ${plural(operation.length, 'byte')}`;
      case 'sync':
        return `${call.includes('sync') ? call : 'sync the write to'} ${file}`.trim();
      default:
        return `${call} ${file}`;
    }
  }

  fate(index: number, { undone, versions }: Loss): string | undefined {
    const { error } = this.#at(index);
    if (error !== undefined) return ERROR_FATES[error];
    if (undone.includes(index)) return 'undone';
    const missed = versions.find(({ operation }) => this.#beganBefore(index, operation));
    if (missed !== undefined) return `began before call ${missed.operation + 1}`;
    const lost = versions.filter(({ operation }) => operation === index).length;
    if (lost === 0) return undefined;
    return lost < this.#history.fileChanges.get(index)!.versions.length ? 'partly lost' : 'lost';
  }

  error(index: number): string {
    return `${this.#at(index).error === 'EIO' ? 'The disk fails' : 'The disk is full'} at ${this.#cite(index)}.`;
  }

  /** `runner` is `command` or `check`. */
  stop({ kind, moment, endPage }: Interruption, runner: string): string {
    const event = kind === 'crash' ? `The ${runner} is killed` : 'The power fails';
    if (moment === 0) return `${event} before the first call.`;
    const call = `${runner === 'check' ? "the check's " : ''}${this.#cite(moment - 1)}`;
    return endPage === undefined
      ? `${event} after ${call}.`
      : `${event} within ${call}, at byte ${formatWithCommas(endPage * PAGE_BYTES)} of the file.`;
  }

  loss({ undone, versions }: Loss): readonly string[] {
    const lines = [
      ...undone.map((index) => this.#cite(index)),
      ...groupBy(versions, ({ node }) => node).map((ofFile) => {
        const pages = plural(new Set(ofFile.map(({ number }) => number)).size, 'page');
        const first = ofFile[0].operation + 1;
        const last = ofFile.at(-1)!.operation + 1;
        return `the unsynced data in ${pages} of ${this.#fileOf(first - 1)}, from ${first === last ? `call ${first}` : `calls ${first} to ${last}`}`;
      }),
    ];
    return lines.length <= MAX_LOSS_LINES
      ? lines
      : [...lines.slice(0, MAX_LOSS_LINES - 1), `and ${lines.length - MAX_LOSS_LINES + 1} more`];
  }

  /** `place` is that of the cause's operation in the code, if it is known. */
  cause(
    { kind, operation, before = operation }: CrashCause,
    place: string | undefined,
  ): NonNullable<CrashExplanation['cause']> {
    const { path, toPath = path, call: syscall } = this.#at(operation);
    const file = this.#fileOf(operation);
    const call = this.#cite(operation);
    const where = place === undefined ? `on ${file}` : `in ${place}`;
    const destroyed = [`A crash before call ${operation + 1} does no such harm, and a crash after it does.`];
    const kept = ['A power loss at the same moment that loses nothing does no such harm.'];
    const unharmed = ['The same run without the error does no such harm.'];
    const cause = (name: string, missingStep: string, evidence: readonly string[]) => ({
      name,
      missingStep,
      evidence,
    });
    switch (kind) {
      case 'emptied in place':
        return cause(
          `a truncation ${where}`,
          `${file} is emptied before its new contents are safe. ${REPLACE_BY_RENAME}`,
          destroyed,
        );
      case 'removed too early':
        return cause(
          `an early removal ${where}`,
          `Keep ${file} until what replaces it is complete and synced. A rename replaces a file in one step.`,
          destroyed,
        );
      case 'unsynced data':
        return syscall === 'store' && this.#at(before).call === 'store'
          ? cause(
              `unordered stores to ${file}`,
              `Call msync on ${file} between the stores that depend on each other. Its pages reach the disk in any order.`,
              kept,
            )
          : cause(
              `a write without a sync ${where}`,
              this.#history.operations
                .slice(0, before)
                .some((_, index) => this.#beganBefore(index, operation))
                ? `Start a sync of ${file} after call ${operation + 1}, and wait for it before ${this.#cite(before)}.`
                : `Sync ${file} before ${this.#cite(before)}.`,
              kept,
            );
      case 'unsynced name':
        return cause(
          `a change of a folder without a sync ${where}`,
          `Sync the folder ${this.#nameOf(dirname(toPath))}/ after ${call} and before ${this.#cite(before)}.`,
          kept,
        );
      case 'failed sync':
        return cause(
          `a failed sync ${where}`,
          `Treat the failure of ${call} as fatal, or write the data again. Linux drops the data of a failed sync, so a later sync can succeed without it.`,
          kept,
        );
      case 'torn write':
        return cause(
          `an update of ${file} that is not atomic`,
          `Only a part of ${call} may reach the file. Let the reader detect and discard such a part, or replace the file by a rename.`,
          [],
        );
      case 'short write':
        return cause(
          `a short write ${where}`,
          `Handle the short count of ${call}: write the rest, or fail and leave the old data in place.`,
          unharmed,
        );
      case 'unhandled error':
        return cause(
          `a failed call ${where}`,
          `Handle the failure of ${call}: report it, and leave the old data in place.`,
          unharmed,
        );
      case 'ignored error':
        return cause(
          `a failed call ${where}`,
          `After the failure of ${call}, stop before ${this.#cite(before)}.${this.#history.operations[operation - 1]?.error === 'short' ? ' A library may report it only as a short count of written bytes.' : ''}`,
          [...unharmed, `A crash before call ${before + 1} does no such harm, and a crash after it does.`],
        );
      case 'early output':
        return cause(
          'output before the change',
          `Complete the change to the files before ${call}, which reports it.`,
          [],
        );
      case 'not atomic':
        return cause(
          `an update of ${file} that is not atomic`,
          `The files are inconsistent after ${call}. Let one step commit the update, such as a rename, or let the recovery handle this state.`,
          [],
        );
    }
  }

  #at(index: number): Operation {
    const operation = this.#history.operations[index];
    if (operation === undefined) throw new Error(`the log has no operation ${index}`);
    return operation;
  }

  /** Whether call `index` is a sync by another thread, which ended after the write but does not cover it. */
  #beganBefore(index: number, write: number): boolean {
    const sync = this.#at(index);
    const { node } = this.#at(write);
    return sync.kind === 'sync' && sync.covers <= write && write < index && (sync.node ?? node) === node;
  }

  #fileOf(index: number): string {
    const { path } = this.#at(index);
    return path && this.#nameOf(path);
  }

  #cite(index: number): string {
    return `call ${index + 1} (${this.call(index)})`;
  }
}

export function describeFileSystems(losses: readonly Loss[]): string {
  if (losses.every(({ undone, versions }) => undone.length + versions.length === 0)) return 'any file system';
  const common = losses[0]!.fileSystems.filter((name) =>
    losses.every(({ fileSystems }) => fileSystems.includes(name)),
  );
  const names =
    common.length === 0 ? 'none of ext4, XFS and btrfs with default options' : joinWithAnd(common);
  return losses.some(({ isPreventedByExt4 }) => isPreventedByExt4)
    ? `${names}; ext4 writes the data before such a rename, unless it is mounted with noauto_da_alloc`
    : names;
}
