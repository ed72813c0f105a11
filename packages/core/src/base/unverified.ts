/**
 * An answer from port 9655. Any account on that server can have sent it, and so can whoever has its
 * address. The wrapper keeps it out of every function that takes an authenticated answer. Open it only
 * to show it, to enrol a server, or to raise a fault: docs/adr/0011 lists these places.
 */
export interface Unverified<Answer> {
  readonly unverified: Answer;
}

export const isUnverified = <Answer extends object>(
  answer: Answer | Unverified<Answer>,
): answer is Unverified<Answer> => 'unverified' in answer;
