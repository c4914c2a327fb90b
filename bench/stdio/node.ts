/** A minimal node that sends one message to the next peer for each one received, so that only routing is measured. */
import { createInterface } from 'node:readline';

interface InitMessage {
  readonly src: string;
  readonly body: { readonly msg_id: number; readonly node_id: string; readonly node_ids: readonly string[] };
}

const inputLines = createInterface({ input: process.stdin });
inputLines.once('line', (line) => {
  const { src, body } = JSON.parse(line) as InitMessage;
  const { node_id: id, node_ids: all, msg_id } = body;
  const formatMessage = (dest: string, body: object): string =>
    `${JSON.stringify({ src: id, dest, body })}\n`;
  const balls = all
    .filter((other) => other !== id)
    .map((dest) => formatMessage(dest, { type: 'ball', from: id, text: 'as long as many a message is' }));
  process.stdout.write(formatMessage(src, { type: 'init_ok', in_reply_to: msg_id }));
  inputLines.close();
  let next = all.indexOf(id);
  const pass = (count: number): void => {
    let output = '';
    for (let ball = 0; ball < count; ball++) output += balls[next++ % balls.length]!;
    process.stdout.write(output);
  };
  process.stdin.on('data', (chunk: Buffer) => {
    let count = 0;
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) count++;
    const start = /"type":"start","balls":(\d+)/.exec(chunk.toString('latin1', 0, 200))?.[1];
    pass(start === undefined ? count : Number(start));
  });
  process.stdin.resume();
});
