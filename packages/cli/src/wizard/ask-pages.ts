import { AskAgain, WentBack } from '../ask.ts';

export interface Page<Answers> {
  /** Left out: the page is always shown. */
  readonly when?: (answers: Answers) => boolean | Promise<boolean>;
  /** @throws WentBack if the operator wants to see the previous page */
  readonly ask: (answers: Answers) => Promise<Answers>;
}

/**
 * Shows one page after the other. After Esc the previous page is shown, with the answers so far.
 * @param first the page to begin with; -1 is the last one
 */
export async function askPages<Answers>(
  pages: readonly Page<Answers>[],
  answers: Answers,
  first = 0,
): Promise<Answers> {
  let currentAnswers = answers;
  const next = async (from: number, step: 1 | -1): Promise<number> => {
    let at = from;
    while ((await pages[at]?.when?.(currentAnswers)) === false) at += step;
    return at;
  };
  let at = await (first === -1 ? next(pages.length - 1, -1) : next(first, 1));
  for (let page = pages[at]; page !== undefined; page = pages[at]) {
    try {
      currentAnswers = await page.ask(currentAnswers);
      at = await next(at + 1, 1);
    } catch (error) {
      if (error instanceof AskAgain) continue;
      if (!(error instanceof WentBack)) throw error;
      const previousPage = await next(at - 1, -1);
      if (previousPage >= 0) at = previousPage;
    }
  }
  return currentAnswers;
}
