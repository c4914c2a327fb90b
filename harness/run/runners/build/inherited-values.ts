/** Finds inherited values in the files of a build, which a compiler or the tool may have put there. */
import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { userCacheFolder } from '../../../../platform/os/cache-folder.ts';
import { RESTORED_VARIABLES } from '../../../../tracer/index.ts';

/** Any program contains most shorter texts by chance. */
const MIN_VALUE_LENGTH = 6;
/** Describe the terminal or the repository, whose name is in the sources. */
const PUBLIC_VARIABLES =
  /^(?:GITHUB_(?:REPOSITORY(?:_OWNER)?|SERVER_URL|(?:TRIGGERING_)?ACTOR|EVENT_NAME|JOB)|CI_(?:PROJECT_(?:NAME|NAMESPACE|PATH|TITLE)|SERVER_HOST|PIPELINE_SOURCE)|npm_(?:command|lifecycle_event|package_name)|NODE_ENV)$/;

/** The folder for builds that must not be among the results, if their tool has no folder in the project. */
export const cacheFolder = (): string => join(userCacheFolder(), 'faultline', 'builds');

/** The paths of this machine's files do not count, because every recording names them. */
export function holdsInheritedValue(contents: Buffer): boolean {
  return Object.entries(process.env).some(
    ([name, value = '']) =>
      value.length >= MIN_VALUE_LENGTH &&
      !RESTORED_VARIABLES.test(name) &&
      !PUBLIC_VARIABLES.test(name) &&
      !(isAbsolute(value) && existsSync(value)) &&
      contents.includes(value),
  );
}
