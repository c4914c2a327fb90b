/** Makes a new Node.js or Python process load the script that notes origins, by a variable of its environment. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { TRACER_FOLDER } from '../../client/protocol.ts';
import { executableOf } from '../../kernel/maps.ts';
import { encodeLongs, readLong } from '../../kernel/memory.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { Thread } from '../../world/thread.ts';
import { nodeScript } from './node-script.ts';
import { PYTHON_SCRIPT } from './python-script.ts';

const FOLDER = 'origins';
const WORD = 8;
const STACK_ALIGNMENT = 16;
/** More than Linux allows for arguments and variables by default. */
const MAX_STACK_BYTES = 4 * 1024 * 1024;

const PRELOADS = [
  {
    program: /^node(?:js)?[-\d]*$/,
    file: 'preload.cjs',
    script: nodeScript,
    variable: 'NODE_OPTIONS',
    value: `--require=${join(TRACER_FOLDER, FOLDER, 'preload.cjs')}`,
    separator: ' ',
  },
  {
    program: /^python3[.\dt]*$/,
    file: 'sitecustomize.py',
    script: () => PYTHON_SCRIPT,
    variable: 'PYTHONPATH',
    value: join(TRACER_FOLDER, FOLDER),
    separator: ':',
  },
] as const;

const preloadOf = (executable: string) => PRELOADS.find(({ program }) => program.test(basename(executable)));

export const hasPreload = (executable: string): boolean => preloadOf(executable) !== undefined;

/** Call before the first instruction of a program. Programs see `privateFolder` as `TRACER_FOLDER`. */
export function addPreload(thread: Thread, privateFolder: string, logsFiles: boolean): void {
  const preload = preloadOf(executableOf(thread.tid));
  if (preload === undefined) return;
  const { file, script, variable, value, separator } = preload;
  mkdirSync(join(privateFolder, FOLDER), { recursive: true });
  writeFileSync(join(privateFolder, FOLDER, file), script(logsFiles));
  changeVariable(thread, variable, (old) =>
    old.includes(value) ? old : [value, old].filter(Boolean).join(separator),
  );
}

/**
 * A new stack holds the number of arguments, the pointers to them and to the variables, and the auxiliary vector. A changed
 * copy of these tables goes below them.
 */
function changeVariable(thread: Thread, name: string, change: (value: string) => string): void {
  const { memory } = thread;
  const top = thread.register(REGISTER.sp);
  const stack = memory.read(top, MAX_STACK_BYTES);
  const textOf = (pointer: number): string =>
    stack.toString('latin1', pointer - top, stack.indexOf(0, pointer - top));
  const variablesStart = (readLong(stack) + 2) * WORD;
  const variables: number[] = [];
  let variablesEnd = variablesStart;
  for (; readLong(stack, variablesEnd) !== 0; variablesEnd += WORD)
    variables.push(readLong(stack, variablesEnd));
  let lastEntry = variablesEnd + WORD;
  while (readLong(stack, lastEntry) !== 0) lastEntry += 2 * WORD;

  const old = variables.find((pointer) => textOf(pointer).startsWith(`${name}=`));
  const text = Buffer.from(
    `${name}=${change(old === undefined ? '' : textOf(old).slice(name.length + 1))}\0`,
    'latin1',
  );
  const textAddress = top - text.length;
  const tables = Buffer.concat([
    stack.subarray(0, variablesStart),
    encodeLongs(...variables.filter((pointer) => pointer !== old), textAddress),
    stack.subarray(variablesEnd, lastEntry + 2 * WORD),
  ]);
  const sp = Math.floor((textAddress - tables.length) / STACK_ALIGNMENT) * STACK_ALIGNMENT;
  memory.write(textAddress, text);
  memory.write(sp, tables);
  thread.setRegister(REGISTER.sp, sp);
  thread.storeRegisters();
}
