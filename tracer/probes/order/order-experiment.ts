/** Attaches the parts of an order experiment to a run, and writes what they have seen. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ORDER_FILE, type OrderOptions, type OrderRecord } from '../../client/order/protocol.ts';
import type { ObservedStep, Observer } from '../../schedule/observer.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { World } from '../../world/world.ts';
import { OperationLog } from './operation-log.ts';
import { Pauses } from './pauses.ts';
import { Places } from './places.ts';
import { Points } from './points.ts';
import { TimerLog } from './timer-log.ts';

const MANAGED_RUNTIME = /\/(?:node(?:js)?|deno|bun|dotnet|beam\.smp|(?:python|pypy|ruby|perl)[\d.]*t?)$/;

export class OrderExperiment implements Observer {
  readonly #world: World;
  readonly #folder: string;
  readonly #places: Places;
  readonly #pauses: Pauses;
  readonly #operations: OperationLog;
  readonly #points: Points | undefined;
  readonly #timers: TimerLog | undefined;
  readonly #stepTimes: number[] | undefined;
  #threadCount = 0;
  #hasManagedThreads = false;

  /** Call after holds are attached, which must see each breakpoint first. */
  constructor(world: World, folder: string, options: OrderOptions) {
    const { window, pauses = [], listsFrom, timers, lengthens, locates, listsSteps, listsCalls } = options;
    this.#world = world;
    this.#folder = folder;
    this.#places = new Places(world);
    this.#pauses = new Pauses(world, pauses);
    // With a tool, no call is served inside its process, so all experiments pass the same sites.
    world.tool = this.#operations = new OperationLog(world, this.#places, locates?.operations);
    this.#stepTimes = listsSteps === true ? [] : undefined;
    if (timers !== undefined || lengthens !== undefined)
      world.breakpoints.add((this.#timers = new TimerLog(world, options, this.#places)));
    this.#operations.isOpen = listsCalls === true;
    if (window === undefined) return;
    const log = listsFrom === undefined ? undefined : this.#operations;
    world.breakpoints.add((this.#points = new Points(world.clock, window, this.#pauses, log, listsFrom)));
  }

  onStep(step: ObservedStep): void {
    const { turnCount, process, number } = step.thread;
    if (turnCount === 1) this.#threadCount++;
    if (turnCount === 1 && number > 1)
      this.#hasManagedThreads ||= MANAGED_RUNTIME.test(
        this.#world.breakpoints.getAddressSpace(process).executable,
      );
    this.#stepTimes?.push(this.#world.clock.now / MILLISECOND);
    this.#timers?.onStep(step);
    this.#points?.onStep(step);
  }

  onEnd(): void {
    const places = this.#places.close();
    const record: OrderRecord = {
      pointCount: this.#points?.count ?? 0,
      operations: this.#operations.close(places),
      pauses: this.#pauses.records,
      timers: this.#timers?.close(places) ?? [],
      stepTimes: this.#stepTimes ?? [],
      threadCount: this.#threadCount,
      hasManagedThreads: this.#hasManagedThreads,
    };
    writeFileSync(join(this.#folder, ORDER_FILE), JSON.stringify(record));
  }
}
