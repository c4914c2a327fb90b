/**
 * Hashes of a replica's state at a few recent log positions, for comparison with other replicas. The entry's epoch
 * distinguishes a position from the same position in another primary's log.
 */
export type Digest = readonly [epoch: number, position: number, digest: number];

const DIGEST_INTERVAL = 4;
const MAX_DIGESTS = 16;

export class Digests {
  readonly #digests: Digest[] = [];

  get recentDigests(): readonly Digest[] {
    return this.#digests;
  }

  onExecuted(epoch: number, position: number, digest: () => number): void {
    if (position % DIGEST_INTERVAL !== 0) return;
    this.#digests.push([epoch, position, digest()]);
    if (this.#digests.length > MAX_DIGESTS) this.#digests.shift();
  }
}
