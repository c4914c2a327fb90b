/** Reads the counters of a fault's links, at the start and at the end of the fault. */
import { errorText } from './holds.ts';
import type { Link, LinkCounters, NemesisHost } from './host.ts';

export class LinkCounts {
  readonly #host: Pick<NemesisHost, 'counters'>;
  readonly #links: readonly Link[];
  /** Error message that explains why no counters are available. */
  problem = 'the counters were not read';

  constructor(host: Pick<NemesisHost, 'counters'>, links: readonly Link[]) {
    this.#host = host;
    this.#links = links;
  }

  /** Resolves with the counters in link order, or with undefined if reading fails. */
  async read(): Promise<readonly LinkCounters[] | undefined> {
    try {
      return await this.#host.counters(this.#links);
    } catch (error) {
      this.problem = errorText(error);
      return undefined;
    }
  }
}
