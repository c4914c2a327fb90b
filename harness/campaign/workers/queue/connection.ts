/** Connects a campaign to the workers of a queue. */
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { plural } from '../../../../platform/text/text.ts';
import { QueueClient, type QueueClientOptions } from './queue-client.ts';
import { openServer } from './redis.ts';

/** After this long without a response from Redis, the progress line says so; ms. */
const NO_RESPONSE_WARNING_MS = 5000;

export interface QueueConnection {
  readonly client: QueueClient;
  /** Describes the connected workers, for the progress line. */
  workerStatus(): string;
  /** `isOver` is true if the campaign has finished and will not be resumed. */
  close(isOver: boolean): Promise<void>;
}

interface ConnectOptions extends Pick<QueueClientOptions, 'campaign' | 'onRun'> {
  /** The user's request to stop. */
  readonly signal: AbortSignal;
  readonly onNote: (line: string) => void;
}

/** Rejects with `QueueUnusable`. */
export async function connectToQueue(
  url: string,
  { signal, onNote, ...options }: ConnectOptions,
): Promise<QueueConnection> {
  const server = await openServer(url, { signal });
  if (server.warning !== undefined) onNote(server.warning);
  const onRefusal = (worker: string, reason: string): void =>
    onNote(`worker ${worker} can’t take part: ${reason}`);
  const client = new QueueClient({ ...options, server, onRefusal });
  return {
    client,
    workerStatus() {
      const { count, cores } = client.workers;
      if (server.silenceMs() >= NO_RESPONSE_WARNING_MS)
        return `Redis at ${server.displayUrl} is not responding`;
      return count === 0
        ? `no worker: ${workerInstructions(url)}`
        : `${plural(count, 'worker')} (${plural(cores, 'core')})`;
    },
    async close(isOver) {
      await client.close(isOver);
      server.close();
    },
  };
}

/** Omits a URL that may contain a password, because progress output is often logged. */
export function workerInstructions(queue: string): string {
  return /[@?]/.test(queue)
    ? 'start faultline worker with the same address in FAULTLINE_QUEUE'
    : `faultline worker --queue ${shellWord(queue)}`;
}
