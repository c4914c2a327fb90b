/** Expands the placeholders in the commands, variables and files that a plan gives for a node. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { NodeId } from '../../../systems/contract.ts';
import type { Command, ProgramNode } from '../../../systems/program.ts';
import { withAbsoluteFiles } from '../../../platform/os/executables.ts';
import type { ProgramFields } from './fields/fields.ts';
import { expandTemplate, type TemplateVars } from './template-vars.ts';

export interface TemplateFields extends Pick<ProgramFields, 'lists' | 'env' | 'cwd'> {
  /** The absolute path of the folder that relative paths refer to. */
  readonly folder: string;
  /** The values that earlier steps took from responses. */
  readonly values?: TemplateVars;
}

type NodeList = NonNullable<ProgramFields['lists']>[string];
type TextsByName = { readonly [name: string]: string };

export function expandCommand(
  node: ProgramNode,
  words: readonly string[],
  templates: TemplateFields,
): Command {
  const cwd = workingDirectoryOf(templates);
  return {
    argv: expandWords(node, locateFiles(words, templates), templates),
    env: expandTexts(node, templates.env, templates),
    ...(cwd !== undefined && { cwd }),
  };
}

/** Returns the absolute path of `cwd`. */
export function workingDirectoryOf({
  cwd,
  folder,
}: Pick<TemplateFields, 'cwd' | 'folder'>): string | undefined {
  return cwd === undefined
    ? undefined
    : resolve(
        folder,
        cwd.replaceAll('{folder}', () => folder),
      );
}

/** Makes the program and the files next to the plan absolute. An argument that the working directory has stays as it is. */
export function locateFiles(
  words: readonly string[],
  fields: Pick<TemplateFields, 'cwd' | 'folder'>,
): readonly string[] {
  const nextToPlan = withAbsoluteFiles(words, fields.folder);
  const cwd = workingDirectoryOf(fields);
  if (cwd === undefined) return nextToPlan;
  return words.map((word, index) => {
    if (!existsSync(resolve(cwd, word))) return nextToPlan[index]!;
    return index === 0 ? withAbsoluteFiles([word], cwd)[0]! : word;
  });
}

export function expandWords(
  node: ProgramNode,
  words: readonly string[],
  templates: TemplateFields,
): readonly string[] {
  const fillings = templateVarsFor(node, templates);
  const lists = Object.entries(templates.lists ?? {});
  return words.flatMap((word) => {
    const list = lists.find(([name, { split }]) => split === true && word === `{${name}}`)?.[1];
    if (list === undefined) return expandTemplate(word, fillings);
    // The template is split before it is expanded, because a path may contain spaces.
    const parts = list.each.trim().split(/\s+/);
    return varsOfMembers(node, list, templates.folder).flatMap((vars) =>
      parts.map((part) => expandTemplate(part, vars)),
    );
  });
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
  const expanded = Object.entries(lists).map(([name, list]) => [
    name,
    varsOfMembers(node, list, folder)
      .map((vars) => expandTemplate(list.each, vars))
      .join(list.join),
  ]);
  const own = { ...varsOf(node, node.id, folder), ip: node.address };
  return { ...own, ...(Object.fromEntries(expanded) as TemplateVars), ...values };
}

function varsOfMembers(
  node: ProgramNode,
  { of, self = of !== 'others' }: NodeList,
  folder: string,
): readonly TemplateVars[] {
  const members = Object.entries(node.kinds ?? {}).find(([kind]) => kind === of)?.[1] ?? node.nodes;
  return members.filter((id) => self || id !== node.id).map((id) => varsOf(node, id, folder));
}

/** Returns the placeholders of the node `id`, as `node` sees it. */
function varsOf(node: ProgramNode, id: NodeId, folder: string): TemplateVars {
  const kinds = Object.entries(node.kinds ?? {});
  const [kind, peers] = kinds.find(([, nodes]) => nodes.includes(id)) ?? ['', node.nodes];
  return {
    node: id,
    number: String(node.nodes.indexOf(id) + 1),
    life: String(node.lifeOf?.(id) ?? 1),
    kind,
    index: String(peers.indexOf(id) + 1),
    host: node.at(id, 0).replace(/:0$/, ''),
    ip: node.addressOf(id),
    data: node.dataOf?.(id) ?? node.data,
    folder,
  };
}
