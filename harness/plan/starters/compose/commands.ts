/** Determines which programs a service runs, as far as its compose file, its Dockerfile and its mounted scripts show. */
import { posix, resolve } from 'node:path';
import type { Service } from '../../system/compose/project.ts';
import { mountedText, readOrUndefined, SHELL_NAME } from '../../system/compose/settings.ts';
import { readTextFile } from '../../../../platform/node/text-file.ts';

/** Matches what can precede the program in a shell command: keywords, assignments and wrappers. */
const COMMAND_PREFIX =
  /^(?:[\s({!"']+|(?:if|then|else|do|while|until|exec|env|nohup|sudo|time)\s|\w+=(?:"[^"]*"|'[^']*'|\S*)\s|(?:gosu|su-exec|timeout)\s+\S+\s|\S*(?:tini|dumb-init)\s(?:--\s)?|\S*entrypoint(?:\.sh)?\s+(?=[a-z/]))+/;

/** Returns each simple command, starting with the program's base name. Empty if the image's default command runs. */
export function commandsOf(service: Service): readonly string[] {
  const { entrypoint, command } = service.model;
  const built = entrypoint ? [] : [parseDockerfileInstruction(service, 'ENTRYPOINT')];
  const rest = command ?? (entrypoint ? [] : parseDockerfileInstruction(service, 'CMD'));
  // An entrypoint usually ends by running the command.
  const lines = [[...(entrypoint ?? built.flat()), ...rest], ...(entrypoint?.length ? [rest] : [])];
  const commands = lines.flatMap((argv) => {
    const shell = argv.findIndex((word, index) => index < 3 && SHELL_NAME.test(posix.basename(word)));
    if (shell < 0) return argv.join(' ');
    return argv
      .slice(shell + 1)
      .filter((word) => !/^-\w+$/.test(word))
      .flatMap(splitScript);
  });
  const inlined = commands.flatMap((one) => {
    const [program = '', ...args] = one.split(' ');
    const script = mountedText(service, program);
    return script === undefined
      ? one
      : splitScript(script.replaceAll(/"?\$\{?@\}?"?/g, () => args.join(' ')));
  });
  return inlined
    .map((one) =>
      one
        .replace(COMMAND_PREFIX, '')
        .replace(/^\S*\//, '')
        .trim(),
    )
    .filter((one) => one !== '');
}

/** Returns the last part of the name of the service's image, and of the image that its Dockerfile starts from. */
export function imageNamesOf(service: Service): readonly string[] {
  const base = [...dockerfileOf(service).matchAll(/^\s*FROM\s+(?:--\S+\s+)*(\S+)/gim)].at(-1)?.[1];
  return [service.model.image, base].flatMap((image) =>
    image === undefined ? [] : posix.basename(image.replace(/@.*/, '')).replace(/:.*/, '').toLowerCase(),
  );
}

export function dockerfileOf({ model: { build } }: Service): string {
  if (build === undefined) return '';
  const { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline } = build;
  return (inline ?? readOrUndefined(() => readTextFile(resolve(context, dockerfile))) ?? '').replaceAll(
    '\\\n',
    ' ',
  );
}

function parseDockerfileInstruction(service: Service, name: string): readonly string[] {
  const text = [...dockerfileOf(service).matchAll(new RegExp(`^\\s*${name}\\s+(.*)`, 'gim'))].at(-1)?.[1];
  if (text === undefined) return [];
  const argv = readOrUndefined((): unknown => JSON.parse(text));
  return Array.isArray(argv) ? argv.map(String) : ['sh', '-c', text];
}

function splitScript(script: string): readonly string[] {
  const code = script.replaceAll('\\\n', ' ').replaceAll(/^\s*#.*$/gm, '');
  return code.split(/[;&|\n]+|\$\(/).map((part) => part.trim());
}
