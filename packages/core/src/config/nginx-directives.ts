/** A comment, a word in quotes, a sign that ends a directive, or a plain word such as a${b}c. */
const token = /#[^\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[;{}]|(?:\$\{\w+\}|\\.|[^\s;{])+/gs;

export interface Directive {
  /** Its name and arguments, with their quotes. */
  readonly words: readonly string[];
  readonly block: readonly Directive[];
}

/** Reads an operator's lines. NGINX itself reports wrong syntax. */
export function parseDirectives(text: string): readonly Directive[] {
  const directives: Directive[] = [];
  const openBlocks = [directives];
  let words: string[] = [];
  for (const [word] of text.matchAll(token)) {
    if (word.startsWith('#')) continue;
    if (![';', '{', '}'].includes(word)) {
      words.push(word);
      continue;
    }
    const block: Directive[] = [];
    if (word === '}') openBlocks.pop();
    else openBlocks.at(-1)?.push({ words, block });
    if (word === '{') openBlocks.push(block);
    words = [];
  }
  return directives;
}

export const unquoted = (word: string): string => word.replace(/^(["'])(.*)\1$/s, '$2');

/** The directives of this name in an operator's lines, without those in blocks such as `location`. */
export const directivesNamed = (name: string, text: string): readonly string[] =>
  parseDirectives(text)
    .filter(({ words }) => words[0] === name)
    .map(({ words }) => `${words.join(' ')};`);
