/** A problem document (RFC 7807), as certificate authorities send it. */
export interface ProblemDocument {
  readonly type?: string;
  readonly detail?: string;
  readonly subproblems?: readonly (ProblemDocument & {
    readonly identifier?: { readonly value?: string };
  })[];
}

/** The certificate authority refused a request, or could not validate a name. */
export class AcmeProblem extends Error {
  /** e.g. "rateLimited"; empty if the authority gave none. */
  readonly kind: string;
  /** The authority wants no request before this time, milliseconds since the epoch; 0: any time. */
  readonly notBeforeMs: number;

  constructor(document: ProblemDocument, notBeforeMs = 0, name = '') {
    super(`${name && `${name}: `}${wordsOf(document)}`);
    this.name = 'AcmeProblem';
    this.kind = document.type?.replace('urn:ietf:params:acme:error:', '') ?? '';
    this.notBeforeMs = notBeforeMs;
  }
}

const wordsOf = ({ detail, type, subproblems = [] }: ProblemDocument): string =>
  [
    detail ?? type ?? 'no reason given',
    ...subproblems.map((each) => `${each.identifier?.value ?? ''}: ${wordsOf(each)}`),
  ]
    .join('; ')
    .replaceAll(/\s+/g, ' ');
