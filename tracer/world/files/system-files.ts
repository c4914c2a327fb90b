/** The contents of `/proc` and `/sys` for traced programs. Counters and the machine's load would differ in every run. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { bootTimeOf, firstUptimeOf } from '../clock.ts';
import { SECOND } from '../../kernel/memory.ts';
import { CPU_FOLDER, cpuList, cpuMask } from '../processors.ts';
import { withReplacedFiles } from '../../kernel/file-names.ts';
import { hasHiddenBits, withoutHiddenBits } from '../../kernel/hidden-features.ts';
import { PAGE_BYTES } from '../../kernel/pages.ts';
import { linkLocalOf, LOOPBACK_IPV6 } from '../network/endpoints.ts';
import type { Thread } from '../thread.ts';
import type { World } from '../world.ts';

/** The memory that programs are told of, in bytes. */
export const MEMORY_BYTES = 4 * 1024 ** 3;
const RESIDENT_BYTES = 64 * 1024 ** 2;
const RESIDENT_PAGES = RESIDENT_BYTES / PAGE_BYTES;

/** Open the real file. */
export const USE_REAL_FILE = 0;
/** The file does not exist. */
export const NO_SUCH_FILE = 1;
type FileContents = string | typeof USE_REAL_FILE | typeof NO_SUCH_FILE;

interface SystemFileRequest {
  /** The real file's path, as the tracer reaches it. */
  readonly path: string;
  readonly thread: Thread;
  readonly world: World;
}

const PROCESS_FOLDER = String.raw`/proc/\d+(?:/task/\d+)?`;
const readWithZeroedCounts = ({ path }: SystemFileRequest): string =>
  readRealFile(path).replace(/(?<=\s|:)\d+(?=\s)/g, '0');
const uptimeOf = ({ thread, world }: SystemFileRequest): number => world.clock.uptimeOf(thread.process.group);
const formatKilobyteFields = (fields: Record<string, number>): string =>
  Object.entries(fields)
    .map(([name, bytes]) => `${`${name}:`.padEnd(16)}${String(bytes / 1024).padStart(8)} kB\n`)
    .join('');

/** The first match applies. */
const CONTENTS_BY_PATH_PATTERN: readonly (readonly [
  pattern: string,
  contents: FileContents | ((request: SystemFileRequest) => FileContents),
])[] = [
  [`${PROCESS_FOLDER}/stat`, processStat],
  [`${PROCESS_FOLDER}/status`, processStatus],
  [`${PROCESS_FOLDER}/children`, (request) => showIds(request, readRealFile(request.path))],
  [`${PROCESS_FOLDER}/maps`, processMaps],
  [
    `${PROCESS_FOLDER}/auxv`,
    ({ path }) => (hasHiddenBits ? withoutHiddenBits(readFileSync(path)).toString('latin1') : USE_REAL_FILE),
  ],
  // The arguments of the sandbox's own processes differ in every run.
  [
    `${PROCESS_FOLDER}/cmdline`,
    ({ path, world }) =>
      world.threads.find(parseInt(path.slice('/proc/'.length))) === undefined
        ? readRealFile(path).replace(/.+/s, 'faultline\0')
        : USE_REAL_FILE,
  ],
  [`${PROCESS_FOLDER}/statm`, `${RESIDENT_PAGES * 4} ${RESIDENT_PAGES} 0 0 0 ${RESIDENT_PAGES} 0\n`],
  [
    `${PROCESS_FOLDER}/(io|schedstat|sched)|(/proc|${PROCESS_FOLDER})/net/(dev|snmp6?|netstat|sockstat6?)`,
    readWithZeroedCounts,
  ],
  [`(/proc|${PROCESS_FOLDER})/net/if_inet6`, ipv6Addresses],
  // These tables have real addresses, so only their headers are shown.
  [
    `(/proc|${PROCESS_FOLDER})/net/((tcp|udp|raw)6?|unix|route|arp|igmp)`,
    ({ path }) => readRealFile(path).replace(/\n.*/s, '\n'),
  ],
  [`(/proc|${PROCESS_FOLDER})/net/(igmp6|ipv6_route)`, ''],
  [`${PROCESS_FOLDER}/(smaps|smaps_rollup|numa_maps|pagemap)`, ''],
  [`${PROCESS_FOLDER}/cgroup`, '0::/\n'],
  [`${PROCESS_FOLDER}/mountinfo`, '1 0 0:1 / / rw - ext4 /dev/root rw\n'],
  [`(/proc|${PROCESS_FOLDER})/mounts|/etc/mtab`, '/dev/root / ext4 rw 0 0\n'],
  [`${PROCESS_FOLDER}(/.*)?`, USE_REAL_FILE],
  ['/proc/stat', machineStat],
  [
    '/proc/uptime',
    (request) => `${uptimeOf(request).toFixed(2)} ${firstUptimeOf(request.thread.process.group)}.00\n`,
  ],
  ['/proc/loadavg', '0.00 0.00 0.00 1/100 100\n'],
  ['/proc/cpuinfo', ({ world }) => world.processors.describe()],
  ['/proc/meminfo', memoryInfo()],
  ['/proc/(vmstat|sys/fs/(file-nr|inode-nr|dentry-state))', readWithZeroedCounts],
  ['/proc/(diskstats|swaps|interrupts|softirqs)', ''],
  ['/proc/sys/kernel/random/uuid', ({ thread }) => formatUuid(thread.process.randomBytes(16))],
  [
    '/proc/sys/kernel/random/boot_id',
    ({
      thread: {
        process: { group },
      },
    }) => formatUuid(createHash('md5').update(`${group.name} ${group.restarts}`).digest()),
  ],
  ['/proc/sys/kernel/hostname|/etc/hostname', ({ thread }) => `${thread.process.group.hostName}\n`],
  ['/proc/sys/kernel/random/entropy_avail', '256\n'],
  ['/proc(/(sys|net)(/.*)?|/(version|filesystems|cmdline|devices|misc))?', USE_REAL_FILE],
  // A program from an image has its own /sys, so it gets a copy of the file.
  [`${CPU_FOLDER}(/.*)?`, ({ path }) => (statSync(path).isFile() ? readRealFile(path) : USE_REAL_FILE)],
  ['/sys/kernel/mm/transparent_hugepage/(enabled|defrag|hpage_pmd_size)', USE_REAL_FILE],
  ['/(proc|sys)/.*', NO_SUCH_FILE],
];
const FILE_RULES = CONTENTS_BY_PATH_PATTERN.map(
  ([pattern, contents]) => [new RegExp(`^(?:${pattern})$`), contents] as const,
);
const HARNESS_RULES = FILE_RULES.slice(0, 1);

