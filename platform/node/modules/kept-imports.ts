/**
 * With `verbatimModuleSyntax`, and in Node.js, only `import type` is removed. Every other import loads its module, even if the file uses
 * nothing of it, whereas a compiler without that option drops it.
 */
import type * as Swc from '@swc/wasm';
import type { Declarations } from './declarations.ts';

/** Adds `import 'module'` after each import that must stay. Lines keep their numbers. */
export function keepImports(file: string, source: string, declarations: Declarations): string {
  const root = declarations.parse(file, source);
  // Node.js would fail on these, so the file is meant for a tool that drops them.
  const isUnmarkedType = (one: Swc.ImportSpecifier): boolean =>
    one.type === 'ImportSpecifier' &&
    !one.isTypeOnly &&
    declarations.find(one.local.value, file)?.isValue === false;

  let bytes = Buffer.from(source);
  for (const item of root?.body.toReversed() ?? []) {
    if (item.type !== 'ImportDeclaration' || item.typeOnly || item.specifiers.length === 0) continue;
    const module = declarations.moduleOf(item.source.value, file);
    if (module === undefined || /\.(json|d\.[cm]?ts)$/.test(module) || item.specifiers.some(isUnmarkedType))
      continue;

    const end = item.span.end - root!.span.start - 1;
    const added = Buffer.from(`;import ${JSON.stringify(item.source.value)};`);
    bytes = Buffer.concat([bytes.subarray(0, end), added, bytes.subarray(end)]);
  }
  return bytes.toString();
}
