/**
 * Soak test: compares the checker with brute force on random histories of 2 to 6 transactions on lists and registers,
 * then checks stores of known isolation. Run with `HISTORIES=1000000 npm run soak`; the default is 100,000. Exits with
 * 1 at the first wrong verdict.
 */
import { compareWithBruteForce, describeFirstDifference } from './compare.ts';
import { randomTransactions } from './random-transactions.ts';
import { findWrongVerdict } from './known.ts';

const historyCount = Number(process.env['HISTORIES'] ?? 100_000);
const seed = Number(process.env['SEED'] ?? Date.now() % 1_000_000);
console.log(`transactions: seed ${seed}, ${historyCount} histories`);
let undecidedCount = 0;
for (let at = 0; at < historyCount; at++) {
  const on = at % 4 === 3 ? 'registers' : 'lists';
  // Brute force is slow for six transactions, so few histories are that long.
  const ops = randomTransactions(seed + at, on, at % 10 === 0 ? 6 : 4);
  const found = compareWithBruteForce(ops, on);
  const problem = describeFirstDifference(ops, found);
  if (problem !== undefined) exitWithError(`seed ${seed + at}, ${on}: ${problem}`);
  undecidedCount += found.filter((one) => one.actual === 'undecided').length;
}
for (let at = 0; at < historyCount / 10_000; at++) {
  const problem = findWrongVerdict(seed + at);
  if (problem !== undefined) exitWithError(problem);
}
console.log(`no difference; ${undecidedCount} levels undecided`);

function exitWithError(text: string): never {
  console.error(text);
  process.exit(1);
}
