import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/** The account at an ACME server. It is a secret. */
export type AcmeAccount = RecordOf<typeof acmeAccountSchema>;
export const acmeAccountSchema = recordOf(() => ({
  /** PEM. */
  key: field.text,
  /** PEM of the TLS CA that signed the directory's own certificate. */
  authority: field.text.nullish(),
  /** The HMAC key of an external account binding, in base64url. */
  eabKey: field.text.nullish(),
}));

/** Files that `tls` names in mode `acme`; null without them. */
export type AcmeFiles = Required<Omit<AcmeAccount, 'key'>>;

/** What the volume keeps of the work with an ACME server. */
export type AcmeState = RecordOf<typeof acmeStateSchema>;
export const acmeStateSchema = recordOf(() => ({
  /** An order that is not finished. Its key is in a file beside this one. */
  order: field.object({ url: field.text, directory: field.text, names: field.text }).optional(),
  issued: field
    .object({
      directory: field.text,
      id: field.textOrNull,
      renewAtMs: field.number,
      /** The window that the ACME server suggested; absent without one. */
      window: field.orUnknown(field.text),
      askAgainMs: field.number,
    })
    .optional(),
  failure: field
    .object({
      because: field.text,
      /** Failures in a row. */
      times: field.number,
      /** The time of the next try. */
      againMs: field.number,
    })
    .optional(),
}));

/** The certificate that was issued last. */
export type Issued = NonNullable<AcmeState['issued']>;
export type AcmeFailure = NonNullable<AcmeState['failure']>;
