/** Every platform has this global, but core does not import any platform's types. */
declare const TextDecoder: new (encoding: string) => { decode(bytes: Uint8Array): string };

/** Decodes an operator's text file: UTF-8, or UTF-16 as some Windows programs save it. */
export const decodeText = (bytes: Uint8Array): string =>
  plainText(new TextDecoder(encodingOf(bytes)).decode(bytes));

/**
 * Cleans text that was typed or copied from a web page. Line ends become "\n" and all kinds of
 * spaces " ". Characters without width, such as a byte-order mark, are removed.
 */
const plainText = (text: string): string =>
  text
    .replace(/\r\n?|[\u2028\u2029]/g, '\n')
    .replace(/\p{Zs}/gu, ' ')
    .replace(/\p{Cf}/gu, '');

/** A word of a command line. Web pages turn "--" into a long dash, and quotes into curly ones. */
export const typedWord = (word: string): string =>
  plainText(word)
    .trim()
    .replace(/^[–—](?=[a-z])/, '--')
    .replace(/[“”„‟]/g, '');

/** Splits a list. A missing word between two commas results in an empty word. */
export const wordsOfList = (text: string): readonly string[] =>
  plainText(text)
    .trim()
    .split(/\s*[,;]\s*|\s+/);

/** Detects UTF-16 by its byte-order mark, or by the zero byte beside a first character that is ASCII. */
export function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

/** For text of others that is printed on a terminal: control characters are replaced. */
export const printable = (text: string): string => text.replaceAll(/[\p{Cc}\p{Cf}]/gu, ' ');

/** The encoding of bytes in a string: text, or base64 for binary data. */
export type FileEncoding = 'utf8' | 'base64';
