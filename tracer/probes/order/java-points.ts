/** Tells what a Java thread is about to do, and where. */
import type { CodePlace, Effect } from '../../client/order/protocol.ts';
import { JavaLibrary } from '../../java/classes/library.ts';
import { readJavaThreads } from '../../java/hotspot/threads.ts';
import { isProgramFrame } from '../../java/stacks.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';

/** A probe does not see its object, so a field stands for that of all instances, and an array or a receiver is unknown. */
export function javaEffect({ process }: Thread, library: JavaLibrary, site: number): Effect | undefined {
  const use = library.useAt(site);
  if (use === undefined) return undefined;
  const { kind, name } = use;
  const isField = kind !== 'call' && name.includes('.');
  return {
    kind,
    objects: isField ? [{ kind: 'memory', name, key: `${process.id} ${name}` }] : [],
    isReadOnly: kind === 'read',
  };
}

/** Returns undefined for a thread without Java frames, and for one at a site of a native library. */
export function javaPlace(
  { jvms, breakpoints }: World,
  thread: Thread,
  isInCall: boolean,
): CodePlace | undefined {
  const { process } = thread;
  const vm = jvms.hotSpotOf(process);
  const frames = (vm && readJavaThreads(vm, process).get(thread)?.frames()) ?? [];
  if (frames.length === 0) return undefined;
  const stack = frames.map((frame) => ({
    ...frame,
    address: 'unknown source',
    isOwn: isProgramFrame(frame),
  }));
  if (isInCall) return { stack };
  const found = breakpoints.getAddressSpace(process).siteAt(thread.register(REGISTER.pc));
  if (!(found?.file.binary instanceof JavaLibrary)) return undefined;
  const use = found.file.binary.useAt(found.site);
  return { stack, callee: use?.kind === 'call' ? use.name : undefined };
}