/** Returns what `thread` gets when it opens the absolute path `rawPath`. */
export function emulateSystemFile(rawPath: string, thread: Thread, world: World): FileContents {
  if (!/^\/(proc|sys|etc\/(mtab|hostname))/.test(rawPath)) return USE_REAL_FILE;
  const { pid } = thread.process;
  const path = rawPath
    .replace(/^\/proc\/self(?=\/|$)/, `/proc/${pid}`)
    .replace(/^\/proc\/thread-self(?=\/|$)/, `/proc/${pid}/task/${thread.tid}`);
  const rules = thread.isDriver ? HARNESS_RULES : FILE_RULES;
  const contents = rules.find(([pattern]) => pattern.test(path))?.[1] ?? USE_REAL_FILE;
  try {
    return typeof contents === 'function' ? contents({ path, thread, world }) : contents;
  } catch {
    return NO_SUCH_FILE;
  }
}

function readRealFile(path: string): string {
  return readFileSync(path, 'latin1');
}

/** Every traced thread is in state `t`, so the state letter comes from the tracer. */
function stateLetterOf({ path, world }: SystemFileRequest, realState: string): string {
  const [, pid, tid = pid] = /^\/proc\/(\d+)(?:\/task\/(\d+))?/.exec(path)!;
  const thread = world.threads.find(Number(tid));
  if (thread === undefined || realState === 'Z') return realState === 'Z' ? 'Z' : 'S';
  if (thread.process.isStopped) return 'T';
  // A thread that is held or waits for its turn stands for one that was preempted, and that is not asleep.
  return thread.wait === undefined || thread.wait.ignoresSignals === true ? 'R' : 'S';
}

/** The path and the inode of a file in a view's store differ in every run, and sanitizers print the path. */
function processMaps({ path, world: { view } }: SystemFileRequest): FileContents {
  const maps = readRealFile(path);
  // Also where nothing was replaced, because the number of reads must not depend on that.
  if (view === undefined) return withReplacedFiles(maps);
  if (!maps.includes(view.store)) return USE_REAL_FILE;
  return maps.replace(/\w+:\w+ \d+ +(\/.*)$/gm, (text, real: string) => {
    const shown = view.shownPathOf(real);
    return shown === undefined ? text : `00:01 1 ${shown}`;
  });
}

