/** Breaks lines between words. A word that is longer than the width stays whole. */
export const wrapText = (text: string, width: number): string =>
  text.replaceAll(new RegExp(`(?=.{${width + 1}})(.{1,${width}}) `, 'g'), '$1\n');
