/** `faultline serve`: lists all runs and campaigns in a browser. */
import { Command, InvalidArgumentError, Option } from 'commander';

export function serveCommand(): Command {
  return new Command('serve')
    .description('browse all runs and campaigns, with their pages and files, on a local web server')
    .option('--out <dir>', 'directory of run folders', 'results')
    .addOption(portOption('port to listen on, at 127.0.0.1; 0 picks a free port'))
    .addHelpText(
      'after',
      `
Examples:
  faultline serve                               # then open http://127.0.0.1:8080/
  faultline serve --out shards --port 9000`,
    )
    .action(async ({ out, port }: { readonly out: string; readonly port: number }) => {
      const { serve } = await import('./serve.ts');
      process.exitCode = await serve(out, port);
    });
}

export function portOption(description: string): Option {
  return new Option('-p, --port <number>', description).argParser(parsePort).default(8080);
}

function parsePort(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('expected a port from 0 to 65535');
}
