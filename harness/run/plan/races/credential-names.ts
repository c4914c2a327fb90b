/** Decides which taken values are credentials, by how the plan takes and uses them. */
import type { Plan } from '../../../plan/plan.ts';
import { requestsOf } from '../../../plan/requests/fields.ts';
import { placeholdersIn } from '../../../plan/requests/scenarios.ts';
import { isSecretName } from '../../../secrets/replies.ts';

export function credentialNamesOf({ system, workload }: Plan): ReadonlySet<string> {
  const { prepare = [], client } = system.described ?? system.extension ?? {};
  const requests = (workload.requests ?? []).flatMap(requestsOf);

  const taken = [...[prepare].flat(), ...requests]
    .flatMap(({ take = {} }) => Object.entries(take))
    .filter(([name, selector]) => isSecretName(name) || isSecretName(selector.split('.').at(-1)!))
    .map(([name]) => name);
  return new Set([...taken, ...namesInSecretFields([client?.headers, requests])]);
}

function namesInSecretFields(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    isSecretName(name) ? placeholdersIn(inner) : namesInSecretFields(inner),
  );
}
