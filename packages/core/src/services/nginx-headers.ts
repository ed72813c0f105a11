/** A comment, a word in quotes, a sign that ends a directive, or a plain word such as a${b}c. */
const token = /#[^\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[;{}]|(?:\$\{\w+\}|\\.|[^\s;{])+/gs;

/** The `add_header` directives in an operator's lines, without those in blocks such as `location`. */
export function headerDirectives(text: string): readonly string[] {
  const found: string[] = [];
  let words: string[] = [];
  let depth = 0;
  for (const [word] of text.matchAll(token)) {
    if (word.startsWith('#')) continue;
    if (![';', '{', '}'].includes(word)) {
      words.push(word);
      continue;
    }
    if (word === ';' && depth === 0 && words[0] === 'add_header') found.push(`${words.join(' ')};`);
    depth += Number(word === '{') - Number(word === '}');
    words = [];
  }
  return found;
}
