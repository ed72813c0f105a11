interface Files {
  readonly files: ReadonlyMap<string, { readonly bytes: Buffer }>;
}

/** The TLS of one machine's GlusterFS. It reads its files for each connection. */
export class FakeTls {
  isOn = false;
  files: Files | null = null;
  paths = { identity: '', trusted: '' };

  /** Both work without TLS, or each has the certificate of the other. */
  talksTo(other: FakeTls): boolean {
    if (!this.isOn || !other.isOn) return this.isOn === other.isOn;
    return this.#trusts(other) && other.#trusts(this);
  }

  #trusts(other: FakeTls): boolean {
    const identity = other.#read(other.paths.identity);
    const at = identity.indexOf('-----BEGIN CERTIFICATE');
    return at >= 0 && this.#read(this.paths.trusted).includes(identity.slice(at));
  }

  #read(path: string): string {
    const bytes = this.files?.files.get(path)?.bytes;
    if (bytes === undefined) return '';
    if (!texts.has(bytes)) texts.set(bytes, bytes.toString());
    return texts.get(bytes) ?? '';
  }
}

/** Kept, because each access to a file on a volume asks for all of its bricks. */
const texts = new WeakMap<Buffer, string>();
