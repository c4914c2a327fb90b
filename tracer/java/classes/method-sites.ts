/** Finds the sites of a class. Their positions depend only on the class, so that it can be rewritten alone. */
import { SITE_FLAGS } from '../../binaries/sites.ts';
import { decodeMethod, OP, type Bytecode } from './bytecode.ts';
import { ACCESS, Reader, type ClassFile, type Code, type Member } from './class-file.ts';

export const PROBE_BYTES = 6;
/** HotSpot compiles no method beyond the first size, a short jump spans the second, and the third is the format's limit. */
const SIZE_LIMITS = [8000, 32_767, 65_535];
const { entry, sync, memory, block, firstBlock } = SITE_FLAGS;
/** The kinds of sites that a method keeps, from the first choice to the last. */
const SITE_CHOICES = [entry | sync | memory | block, block, entry];

const SYNCHRONIZING_CLASS =
  /^java\/(?:util\/concurrent\/|lang\/(?:Thread|StringBuffer|invoke\/VarHandle)$|util\/(?:Vector|Hashtable|Stack)$)|\/misc\/Unsafe$/;
const MONITOR_METHOD = /^(?:wait|notify|notifyAll)$/;
/** Classes whose objects are immutable, or hardly ever shared. */
const UNSHARED_CLASS =
  /^java\/(?:lang\/(?!Runnable|Iterable|ref\/)|math\/|time\/|util\/(?:Objects|Optional|stream\/))|^kotlin\/jvm\/internal\//;

/** What the instruction at a site does. */
export interface SiteUse {
  readonly kind: 'read' | 'write' | 'call';
  /** Such as `Account.balance`. */
  readonly name: string;
  /** Set for a field or a method. See `memberKey`. */
  readonly member?: string;
}

interface MethodSite {
  /** The position of the instruction that follows the probe. */
  readonly start: number;
  readonly flags: number;
  /** 0 without a line table. */
  readonly line: number;
  readonly use: SiteUse | undefined;
  /** The lines of the block that starts here, if one does. */
  readonly blockLines: number[] | undefined;
}

export interface ProbedMethod {
  readonly method: Member;
  readonly code: Code;
  readonly instructions: readonly Bytecode[];
  readonly sites: readonly MethodSite[];
}

interface Access {
  readonly flags: number;
  readonly use?: SiteUse;
  /** Whether another thread may be able to continue after the instruction. */
  readonly releases?: boolean;
}

/** Leaves out the class, because an instruction may name a subclass or an interface. */
export const memberKey = ({ name, type }: Pick<Member, 'name' | 'type'>): string => `${name} ${type}`;

export function findMethodSites(file: ClassFile): ProbedMethod[] {
  return file.methods.flatMap((method) => {
    // A bridge only calls the method of the same name, which would then seem to be entered twice.
    const code = (method.access & ACCESS.bridge) === 0 ? file.codeOf(method) : undefined;
    if (code === undefined) return [];
    const instructions = decodeMethod(code.instructions);
    const all = sitesOf(file, method, code, instructions);
    const { length } = code.instructions;
    const padding = 3 * instructions.filter(({ jumps }) => jumps.length > 1).length;
    const room = (SIZE_LIMITS.find((limit) => length <= limit) ?? 0) - length - padding;
    for (const kinds of length > SIZE_LIMITS[1]! ? [entry] : SITE_CHOICES) {
      const sites = all.filter(({ flags }) => (flags & kinds) !== 0);
      if (sites.length * PROBE_BYTES <= room) return [{ method, code, instructions, sites }];
    }
    return [];
  });
}

function sitesOf(
  file: ClassFile,
  method: Member,
  code: Code,
  instructions: readonly Bytecode[],
): MethodSite[] {
  const lines = lineStarts(code);
  const blockStarts = new Set(code.handlers.map(({ target }) => target));
  for (const { jumps, end } of instructions) for (const { target } of jumps) blockStarts.add(target).add(end);
  // The handler that releases a monitor covers itself. HotSpot does not compile a method with a call in such a range.
  const cleanups = code.handlers.filter(({ start, end, target }) => start <= target && target < end);
  const beginsTask = /^(?:run|call|invoke)$|lambda\$/.test(method.name);
  // Kotlin checks the arguments before the first line begins.
  let line = lines.get(0) ?? lines.values().next().value ?? 0;
  let blockLines = [line];
  const sites: MethodSite[] = [
    {
      start: 0,
      flags: entry | block | firstBlock | (beginsTask ? sync : 0),
      line,
      use: undefined,
      blockLines,
    },
  ];
  let previous: Access | undefined;
  for (const instruction of instructions) {
    const { start } = instruction;
    line = lines.get(start) ?? line;
    if (cleanups.some(({ target, end }) => target <= start && start < end)) continue;
    // Only one thread can initialize a class.
    const access = method.name === '<clinit>' ? undefined : accessOf(file, code, instruction);
    const isBlock = blockStarts.has(start);
    if (isBlock) blockLines = [];
    if (!blockLines.includes(line)) blockLines.push(line);
    const flags = (isBlock ? block : 0) | (access?.flags ?? 0) | (previous?.releases === true ? sync : 0);
    if (flags !== 0)
      sites.push({ start, flags, line, use: access?.use, blockLines: isBlock ? blockLines : undefined });
    previous = access;
  }
  return sites;
}

function accessOf(file: ClassFile, code: Code, { opcode, start }: Bytecode): Access | undefined {
  if (opcode >= OP.firstArrayLoad && opcode <= OP.lastArrayLoad)
    return { flags: memory, use: { kind: 'read', name: 'an array element' } };
  if (opcode >= OP.firstArrayStore && opcode <= OP.lastArrayStore)
    return { flags: memory, use: { kind: 'write', name: 'an array element' } };
  if (opcode === OP.monitorEnter) return { flags: sync, use: { kind: 'call', name: 'monitorenter' } };
  if (opcode === OP.monitorExit) return { flags: 0, releases: true };
  if (opcode < OP.getStatic || opcode > OP.invokeInterface) return undefined;
  const reference = file.reference(code.instructions.readUInt16BE(start + 1));
  const { owner, name } = reference;
  const kind = opcode > OP.putField ? 'call' : (opcode - OP.getStatic) % 2 === 0 ? 'read' : 'write';
  const use = {
    kind,
    name: `${owner.slice(owner.lastIndexOf('/') + 1)}.${name}`,
    member: memberKey(reference),
  } as const;
  if (kind !== 'call') {
    const field = owner === file.name ? file.fields.find((candidate) => candidate.name === name) : undefined;
    if (((field?.access ?? 0) & ACCESS.final) !== 0 || owner.startsWith('java/')) return undefined;
  } else if (name === '<init>') return undefined;
  else if (SYNCHRONIZING_CLASS.test(owner) || MONITOR_METHOD.test(name))
    return { flags: sync, use, releases: true };
  else if (UNSHARED_CLASS.test(owner) && name !== 'arraycopy') return undefined;
  return { flags: memory, use };
}

function lineStarts({ attributes }: Code): ReadonlyMap<number, number> {
  const lines = new Map<number, number>();
  for (const { body } of attributes.filter(({ name }) => name === 'LineNumberTable')) {
    const reader = new Reader(body);
    reader.list(() => lines.set(reader.u2(), reader.u2()));
  }
  return lines;
}
