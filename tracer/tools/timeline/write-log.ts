/** Lists what the nodes of a replay send over the network, and what becomes of it. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WRITES_FILE, type WriteEntry } from '../../client/timeline-entry.ts';
import type { Observer } from '../../schedule/observer.ts';
import type { LinkState } from '../../world/network/links.ts';
import type { ReportFate } from '../../world/network/outbox.ts';
import type { World } from '../../world/world.ts';

const MAX_BYTES = 1024;
const BUFFERED_LINES = 1024;

export class WriteLog implements Observer {
  readonly #world: World;
  readonly #file: string;
  readonly #lines: string[] = [];
  readonly #undecided = new Map<ReportFate, LinkState>();

  constructor(world: World, folder: string) {
    this.#world = world;
    this.#file = join(folder, WRITES_FILE);
    // The bytes may hold secrets.
    writeFileSync(this.#file, '', { mode: 0o600 });
    world.network.onWrite = (link, bytes) => this.#begin(link, bytes);
  }

  onEnd(): void {
    for (const [report, { cutMode }] of this.#undecided) report(cutMode === undefined ? 'pending' : 'cut');
    this.#flush();
  }

  #begin(link: LinkState, bytes: Buffer): ReportFate {
    const { clock, log } = this.#world;
    const data = bytes.toString('base64', 0, MAX_BYTES);
    const write = {
      from: link.from,
      to: link.to,
      sent: clock.now,
      step: log.steps + 1,
      size: bytes.length,
      data,
    };
    const report: ReportFate = (fate) => {
      this.#undecided.delete(report);
      const entry: WriteEntry = { ...write, at: clock.now, fate };
      if (this.#lines.push(`${JSON.stringify(entry)}\n`) === BUFFERED_LINES) this.#flush();
    };
    this.#undecided.set(report, link);
    return report;
  }

  #flush(): void {
    appendFileSync(this.#file, this.#lines.splice(0).join(''));
  }
}
