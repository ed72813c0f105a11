/** What the volume keeps of the work with a public certificate authority. */
export interface AcmeState {
  /** An order that is not finished. Its key is in a file beside this one. */
  readonly order?: { readonly url: string; readonly directory: string; readonly names: string };
  readonly issued?: Issued;
  readonly failure?: AcmeFailure;
}

/** The certificate that was issued last. */
export interface Issued {
  readonly directory: string;
  readonly id: string | null;
  /** Milliseconds since the epoch. */
  readonly renewAtMs: number;
  /** The window that the authority suggested; absent without one. */
  readonly window?: string;
  readonly askAgainMs: number;
}

export interface AcmeFailure {
  readonly because: string;
  /** Failures in a row. */
  readonly times: number;
  /** The time of the next try, milliseconds since the epoch. */
  readonly againMs: number;
}
