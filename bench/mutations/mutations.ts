/** Lists the one-line changes to a source file's conditions, and draws a sample of them. */
import { createHash } from 'node:crypto';
import ts from 'typescript';

export interface Mutation {
  /** Depends on the text of the line and not on its number, so it survives other changes to the file. */
  readonly id: string;
  readonly file: string;
  readonly line: number;
  readonly start: number;
  readonly end: number;
  readonly replacement: string;
}

const OTHER_OPERATOR: Readonly<Record<string, string>> = {
  '===': '!==',
  '!==': '===',
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '&&': '||',
  '||': '&&',
};

const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 8);

export function mutationsOf(file: string, text: string): readonly Mutation[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const lines = text.split('\n');
  const mutations: Mutation[] = [];
  const replace = (node: ts.Node, replacement: string): void => {
    const start = node.getStart();
    const { line, character } = source.getLineAndCharacterOfPosition(start);
    const id = digest([file, lines[line], character, replacement].join('\n'));
    mutations.push({ id, file, line: line + 1, start, end: node.end, replacement });
  };
  const visit = (node: ts.Node): void => {
    // A condition inside a template only chooses words.
    if (ts.isTemplateExpression(node)) return;
    if (ts.isIfStatement(node)) replace(node.expression, 'false');
    if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken)
      replace(node, `!${node.getText()}`);
    if (ts.isBinaryExpression(node)) {
      const other = OTHER_OPERATOR[node.operatorToken.getText()];
      if (other !== undefined) replace(node.operatorToken, other);
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  return mutations;
}

/** A seed draws nearly the same sample from two commits, because each mutation's rank depends only on its id. */
export function drawSample(mutations: readonly Mutation[], seed: string, count: number): readonly Mutation[] {
  return mutations
    .map((mutation) => ({ mutation, rank: digest(`${seed} ${mutation.id}`) }))
    .sort((a, b) => a.rank.localeCompare(b.rank))
    .slice(0, count)
    .map(({ mutation }) => mutation);
}

/** Leaves out a mutation that overlaps an earlier one in the text. */
export function applyMutations(text: string, mutations: readonly Mutation[]): string {
  let result = '';
  let copied = 0;
  for (const { start, end, replacement } of mutations.toSorted((a, b) => a.start - b.start)) {
    if (start < copied) continue;
    result += text.slice(copied, start) + replacement;
    copied = end;
  }
  return result + text.slice(copied);
}