/** Replaces the counts of faults, the times, the memory sizes and the processor. */
function processStat(request: SystemFileRequest): string {
  const stat = readRealFile(request.path);
  const end = stat.lastIndexOf(')') + 2;
  const fields = stat.slice(end).split(' ');
  fields[0] = stateLetterOf(request, fields[0]!);
  // The parent, the process group, the session, and the foreground group of the terminal.
  for (const index of [1, 2, 3, 5]) fields[index] = showIds(request, fields[index]!);
  fields.fill('0', 7, 15);
  fields.splice(15, 2, '20', '0');
  fields.splice(
    19,
    3,
    `${firstUptimeOf(request.thread.process.group)}00`,
    String(RESIDENT_BYTES * 4),
    String(RESIDENT_PAGES),
  );
  fields.fill('0', 36, 42);
  fields[36] = String(request.world.processors.getCurrentCpu(threadOfProcPath(request)));
  return stat.slice(0, end).replace(/^\d+/, (id) => showIds(request, id)) + fields.join(' ');
}

function showIds({ world }: SystemFileRequest, text: string): string {
  return text.replace(/(?<!-)\b\d+/g, (id) => String(world.threads.ids.shown(Number(id))));
}

/** Returns the thread that a file in `/proc` describes, or the reader if that thread has ended. */
function threadOfProcPath({ path, thread, world }: SystemFileRequest): Thread {
  const [, pid, tid = pid] = /^\/proc\/(\d+)(?:\/task\/(\d+))?/.exec(path)!;
  return world.threads.find(Number(tid)) ?? thread;
}

function processStatus(request: SystemFileRequest): string {
  const allowed = request.world.processors.getAllowedCpus(threadOfProcPath(request));
  return readRealFile(request.path)
    .replace(/^State:\t(.).*$/m, (_, shown: string) => `State:\t${stateLetterOf(request, shown)} (traced)`)
    .replace(/^((?:Vm|Rss)\w+:).*$/gm, `$1\t${RESIDENT_BYTES / 1024} kB`)
    .replace(/^(TracerPid:|\w*ctxt_switches:).*$/gm, '$1\t0')
    .replace(/^Cpus_allowed:.*$/m, `Cpus_allowed:\t${cpuMask(allowed)}`)
    .replace(/^Cpus_allowed_list:.*$/m, `Cpus_allowed_list:\t${cpuList(allowed)}`)
    .replace(/^(NS\w+|Tgid|Pid|PPid):.*$/gm, (line) => showIds(request, line))
    .replace(/^SigQ:.*$/m, 'SigQ:\t0/1024');
}

function machineStat(request: SystemFileRequest): string {
  const { cpuIds, count } = request.world.processors;
  const idle = Math.floor(uptimeOf(request) * 100);
  const bootTime =
    request.world.clock.startTime + Math.floor(bootTimeOf(request.thread.process.group) / SECOND);
  const times = (ticks: number): string => `0 0 0 ${ticks} 0 0 0 0 0 0\n`;
  const rest = `intr 0\nctxt 0\nbtime ${bootTime}\nprocesses 100\nprocs_running 1\nprocs_blocked 0\n`;
  return `cpu  ${times(idle * count)}${cpuIds.map((cpu) => `cpu${cpu} ${times(idle)}`).join('')}${rest}`;
}

function memoryInfo(): string {
  const free = MEMORY_BYTES * 0.75;
  const unused = {
    Buffers: 0,
    Cached: 0,
    Active: 0,
    Inactive: 0,
    SwapTotal: 0,
    SwapFree: 0,
    Shmem: 0,
    Slab: 0,
  };
  return formatKilobyteFields({
    MemTotal: MEMORY_BYTES,
    MemFree: free,
    MemAvailable: free,
    ...unused,
    Hugepagesize: 2 * 1024 ** 2,
  });
}

function formatUuid(bytes: Buffer): string {
  return `${bytes.toString('hex').replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-')}\n`;
}

function ipv6Addresses({ thread, world }: SystemFileRequest): string {
  const { layout } = world.network.router;
  const address = layout.addressOf(layout.machineOf(thread.process.group));
  const device = address === undefined ? '' : `${linkLocalOf(address)} 02 40 20 80     eth0\n`;
  return `${LOOPBACK_IPV6} 01 80 10 80       lo\n${device}`;
}
