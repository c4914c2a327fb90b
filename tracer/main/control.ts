/** Answers the driver's requests (`TracerControl`). */
import { lchownSync, lstatSync } from 'node:fs';
import { copyTree } from '../../platform/os/copy-tree.ts';
import { readThreadStates } from '../../platform/os/process-table.ts';
import { CLIENTS } from '../../nemesis/host.ts';
import type { FileOperation } from '../../nemesis/moments/moment.ts';
import { flipStoredBit } from '../../platform/disk/flip.ts';
import { MOMENT_SIGNAL, type TracerControl } from '../client/protocol.ts';
import { Failpoints } from '../probes/failpoints/failpoints.ts';
import { MILLISECOND } from '../world/clock.ts';
import { signals, sys } from '../kernel/libc.ts';
import { runUntraced } from './setup-command.ts';
import type { MemoryFolders } from '../world/files/memory-folders.ts';
import { streamSocketsOf } from '../world/network/half-open.ts';
import { onSignalSent } from '../world/signals.ts';
import type { World } from '../world/world.ts';
import { RequestLog } from '../world/network/request-log.ts';

/** While one operation is held at a moment, the node's other threads have this long to send their replies. */
const REPLY_GRACE_PERIOD_NS = 5 * MILLISECOND;

/** `isDriverKept` is true for a driver that outlives the run. */
export function createControl(
  world: World,
  memoryFolders: MemoryFolders,
  isDriverKept: boolean,
): NonNullable<World['control']> {
  const methods = createControlMethods(world, memoryFolders, isDriverKept);
  let unread: Buffer[] = [];
  return {
    request(bytes) {
      const [name, ...args] = JSON.parse(bytes.toString()) as [keyof TracerControl, ...unknown[]];
      let answer: Buffer;
      try {
        answer = Buffer.from(
          JSON.stringify({ result: Reflect.apply(methods[name], methods, args) as unknown }),
        );
      } catch (error) {
        answer = Buffer.from(
          JSON.stringify({ error: error instanceof Error ? error.message : String(error) }),
        );
      }
      unread = [Buffer.from(Uint32Array.of(answer.length).buffer), answer];
      return bytes.length;
    },
    answer: () => unread.shift() ?? Buffer.alloc(0),
  };
}

