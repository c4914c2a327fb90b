/**
 * A *detour* replaces the instructions before a `syscall` by a jump to a copy of them, which continues in the machine code
 * of in-process calls. The copies lie in the unused end of the last page of code, so no mapping is added or moved.
 */
import { arch } from '../../arch/index.ts';
import { processor } from '../../arch/processor.ts';
import { readCallSites } from '../../binaries/call-sites.ts';
import { CALL_CODE_ADDRESS } from '../../kernel/clock-page.ts';
import { realName } from '../../kernel/file-names.ts';
import { executableOf, isCode, mappingsOf } from '../../kernel/maps.ts';
import { signalInfo } from '../../kernel/registers.ts';
import { isStop } from '../../kernel/stops.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { Breakpoints } from '../../probes/breakpoints/breakpoints.ts';
import type { Thread } from '../../world/thread.ts';

const CALL_CODE_END = CALL_CODE_ADDRESS + (arch.inProcess?.code.length ?? 0);

/** Adds a detour to the call at which the thread stands, unless that could change the run. */
export function addDetour({ tid, process, memory, callSite }: Thread, breakpoints: Breakpoints): void {
  if (arch.inProcess === undefined) return;
  const { jump, passSite, enter } = arch.inProcess;
  // A thread that was stopped in a loop may stand among the instructions.
  if ([...process.threads].some(({ spinStopCount }) => spinStopCount > 0)) return;
  const mapping = mappingsOf(tid).find(({ start, end }) => start <= callSite && callSite < end);
  if (mapping === undefined || !isCode(mapping)) return;
  const file = mapping.path === executableOf(tid) ? 'exe' : `root${realName(mapping.path)}`;
  const site = readCallSites(`/proc/${tid}/${file}`).find(
    ({ offset }) => offset === callSite - mapping.start + mapping.offset,
  );
  if (site === undefined) return;
  const moved = Buffer.from(site.instructions, 'hex');
  const address = callSite - moved.length;
  const space = callSite + site.spaceOffset - site.offset;
  if (space + site.spaceBytes > mapping.end || !memory.read(address, moved.length).equals(moved)) return;
  if (moved.some((_, at) => breakpoints.originalBytes(process, address + at) !== undefined)) return;

  // Ends each copy, and thereby marks the space as used. A driver keeps its detours from one run to the next.
  const entryJump = enter(CALL_CODE_ADDRESS);
  const lastJump = memory.read(space, site.spaceBytes).lastIndexOf(entryJump);
  const start = space + (lastJump < 0 ? 0 : lastJump + entryJump.length);
  const copy = Buffer.concat([moved, passSite(start + moved.length, callSite), entryJump]);
  if (start + copy.length > space + site.spaceBytes) return;
  memory.write(start, copy);
  memory.code.addDetour(memory, {
    address,
    original: moved,
    jump: jump(address, start),
    copy: { start, end: start + copy.length },
  });
}

export function isInDetour({ memory }: Thread, address: number): boolean {
  return (address >= CALL_CODE_ADDRESS && address < CALL_CODE_END) || memory.code.isCopy(address);
}

/**
 * Call when a thread has stopped for a signal. The call that a detour has made can raise one, such as SIGPIPE, and its
 * handler must find the thread in the program's own code.
 */
export function leaveDetour(thread: Thread): void {
  const isInside = (): boolean => isInDetour(thread, processor.readRegister(thread.tid, REGISTER.pc));
  const info = isInside() ? signalInfo(thread.tid) : undefined;
  if (info === undefined) return;
  while (isStop(thread.singleStep()) && isInside());
  thread.editSignalInfo((current) => info.copy(current));
}
