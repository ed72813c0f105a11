type Labels = Readonly<Record<string, string>>;

export interface Metric {
  /** Without the prefix. It ends in `_total` if the value only grows. */
  readonly name: string;
  readonly help: string;
  /** A sample without a value is left out. Samples with the same labels are added up. */
  readonly samples: readonly (readonly [Labels, number | null | undefined])[];
}

/** A metric without labels. */
export const single = (name: string, help: string, value: number | null | undefined): Metric => ({
  name,
  help,
  samples: [[{}, value]],
});
