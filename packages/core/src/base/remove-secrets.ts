const removed = '[removed]';

const keyBegins = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;
const keyEnds = /-----END [A-Z ]*PRIVATE KEY-----/;
/** The characters of an RSA key of 8192 bits as PEM, also if each line has a log prefix. */
const longestKey = 16_384;

/** Secrets that are recognised by their form. `$1` is the text before the secret. */
const forms: readonly RegExp[] = [
  /()SWMTKN-[\w-]+/g,
  /\b(bearer\s+|authorization\W+basic\s+)[^\s"'\\]+/gi,
  // An option of a program: --token VALUE
  /(--[\w-]*(?:token|secret|password)\s+)[^\s"'\\]+/gi,
  // A variable, a field of JSON or YAML, or a part of an address: TOKEN=VALUE, "token": "VALUE"
  /((?:token|secret|password|passwd|_pass|\bpass|(?:hmac|eab|access)_?key)\\?["']?\s*[=:]\s*\\?["']?)[^\s"'\\&,}]+/gi,
  // The private numbers of a JSON Web Key, as in an ACME account.
  /(\\?"(?:d|p|q|dp|dq|qi|k)\\?"\s*:\s*\\?")[\w-]{16,}/g,
  // A user's password in a URL. Nobody may have encoded its "/" or "@", but ":443/" is a port.
  /(\/\/[^\s/:@]*:)(?!\d+\/)\S+(?=@)/g,
];

/**
 * Replaces all secrets in a text.
 * @param known secrets that have no special form
 */
export function removeSecrets(text: string, known: readonly string[]): string {
  const withoutKnown = known
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(secret)])
    .reduce((rest, secret) => rest.replaceAll(secret, removed), removeKeys(text));
  return forms.reduce((rest, form) => rest.replaceAll(form, `$1${removed}`), withoutKnown);
}

/**
 * Removes private keys in PEM. The text may begin or end within a key, because only the end of a log is read.
 * Then `longestKey` characters are removed before the lone END line, or from the lone BEGIN line on.
 */
function removeKeys(text: string): string {
  const pieces = text.split(keyEnds);
  return pieces
    .map((piece, at) => {
      const isLast = at === pieces.length - 1;
      const begin = piece.search(keyBegins);
      if (begin < 0) return isLast ? piece : piece.slice(0, -longestKey) + removed;
      const after = isLast ? piece.slice(begin + longestKey) : '';
      return piece.slice(0, begin) + removed + after;
    })
    .join('');
}
