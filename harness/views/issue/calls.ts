/** The commands for what a built-in client other than SQL sends: curl and redis-cli. */
import type { Call, HttpCall, RedisCall } from '../../../systems/programs/kit/transcript.ts';
import { quote, type ShellTemplates } from '../../run/plan/races/shell-templates.ts';

export const CURL = 'curl "${options[@]}"';

export function callLines(
  calls: readonly Call[],
  host: string,
  templates: ShellTemplates,
): readonly string[] {
  return calls.flatMap((call, at) => {
    if ('commands' in call) return redisLine(call, host, templates);

    const { port, linkFilter } = call;
    const isKept =
      linkFilter !== undefined || (calls[at + 1] as HttpCall | undefined)?.bodyFilter !== undefined;
    const line = curlLine(call, host, templates);
    if (!isKept) return line;
    return [
      `reply=$(${line} -w ''); echo "$reply"`,
      ...(linkFilter === undefined
        ? []
        : [
            `for path in $(jq -r ${quote(linkFilter)} <<<"$reply"); do ${CURL} http://${host}:${port}"$path"; done`,
          ]),
    ];
  });
}

function curlLine(
  { port, method, path, headers = {}, body, bodyFilter }: HttpCall,
  host: string,
  templates: ShellTemplates,
): string {
  const data = body === undefined ? undefined : templates.literal(body);
  // An empty header keeps curl from adding its default type, `application/x-www-form-urlencoded`.
  const all = { ...(data && { 'content-type': '' }), ...headers };
  return [
    CURL,
    ...(method === 'GET' ? [] : ['-X', method]),
    `http://${host}:${port}${templates.literal(path)}`,
    ...Object.entries(all).map(
      ([name, value]) => `-H ${templates.literal(`${name}: ${String(value)}`.trim())}`,
    ),
    ...(data
      ? [
          '--data-raw',
          bodyFilter ? `"$(jq -c --argjson body ${data} ${quote(bodyFilter)} <<<"$reply")"` : data,
        ]
      : []),
  ].join(' ');
}

/** A node that is cut off or paused would keep redis-cli waiting. */
function redisLine(
  { port, commands, followsRedirects }: RedisCall,
  host: string,
  templates: ShellTemplates,
): string {
  const client = `timeout 20 redis-cli ${followsRedirects ? '-c ' : ''}-h ${host} -p ${port}`;
  if (commands.length === 1)
    return [client, ...commands[0]!.map((word) => templates.literal(String(word)))].join(' ');
  return `${client} <<<${templates.literal(commands.map((words) => words.map(String).map(inputWord).join(' ')).join('\n'))}`;
}

/** Quotes a word for the input of redis-cli. */
const inputWord = (word: string): string =>
  /^[^\s"'\\]+$/.test(word) ? word : `"${word.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
