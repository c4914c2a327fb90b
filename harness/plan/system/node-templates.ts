/** Expands the placeholders in the commands, variables and files that a plan gives for a node. */
import type { NodeId } from '../../../systems/contract.ts';
import type { Command, ProgramNode } from '../../../systems/program.ts';
import { withAbsoluteFiles } from '../../../platform/os/executables.ts';
import type { ProgramFields } from './fields/fields.ts';
import { expandTemplate, type TemplateVars } from './template-vars.ts';

export interface TemplateFields extends Pick<ProgramFields, 'lists' | 'env'> {
  /** The absolute path of the folder that relative paths refer to. */
  readonly folder: string;
  /** The values that earlier steps took from responses. */
  readonly values?: TemplateVars;
}

type TextsByName = { readonly [name: string]: string };

export function expandCommand(
  node: ProgramNode,
  words: readonly string[],
  templates: TemplateFields,
): Command {
  return {
    argv: expandWords(node, withAbsoluteFiles(words, templates.folder), templates),
    env: expandTexts(node, templates.env, templates),
  };
}

export function expandWords(
  node: ProgramNode,
  words: readonly string[],
  templates: TemplateFields,
): readonly string[] {
  const fillings = templateVarsFor(node, templates);
  return words.map((word) => expandTemplate(word, fillings));
}

export function expandTexts(
  node: ProgramNode,
  texts: TextsByName | undefined,
  templates: TemplateFields,
): TextsByName {
  const fillings = templateVarsFor(node, templates);
  return Object.fromEntries(
    Object.entries(texts ?? {}).map(([name, text]) => [name, expandTemplate(text, fillings)]),
  );
}

export function templateVarsFor(
  node: ProgramNode | undefined,
  { lists = {}, folder, values }: TemplateFields,
): TemplateVars {
  if (node === undefined) return { ...values };
  const kinds = Object.entries(node.kinds ?? {});
  const varsOf = (id: NodeId): TemplateVars => {
    const [kind, peers] = kinds.find(([, nodes]) => nodes.includes(id)) ?? ['', node.nodes];
    return {
      node: id,
      number: String(node.nodes.indexOf(id) + 1),
      kind,
      index: String(peers.indexOf(id) + 1),
      host: node.at(id, 0).replace(/:0$/, ''),
      ip: node.addressOf(id),
    };
  };
  const nodeVars = { ...varsOf(node.id), ip: node.address, data: node.data, folder };
  const expanded = Object.entries(lists).map(([name, { of, self = of !== 'others', each, join }]) => {
    const members = kinds.find(([kind]) => kind === of)?.[1] ?? node.nodes;
    const listed = members.filter((id) => self || id !== node.id);
    return [name, listed.map((id) => expandTemplate(each, { ...nodeVars, ...varsOf(id) })).join(join)];
  });
  return { ...nodeVars, ...(Object.fromEntries(expanded) as TemplateVars), ...values };
}
