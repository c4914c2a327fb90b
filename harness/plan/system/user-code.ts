/** Attributes errors in the user's modules to those modules, so that they are not reported as Faultline's own. */
import { syncBuiltinESMExports } from 'node:module';
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { ownModulesFolder } from '../../../platform/node/built.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { isSystemPath, systemDisplayPath } from '../../hosts/system-path.ts';
import { procedureModulesOf, type PlannedFaults } from '../procedures.ts';
import type { ProgramFields } from './fields/fields.ts';

const HARNESS_CODE_FOLDER = ownModulesFolder();
const STACK_FRAME = /^\s+at (?:async )?(?:.*?\()?((?:file:\/\/)?\/[^\n]+?):(\d+):\d+\)?$/gm;

const exit = process.exit.bind(process);
let installedErrorHandler: ((error: unknown) => void) | undefined;

interface Frame {
  readonly file: string;
  readonly line: string;
}

interface NamedModules extends PlannedFaults {
  readonly system: {
    readonly name: string;
    readonly described?: Pick<ProgramFields, 'client'>;
    readonly extension?: Pick<ProgramFields, 'client'>;
  };
  readonly workload: { readonly name: string };
}

/** Names the user's modules that a plan runs, for error messages; undefined if there are none. */
export function describeUserModules(plan: NamedModules): string | undefined {
  const { system, workload } = plan;
  const client = (system.described ?? system.extension)?.client?.module;
  const modules = [
    ...(client === undefined ? [] : [`the client module ${client}`]),
    ...(isSystemPath(system.name) ? [`the system module ${systemDisplayPath(system.name)}`] : []),
    ...(isSystemPath(workload.name) ? [`the workload module ${systemDisplayPath(workload.name)}`] : []),
    ...procedureModulesOf(plan).map((module) => `the procedure ${systemDisplayPath(module)}`),
  ];
  return modules.length === 0 ? undefined : modules.join(' or ');
}

/** Returns `SUBJECT threw TypeError: … (file:line)` as an error that the command line reports as the user's. */
export function userError(subject: string, thrown: unknown): Error {
  if (isReported(thrown)) return thrown;
  const text = thrown instanceof Error ? `${thrown.name}: ${thrown.message}` : inspect(thrown, { depth: 1 });
  const frames = framesOf(thrown).filter(({ file }) => !file.startsWith(HARNESS_CODE_FOLDER));
  const frame = frames.find(({ file }) => !file.includes(`${sep}node_modules${sep}`)) ?? frames[0];
  return new SetupError(`${subject} threw ${text}${formatLocation(frame)}`);
}

/** Like `userError`, for an error of unknown origin. Returns the error unchanged if Faultline's own code threw it. */
export function attributeErrorToUserCode(subject: string | undefined, thrown: unknown): unknown {
  return subject === undefined || framesOf(thrown)[0]?.file.startsWith(HARNESS_CODE_FOLDER) === true
    ? thrown
    : userError(subject, thrown);
}

/**
 * Reports the errors that nothing catches, such as a throw in a timer or an unhandled rejection, and calls of
 * `process.exit` in the user's code. Only for the sandbox process. Replaces the reporting of an earlier run.
 */
export function catchUncaughtErrors(subject: string | undefined, onError: (error: unknown) => void): void {
  const report = (error: unknown): void => onError(attributeErrorToUserCode(subject, error));
  if (installedErrorHandler !== undefined)
    process.off('uncaughtException', installedErrorHandler).off('unhandledRejection', installedErrorHandler);
  installedErrorHandler = report;
  process.on('uncaughtException', report);
  process.on('unhandledRejection', report);
  if (subject === undefined) return;
  process.exit = (code) => {
    const caller = framesOf(new Error())[1];
    if (caller?.file.startsWith(HARNESS_CODE_FOLDER)) return exit(code);
    // `caller` is undefined if `process.exit` itself is the callback of a timer or an event.
    const error = new SetupError(`${subject} called process.exit(${code ?? ''})${formatLocation(caller)}`);
    onError(error);
    throw error;
  };
  // Also replace the function for modules that use `import { exit } from 'node:process'`.
  syncBuiltinESMExports();
}

function isReported(thrown: unknown): thrown is Error {
  return thrown instanceof Error && ['SetupError', 'ModelError'].includes(thrown.name);
}

/** Parses the stack frames of an error, innermost first, without Node's internal frames. */
function framesOf(thrown: unknown): readonly Frame[] {
  const stack = thrown instanceof Error ? (thrown.stack ?? '') : '';
  return [...stack.matchAll(STACK_FRAME)].map(([, location, line]) => ({
    file: location!.startsWith('file:') ? fileURLToPath(location!) : location!,
    line: line!,
  }));
}

function formatLocation(frame: Frame | undefined): string {
  return frame === undefined ? '' : ` (${shortPath(frame.file)}:${frame.line})`;
}

function shortPath(file: string): string {
  const path = relative(process.cwd(), file);
  return path.startsWith('..') ? file : path;
}