function createControlMethods(
  world: World,
  memoryFolders: MemoryFolders,
  isDriverKept: boolean,
): TracerControl {
  const { network, disks, threads, clock, mounts } = world;
  const moments: [number, FileOperation | null][] = [];
  let failpoints: Failpoints | undefined;
  const report = (id: number, operation: FileOperation | null, isUrgent: boolean): void =>
    void world.timers.set(clock.deadlineAfter(isUrgent ? 0 : REPLY_GRACE_PERIOD_NS), () => {
      moments.push([id, operation]);
      sys.kill(world.root!.pid, signals[MOMENT_SIGNAL]);
      onSignalSent(world.root!);
    });
  const interceptSends = (): void => {
    for (const { descriptors } of threads.processes.values())
      descriptors.clearBudgets(({ kind }) => kind === 'socket');
  };
  return {
    endRun() {
      network.stopWatchingHalfOpen();
      return (world.isOver = isDriverKept);
    },
    dumpNodes() {
      world.dumps?.dumpStalledNodes();
      world.tool?.onStuckSystem?.();
    },
    steps: () => world.log.steps,
    runSetup: (argv, input) => runUntraced(argv, input, world.folder),
    setNetwork(layout) {
      network.router.layout.configure(layout);
      for (const end of Object.values(layout.endpoints))
        if (end !== CLIENTS) threads.group(end).hostName = end;
    },
    setAddress: (node, address) => network.router.layout.move(node, address),
    openLoopbacks: (nodes) => void (network.router.loopbackServers.openNodes = nodes),
    placeOfServer: (node, port) =>
      network.router.loopbackServers.placeOf(node, { host: network.router.layout.addressOf(node)!, port }),
    loopbackRefusals: () => network.router.loopbackServers.refusals,
    markDependency: (node) => void (threads.group(node).isDependency = true),
    logRequests() {
      if (network.requests === undefined) interceptSends();
      return (network.requests ??= new RequestLog(world.clock, network.moments)).contents;
    },
    processesOf: (node) =>
      [...threads.processes.values()].filter(({ group }) => group.name === node).map(({ id }) => id),
    threadStates(id) {
      const pid = threads.ids.real(id);
      const living = threads.processes.get(pid)?.isStopped === true ? 'T' : 'S';
      return readThreadStates(pid).map((state) => (state === 'Z' ? state : living));
    },
    followOutput: (fd, bell, patterns) =>
      world.outputs.follow(world.root!.descriptors.get(fd)!, mounts.realPath(bell), patterns),
    mountEmpty: (folder) => void mounts.mountEmpty(folder, 0o755),
    bind: (source, target) => mounts.bind(source, target),
    emptySharedMemory: (node, folder) => void mounts.redirectToEmpty(folder, 0o1777, node),
    cut(links, mode) {
      interceptSends();
      if (mode === 'forget') network.forget(links, [...threads.processes.values()].flatMap(streamSocketsOf));
      network.cut(links, mode);
    },
    heal: (links) => network.heal(links),
    shape(links, shape) {
      interceptSends();
      network.shape(links, shape);
    },
    linkCounters: (links) => network.counters(links),
    skew(node, skew) {
      threads.group(node).skew = skew === null ? undefined : { ...skew, since: clock.now };
    },
    clockError(node) {
      const group = threads.group(node);
      const isRunning = threads.allThreads.some(({ process }) => process.group === group);
      return isRunning ? clock.skewOf(group) / MILLISECOND : null;
    },
    keepInMemory: (folder) => memoryFolders.add(folder, world),
    copyFolder: (from, to) =>
      copyTree(mounts.realPath(from), mounts.realPath(to), (copy, { uid, gid }) => {
        const made = lstatSync(copy);
        if (made.uid !== uid || made.gid !== gid) lchownSync(copy, uid, gid);
        world.fileStatus.onCreate(`${made.dev}:${made.ino}`);
      }),
    setMounts: (root, mounts) => disks.containers.set(root, mounts),
    setSilent(node, isSilent) {
      if (!isSilent) return network.endSilence(node);
      const processes = [...threads.processes.values()].filter(
        ({ group }) => network.router.layout.machineOf(group) !== CLIENTS,
      );
      network.silence(node, processes.flatMap(streamSocketsOf));
    },
    restartMachine(node) {
      const group = threads.group(node);
      group.restartedAt = clock.now;
      group.restarts++;
    },
    addDisk: (node, folder, settings) => disks.add(node, mounts.realPath(folder), settings),
    trouble: (node, diskFault) => disks.get(node).diskHealth.setFault(diskFault),
    diskCounters: (node) => disks.get(node).diskHealth.counters,
    settle: (node, scope) => disks.get(node).makeDurable(scope),
    powerOff: (node, loses, seed) => disks.get(node).powerOff(loses, seed),
    powerOn: (node) => disks.get(node).powerOn(),
    failWaitingSyncs: (node) => disks.get(node).abortRequests(),
    flip: (node, relativePosition, options) =>
      flipStoredBit(disks.get(node).folder, relativePosition, options) ?? null,
    watch: (node, id, moment, isUrgent) =>
      disks.get(node).gate.observe(id, moment, (operation) => report(id, operation, isUrgent)),
    watchThreads(node, id, moment, isUrgent) {
      const { function: name, nth = 1 } = moment;
      interceptSends();
      if (name === undefined)
        return network.moments.watch(id, node, moment, () => report(id, null, isUrgent));
      failpoints ??= new Failpoints(world.breakpoints);
      failpoints.watch(id, threads.group(node), name, nth, () => report(id, null, isUrgent));
    },
    releaseThread(id) {
      failpoints?.release(id);
      network.moments.release(id);
    },
    problemWithFunction(name, nodes) {
      failpoints ??= new Failpoints(world.breakpoints);
      const processes = [...threads.processes.values()].filter(({ group }) => nodes.includes(group.name));
      const problem = failpoints.whyCannotStopInFunction(name, processes);
      if (problem === undefined) return null;
      // The name may be right, and belong to Java code that has no sites.
      return [problem, ...(world.jvms.describeOmissions() ?? [])].join('\n');
    },
    release: (node, id) =>
      id === null ? disks.get(node).gate.releaseAll(false) : disks.get(node).gate.release(id),
    sendKinds: () => network.moments.sendKinds,
    takeMoments: () => moments.splice(0),
    fileTrace: (node) => disks.get(node).gate.trace,
  };
}
