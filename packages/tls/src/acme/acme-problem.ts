/** A problem document (RFC 7807), as ACME servers send it. */
export interface ProblemDocument {
  readonly type?: string;
  readonly detail?: string;
  readonly subproblems?: readonly (ProblemDocument & {
    readonly identifier?: { readonly value?: string };
  })[];
}

/** The ACME server refused a request, or could not validate a name. */
export class AcmeProblem extends Error {
  /** e.g. "rateLimited"; empty if the server gave none. */
  readonly kind: string;
  /** The server wants no request before this time, milliseconds since the epoch; 0: any time. */
  readonly notBeforeMs: number;

  constructor(document: ProblemDocument, notBeforeMs = 0, name = '') {
    super(`${name && `${name}: `}${describeProblem(document)}`);
    this.name = 'AcmeProblem';
    this.kind = document.type?.replace('urn:ietf:params:acme:error:', '') ?? '';
    this.notBeforeMs = notBeforeMs;
  }
}

const describeProblem = ({ detail, type, subproblems = [] }: ProblemDocument): string =>
  [
    detail ?? type ?? 'no reason given',
    ...subproblems.map((each) => `${each.identifier?.value ?? ''}: ${describeProblem(each)}`),
  ]
    .join('; ')
    .replaceAll(/\s+/g, ' ');
