/** A register history with the indexes that the checks of all levels share. */
import type { Recording } from '../recording.ts';
import { type Chains, buildVersionChains } from './chains.ts';
import { type Versions, indexVersions } from './versions.ts';

export class RegisterHistory {
  readonly recording: Recording;
  readonly versions: Versions;
  /** By version, as typed arrays for the inner loops: the writer, and the number of readers that are not updaters. */
  readonly writers: Int32Array;
  readonly readerCounts: Int32Array;
  /** False if a transaction read a value whose writer began later, which suggests that the history has no real times. */
  readonly isTimed: boolean;
  /**
   * By transaction: the op index by which it must have committed. That is its own completion, or the completion of the
   * first transaction that read one of its writes.
   */
  readonly commitDeadlines: Int32Array;
  #chains: Chains | undefined;

  /** `timedReads` are the reads from which commit times are estimated. */
  constructor(recording: Recording, versions = indexVersions(recording), timedReads = versions.read) {
    this.recording = recording;
    this.versions = versions;
    const { allVersions } = versions;
    const { begins, ends, committedTransactions, length } = recording;
    this.writers = new Int32Array(allVersions.length);
    this.readerCounts = new Int32Array(allVersions.length);
    for (let version = 0; version < allVersions.length; version++) {
      this.writers[version] = allVersions[version]!.writer;
      this.readerCounts[version] = allVersions[version]!.readers.length;
    }
    this.commitDeadlines = new Int32Array(length).fill(2 ** 31 - 1);
    let isTimed = true;
    for (let at = committedTransactions.length - 1; at >= 0; at--) {
      const reader = committedTransactions.at(at);
      const end = (this.commitDeadlines[reader] = ends.at(reader));
      for (const version of timedReads[reader]!) {
        const writer = this.writers[version]!;
        if (writer < 0) continue;
        this.commitDeadlines[writer] = end;
        if (begins.at(writer) > end) isTimed = false;
      }
    }
    this.isTimed = isTimed;
  }

  get chains(): Chains {
    return (this.#chains ??= buildVersionChains(this.versions));
  }
}
