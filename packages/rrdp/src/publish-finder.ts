const tag = Buffer.from('<publish');

/** Finds the beginnings of publish elements in a stream. Similar text in comments counts too. */
export class PublishFinder {
  readonly #onPublish: ((at: number) => void) | undefined;
  /** The last bytes of the stream, one fewer than the tag has, because a tag may span two chunks. */
  #tail: Buffer = Buffer.alloc(0);
  #offset = 0;
  count = 0;

  /** @param onPublish called with each position, in bytes from the beginning of the document. */
  constructor(onPublish?: (at: number) => void) {
    this.#onPublish = onPublish;
  }

  /** The caller may reuse the chunk afterwards. */
  write(chunk: Buffer): void {
    const tailBytes = tag.length - 1;
    const seam = Buffer.concat([this.#tail, chunk.subarray(0, tailBytes)]);
    this.#search(seam, this.#offset - this.#tail.length);
    this.#search(chunk, this.#offset);
    const end = chunk.length < tailBytes ? seam : chunk;
    this.#tail = Buffer.from(end.subarray(Math.max(0, end.length - tailBytes)));
    this.#offset += chunk.length;
  }

  #search(data: Buffer, offset: number): void {
    for (let at = data.indexOf(tag); at >= 0; at = data.indexOf(tag, at + tag.length)) {
      this.count += 1;
      this.#onPublish?.(offset + at);
    }
  }
}
