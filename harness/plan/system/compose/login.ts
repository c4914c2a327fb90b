/** Resolves the references in the `login` of a compose plan, so that the plan itself holds no secret. */
import { VARIABLE_REFERENCE } from '../../../hosts/settings/attach.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { resolveComposeVariables } from './config.ts';
import { cachedProject, serviceToNodeKind, type ProjectChoice } from './project.ts';
import { findSetting } from './settings.ts';

/** A reference to a setting of a service, such as `${db:POSTGRES_PASSWORD}` or `${cache:requirepass}`. */
export const SETTING_REFERENCE_PATTERN = /^\$\{([\w.-]+):([A-Za-z][\w.-]*)\}$/;

type Login = { readonly [field: string]: string | undefined };

/** Returns `login` with the values of services' settings and of variables from `.env`. Throws `SetupError`. */
export function resolvedLogin(login: Login, choice: ProjectChoice): Login {
  const valueOf = (field: string, text: string): string => {
    const variable = VARIABLE_REFERENCE.exec(text)?.[1];
    if (variable !== undefined)
      return process.env[variable]
        ? text
        : resolveComposeVariables([choice.compose].flat(), [variable])[variable] || text;
    const [, name, setting = ''] = SETTING_REFERENCE_PATTERN.exec(text) ?? [];
    if (name === undefined) return text;
    const service = cachedProject(choice).services.find(({ kind }) => kind === serviceToNodeKind(name));
    if (service === undefined) throw new SetupError(`system.login.${field}: no service is named ${name}`);
    const value = findSetting(service, setting);
    if (value) return value;
    throw new SetupError(
      `system.login.${field}: service ${name} has no value for ${setting} in its variables, its command or its mounted files`,
    );
  };
  return Object.fromEntries(Object.entries(login).map(([field, text = '']) => [field, valueOf(field, text)]));
}
