/** The timestamped copy of a Maelstrom node's output, whose `node.log` is plain text. */
export const TIMED_OUTPUT = 'output.jsonl';
