/** Decides whether the sandbox process of a run may serve other runs too. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { sourceFiles } from '../../../../platform/node/modules/source-files.ts';
import { isProgram } from '../../../../systems/program.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import type { Plan } from '../../../plan/index.ts';
import { isScript, procedureModulesOf } from '../../../plan/procedures.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';

const IMPORTED = /(?<=\b(?:from|import)\s*['"])[^'"\n]+/g;
/** The user's own ES modules, and the modules of Node.js that remember nothing of a closed connection. */
const STATELESS_IMPORT =
  /^\.\.?\/.*\.m?[jt]s$|^(?:node:)?(?:assert|buffer|child_process|events|fs|net|os|path|querystring|readline|stream|string_decoder|timers|url|util)(?:\/\w+)?$/;
/** Ways to reach state outside the module's own variables. */
const SHARED_STATE =
  /\b(?:globalThis|global|process|prototype|crypto|Math\.random|fetch|WebSocket|eval|Function|require|module\.exports)\b|\bimport\s*\(/;

/**
 * Returns false if code in the sandbox process could carry something from one run to the next: a library with counters or random
 * ids, the random generator behind TLS and passwords, or a user's module that may reach beyond its own variables. Those are
 * new in each run.
 */
export async function isSandboxReusable(plan: Plan): Promise<boolean> {
  const { described, extension, launches } = plan.system;
  const fields = described ?? extension;
  const isSecure = fields?.tls !== undefined || fields?.login !== undefined;
  if (isSystemPath(plan.system.name) || isSecure || launches !== undefined) return false;

  const modules = [
    ...(fields?.client?.module === undefined ? [] : [resolve(fields.folder, fields.client.module)]),
    ...(isSystemPath(plan.workload.name) ? [plan.workload.name] : []),
    ...procedureModulesOf(plan).filter((module) => !isScript(module)),
  ];
  if (
    !modules.every((module) => sourceFiles([module]).length > 0) ||
    !sourceFiles(modules).every(isSelfContained)
  )
    return false;

  if (described !== undefined) return described.protocol === undefined && described.client?.sql === undefined;
  const system = await loadPlanSystem(plan.system);
  return isProgram(system) && system.isReusable === true;
}

function isSelfContained(file: string): boolean {
  const source = readFileSync(file, 'utf8');
  const imports = source.replaceAll(/^import type .*$/gm, '').match(IMPORTED) ?? [];
  return (
    /^\s*export\b/m.test(source) &&
    imports.every((name) => STATELESS_IMPORT.test(name)) &&
    !SHARED_STATE.test(source)
  );
}
