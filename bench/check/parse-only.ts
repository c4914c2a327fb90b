/** A baseline for `--peer`: calls `JSON.parse` on each line of a history, and checks nothing. */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';

createInterface({ input: createReadStream(process.argv[2]!) }).on('line', (line) => void JSON.parse(line));
