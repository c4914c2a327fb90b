/**
 * Maps the clients of third-party histories to process numbers. Named clients get numbers. A client that continues
 * after an unknown outcome gets a new number, because the earlier operation may still take effect.
 */
import type { Op, ProcessId } from '../op.ts';

/** The other processes of Faultline, `host` and `runner`, record only `info` ops, so clients may have their names. */
const NON_CLIENT_PROCESS = /^nemesis(?![a-z])/i;

/** The maximum number of renamed clients to list. */
const MAX_LISTED_CLIENTS = 5;

export class ClientNumbering {
  readonly #crashedProcesses = new Set<ProcessId>();
  readonly #processNumbers = new Map<ProcessId, number>();
  readonly #firstNumbers = new Map<ProcessId, number>();
  /** The process numbers of each client's pending operations, oldest first. */
  readonly #pendingByClient = new Map<ProcessId, number[]>();
  #highestNumber = -1;
  /** Whether any client continued after an unknown outcome. */
  #hasContinuedAfterUnknown = false;

  /** Returns whether the op can keep its process, and if so records the op. */
  tryKeepProcess({ process, type }: Pick<Op, 'process' | 'type'>): boolean {
    if (typeof process === 'string') return type === 'info' || NON_CLIENT_PROCESS.test(process);
    if (type === 'invoke' && this.#crashedProcesses.size > 0 && this.#crashedProcesses.has(process))
      return false;
    if (type === 'info') this.#crashedProcesses.add(process);
    if (process > this.#highestNumber) this.#highestNumber = process;
    return true;
  }

  /** Marks a process number as taken. */
  reserve(process: ProcessId): void {
    if (typeof process === 'number' && process > this.#highestNumber) this.#highestNumber = process;
  }

  /** Describes the renumbering for the user. */
  describeRenumbering(): readonly string[] {
    const namedClients = [...this.#processNumbers].filter(([process]) => typeof process === 'string');
    const listed = namedClients
      .slice(0, MAX_LISTED_CLIENTS)
      .map(([process, number]) => `${process} is process ${number}`);
    const moreSuffix =
      namedClients.length > MAX_LISTED_CLIENTS
        ? `, and ${namedClients.length - MAX_LISTED_CLIENTS} more`
        : '';
    return [
      ...(namedClients.length > 0 ? [`clients were numbered: ${listed.join(', ')}${moreSuffix}`] : []),
      ...(this.#hasContinuedAfterUnknown
        ? ['a client that continued after an unknown outcome got a new number']
        : []),
    ];
  }

  /** Returns the number of the client's first call, by which a model knows the client. */
  firstNumberOf(process: ProcessId): number | undefined {
    return typeof process === 'number' ? process : this.#firstNumbers.get(process);
  }

  /** Returns the op's process number. `needsOwnProcess` forces a new one, for a client with another pending operation. */
  assignProcessNumber({ process, type }: Pick<Op, 'process' | 'type'>, needsOwnProcess: boolean): ProcessId {
    if (type !== 'invoke') {
      // An excerpt may begin with the completion of a named client.
      if (
        typeof process === 'string' &&
        type !== 'info' &&
        !NON_CLIENT_PROCESS.test(process) &&
        !this.#processNumbers.has(process)
      ) {
        this.#processNumbers.set(process, ++this.#highestNumber);
        this.#firstNumbers.set(process, this.#highestNumber);
      }
      const number =
        this.#pendingByClient.get(process)?.shift() ?? this.#processNumbers.get(process) ?? process;
      if (type === 'info') this.#crashedProcesses.add(number);
      return number;
    }
    if (typeof process === 'string' && NON_CLIENT_PROCESS.test(process)) return process;
    let number = needsOwnProcess ? undefined : (this.#processNumbers.get(process) ?? process);
    if (typeof number !== 'number' || this.#crashedProcesses.has(number)) {
      this.#hasContinuedAfterUnknown ||= number !== undefined && this.#crashedProcesses.has(number);
      number = ++this.#highestNumber;
      if (!needsOwnProcess) this.#processNumbers.set(process, number);
    }
    if (!this.#firstNumbers.has(process)) this.#firstNumbers.set(process, number);
    this.#pendingByClient.getOrInsert(process, []).push(number);
    return number;
  }
}
