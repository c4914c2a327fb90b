/** Checks the terminal's capabilities. None is required, because the output falls back to plain lines. */
import type { Diagnostic } from './finding.ts';

/** Minimum terminal size for the dashboard. */
const MIN_TERMINAL_SIZE = { columns: 80, rows: 24 };

export async function diagnoseTerminal(): Promise<readonly Diagnostic[]> {
  const { stdout, env } = process;
  const name = 'terminal';
  if (!stdout.isTTY) return [{ name, state: 'note', found: 'none; output is plain text' }, diagnoseUnicode()];
  const depth = stdout.getColorDepth();
  const colours = env['NO_COLOR']
    ? 'disabled by NO_COLOR'
    : depth === 1
      ? 'none'
      : depth >= 24
        ? 'all'
        : String(2 ** depth);
  const found = `${stdout.columns} × ${stdout.rows}; colours: ${colours}${env['CI'] ? '; CI is set, so output is plain text' : ''}`;
  const small = stdout.columns < MIN_TERMINAL_SIZE.columns || stdout.rows < MIN_TERMINAL_SIZE.rows;
  const hint = `the terminal is small; ${MIN_TERMINAL_SIZE.columns} × ${MIN_TERMINAL_SIZE.rows} or larger shows everything`;
  return [{ name, state: small ? 'poor' : 'ok', found, ...(small && { hint }) }, diagnoseUnicode()];
}

function diagnoseUnicode(): Diagnostic {
  const locale = process.env['LC_ALL'] || process.env['LC_CTYPE'] || process.env['LANG'] || '';
  if (process.platform === 'win32' || process.platform === 'darwin' || /utf-?8/i.test(locale)) {
    return { name: 'characters', state: 'ok', found: locale === '' ? 'Unicode' : locale };
  }
  const hint = 'set LANG=C.UTF-8 if symbols such as ✓ and ▼ are garbled';
  return { name: 'characters', state: 'note', found: `the locale is ${locale || 'not set'}`, hint };
}
