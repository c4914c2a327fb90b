/** The options that limit thread holds, or take them from a file. */
import { InvalidArgumentError, Option } from 'commander';

export function holdsInOption(): Option {
  const description =
    'hold threads only in these executables, libraries or functions; separated by commas, * is any text';
  return new Option('--holds-in <names>', description).argParser(
    (text, earlier: readonly string[] | undefined) => {
      const patterns = text.split(',').map((pattern) => pattern.trim());
      if (patterns.includes(''))
        throw new InvalidArgumentError("expected names such as libsqlite3 or 'wal.*'");
      return [...(earlier ?? []), ...patterns];
    },
  );
}

export function holdsFromOption(): Option {
  const description = 'repeat the holds in this holds.json instead of drawing them';
  return new Option('--holds-from <file>', description);
}
