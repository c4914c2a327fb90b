/**
 * Keeps `using` declarations as they are, for V8 to run. Babel and SWC would move the statements of a module into a `try`, and
 * lose its exports on the way.
 */
import type * as Swc from '@swc/wasm';
import type { Declarations } from './declarations.ts';

const MARKS = { using: '__using', 'await using': '__awaitUsing' } as const;
type Kind = keyof typeof MARKS;

interface Declaration {
  readonly type: string;
  kind?: string;
  declarations?: { readonly id: { readonly name?: string } }[];
  extra?: { readonly usingKind?: string };
}

interface Babel {
  readonly types: { traverseFast(root: object, visit: (node: Declaration) => void): void };
}

/** For SWC, turns `using file = …` at the top level into `const __using7 = 0, file = …`. Lines keep their numbers. */
export function disguiseUsing(file: string, source: string, declarations: Declarations): string {
  const root = /\busing\b/.test(source) ? declarations.parse(file, source) : undefined;
  let bytes = Buffer.from(source);
  for (const item of root?.body.toReversed() ?? []) {
    const { type, isAwait, span, decls } = item as unknown as Swc.HasSpan & {
      readonly type: string;
      readonly isAwait: boolean;
      readonly decls: readonly Swc.HasSpan[];
    };
    if (type !== 'UsingDeclaration') continue;

    const [from, to] = [span, decls[0]!.span].map(({ start }) => start - root!.span.start - 1) as [
      number,
      number,
    ];
    const breaks = bytes.toString('utf8', from, to).replaceAll(/[^\n]/g, '');
    const start = Buffer.from(`const ${MARKS[isAwait ? 'await using' : 'using']}${from} = 0, ${breaks}`);
    bytes = Buffer.concat([bytes.subarray(0, from), start, bytes.subarray(to)]);
  }
  return bytes.toString();
}

/** A plugin of Babel. Its other plugins see `const`. */
export function keepUsing({ types }: Babel): object {
  const hide = (node: Declaration): void => {
    if (node.type !== 'VariableDeclaration') return;
    const first = node.declarations![0]!.id.name ?? '';
    const marked = (Object.keys(MARKS) as Kind[]).find((kind) => first.replace(/\d+$/, '') === MARKS[kind]);
    if (marked !== undefined) node.declarations!.shift();
    const usingKind = marked ?? node.kind!;
    if (Object.hasOwn(MARKS, usingKind))
      Object.assign(node, { kind: 'const', extra: { ...node.extra, usingKind } });
  };
  const restore = (node: Declaration): void => {
    if (node.extra?.usingKind !== undefined) node.kind = node.extra.usingKind;
  };
  return {
    visitor: {},
    pre: ({ ast }: { readonly ast: object }) => types.traverseFast(ast, hide),
    post: ({ ast }: { readonly ast: object }) => types.traverseFast(ast, restore),
  };
}
