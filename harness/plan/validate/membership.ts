/** Validates `system.changesMembers`, and where `system.membership` can be used. `probes.ts` validates its steps. */
import { ownProperty, unknownNameDiagnostic, type Diagnostic } from '../fields/diagnostic.ts';
import { checkPlaceholders } from '../placeholders.ts';
import { hasImages } from '../system/fields/container-fields.ts';

const PATH = ['system', 'membership'];

export function checkMembership(system: unknown, words: readonly string[]): Diagnostic[] {
  const membership = ownProperty(system, 'membership');
  if (membership === undefined) return [];
  if (hasImages(system) || (ownProperty(system, 'at') ?? ownProperty(system, 'machines')) !== undefined) {
    const message =
      'Faultline wipes only the data folders of programs that it starts on this machine, without images';
    return [{ path: PATH, at: 'name', message, hint: 'change the members with `actions`' }];
  }
  return ['command', 'args'].flatMap((field) =>
    checkPlaceholders([...PATH, field], ownProperty(membership, field), words),
  );
}

export function checkDeclaredChanges(system: unknown, actions: readonly string[]): Diagnostic[] {
  return Object.keys(ownProperty(system, 'changesMembers') ?? {})
    .filter((name) => !actions.includes(name))
    .map((name) => ({
      ...unknownNameDiagnostic(['system', 'changesMembers', name], 'action', name, actions),
      at: 'name',
    }));
}
