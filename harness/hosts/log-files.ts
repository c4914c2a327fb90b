/** The timestamped copy of a Maelstrom node's output, whose `node.log` is plain text. */
export const TIMESTAMPED_OUTPUT_FILE = 'output.jsonl';
