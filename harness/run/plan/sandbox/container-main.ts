/** Entry point of the container that holds a sandbox. See `contained-sandbox.ts`. */
import { execFileSync, spawnSync, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { SandboxProcess } from '../../../hosts/definition.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { DATA_MOUNT } from '../../../hosts/programs/containers/outer-container.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { StreamChannel } from '../../../../platform/node/stream-channel.ts';
import type { MessageFromContainer, MessageToContainer } from './contained-sandbox.ts';
import { startSandbox, type SandboxStartRequest } from './sandbox-process.ts';

const harnessChannel = new StreamChannel(process.stdin, process.stdout);
const postToHarness = (message: MessageFromContainer): void => harnessChannel.postMessage(message);
let sandbox: Promise<SandboxProcess> | undefined;
let isAbandoned = false;

harnessChannel.on('message', (message: MessageToContainer) => {
  if ('start' in message) sandbox = startInContainer(message.start, message.cwd);
  else
    void sandbox?.then(({ channel }) =>
      (channel as ChildProcess).send(message.message as object, () => undefined),
    );
});
process.stdin.once('close', () => {
  isAbandoned = true;
  void sandbox?.then((started) => started.kill());
});
process.stderr.on('error', () => undefined);

async function startInContainer(request: SandboxStartRequest, cwd: string): Promise<SandboxProcess> {
  const { folder, nodes } = request.run;
  if (existsSync(cwd)) process.chdir(cwd);
  const data = nodes.map(
    (node) => [join(DATA_MOUNT, node), join(new RunFolder(folder).nodes, node, 'data')] as const,
  );
  for (const [inVolume, inRun] of data) {
    for (const path of [inVolume, inRun]) mkdirSync(path, { recursive: true });
    execFileSync('mount', ['--no-mtab', '--bind', inVolume, inRun]);
  }
  const started = await startSandbox({ ...request, env: { ...sandboxEnvironment(), ...request.env } });
  started.channel.on('message', (message) => postToHarness({ message }));
  for (const stream of started.output) stream.on('data', (chunk: Buffer) => process.stderr.write(chunk));
  void started.whenEnded.then((end) => {
    for (const [inVolume, inRun] of data) {
      spawnSync('umount', ['--no-mtab', '--lazy', inRun]);
      // Sockets and owners cannot be copied to every file system, so errors are ignored.
      if (!isAbandoned) spawnSync('cp', ['-R', '--sparse=always', '-T', inVolume, inRun]);
    }
    // Give the files to the owner of the run folder, whatever ID that user has in the container.
    spawnSync('chown', ['-R', '-h', `--reference=${folder}`, folder]);
    postToHarness({ end });
    process.stdout.end(() => process.exit());
  });
  return started;
}
