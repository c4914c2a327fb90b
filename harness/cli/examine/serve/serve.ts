/** Implements `faultline serve`. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { printError, stdout } from '../../output.ts';
import { resultsServer } from '../../../views/site/server.ts';

/** Serves until the process is interrupted. */
export async function serve(resultsFolder: string, port: number): Promise<ExitCode> {
  const server = resultsServer(resultsFolder).listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    printError(`cannot listen on port ${port}: ${(error as Error).message}; choose another port with --port`);
    return EXIT.usage;
  }
  const interrupt = listenForInterruption(() => undefined);
  stdout.line(
    `serving ${resultsFolder} at http://127.0.0.1:${(server.address() as AddressInfo).port}/ until Ctrl-C`,
  );
  await once(interrupt.signal, 'abort');
  interrupt.dispose();
  server.close().closeAllConnections();
  return EXIT.met;
}
