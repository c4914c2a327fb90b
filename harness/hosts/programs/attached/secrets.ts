/** Hides the password and the token of a running system in text. */
import { VARIABLE_REFERENCE, type AttachSettings } from '../../settings/attach.ts';

type Login = Pick<AttachSettings, 'login'> & { readonly kinds?: object | undefined };

const REDACTED_TEXT = '***';
/** Where a long error message was shortened. */
const ELLIPSIS = /( ?… ?)/;
/** A shorter piece of a secret is more likely to be other text. */
const MIN_SECRET_FRAGMENT_LENGTH = 3;

/** Returns a function that replaces the secrets in a text, and the pieces of them that shortening has left. */
export function createRedactor(settings: Login): (text: string) => string {
  const forms = secretEncodings(settings);
  if (forms.length === 0) return (text) => text;
  return (text) => {
    const parts = forms
      .reduce((hidden, form) => hidden.replaceAll(form, REDACTED_TEXT), text)
      .split(ELLIPSIS);
    const withoutPieces = parts.map((part, index) => {
      const head = index === 0 ? 0 : longestMatchLength(forms, (form) => overlapLength(form, part));
      const tail =
        index === parts.length - 1 ? 0 : longestMatchLength(forms, (form) => overlapLength(part, form));
      const rest = tail < MIN_SECRET_FRAGMENT_LENGTH ? part : part.slice(0, -tail) + REDACTED_TEXT;
      return head < MIN_SECRET_FRAGMENT_LENGTH ? rest : REDACTED_TEXT + rest.slice(head);
    });
    return withoutPieces.join('');
  };
}

/** Like `createRedactor`, for the chunks of one stream. Holds back the end of a chunk if a secret may begin there. */
export function createStreamRedactor(settings: Login): (chunk: string) => string {
  const forms = secretEncodings(settings);
  const redact = createRedactor(settings);
  let pendingText = '';
  return (chunk) => {
    const text = redact(pendingText + chunk);
    const end = text.length - longestMatchLength(forms, (form) => overlapLength(text, form));
    pendingText = text.slice(end);
    return text.slice(0, end);
  };
}

/** Returns the texts to hide in nodes' logs. Omits very short ones, which occur in any output. */
export function secretsInLogs(settings: Login): readonly string[] {
  return secretEncodings(settings).filter((form) => form.length > MIN_SECRET_FRAGMENT_LENGTH);
}

/** Returns the secrets in every form in which they are sent or printed, longest first. */
function secretEncodings({ login = {}, kinds }: Login): readonly string[] {
  const valueOf = (text = ''): string =>
    text.replace(VARIABLE_REFERENCE, (_, name: string) => process.env[name] ?? '');
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const password = valueOf(login.password);
  const forms = [password, valueOf(login.token)].flatMap((secret) => [
    secret,
    secret.trim().replaceAll(/\s+/g, ' '),
    JSON.stringify(secret).slice(1, -1),
    encodeURIComponent(secret),
  ]);
  if (password !== '') forms.push(base64(`${valueOf(login.user)}:${password}`));
  // Compose files often use the name of the user or of a service as the password. The plan shows those names anyway.
  const names = kinds === undefined ? [] : [login.user, ...Object.keys(kinds)];
  return [...new Set(forms)]
    .filter((form) => form !== '' && !names.includes(form))
    .sort((a, b) => b.length - a.length);
}

function longestMatchLength(forms: readonly string[], lengthOf: (form: string) => number): number {
  return Math.max(0, ...forms.map(lengthOf));
}

/** Returns the length of the longest end of `left` that is also the start of `right`. */
export function overlapLength(left: string, right: string): number {
  let length = Math.min(left.length, right.length);
  while (length > 0 && !right.startsWith(left.slice(-length))) length--;
  return length;
}
