import { isAscii } from 'node:buffer';
import { elementsMaxCount, objectMaxBytes, tagMaxBytes } from './limits.ts';
import { refuse, type SourceError } from './source-error.ts';
import { showUri } from './uri.ts';

export type Attributes = ReadonlyMap<string, string>;

export interface RrdpHandler {
  root(name: string, attributes: Attributes): void;
  /** Called when the element is complete. `body` is its raw text, valid only during the call. */
  element(name: string, attributes: Attributes, body: Buffer): void;
  /** A fast path for publish elements that have only a URI. Optional. */
  publish?(uri: string, body: Buffer): void;
  /** If set, a publish element that is too large is reported here, and the scan goes on. */
  skip?: ((error: SourceError) => void) | undefined;
}

/** Base64 turns three bytes into four, and some servers add line breaks. */
const bodyMaxBytes = Math.ceil(objectMaxBytes * 1.4);
const lessThan = 0x3c;
const empty = Buffer.alloc(0);

const declaration =
  /^<\?xml\s+version\s*=\s*(["'])1\.0\1(\s+[a-z]+\s*=\s*(["'])[A-Za-z0-9._-]*\3)*\s*\?>$/;
const tag = /^<(\/?)([a-z_]+)((?:\s+[A-Za-z_][\w:.-]*\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)\s*(\/?)>$/;
const plainPublish = /^<publish uri="([^"<&]*)">$/;
const publishEnd = Buffer.from('</publish>');
const greaterThan = 0x3e;
const attribute = /([A-Za-z_][\w:.-]*)\s*=\s*(?:"([^"]*)"|'([^']*)')/g;

type ScannerState = 'prolog' | 'root' | 'element' | 'skipped' | 'epilog';

/**
 * Streaming scanner for the small part of XML that RRDP uses (RFC 8182, 3.5). There is one root.
 * Its elements have no children, and only they contain text. Document types, entities, CDATA,
 * processing instructions and bytes outside US-ASCII are refused. All sizes are limited, and memory
 * holds at most one element.
 *
 * Every fault throws a SourceError with the position in bytes.
 */
export class RrdpScanner {
  readonly #what: string;
  readonly #handler: RrdpHandler;
  /** The incomplete rest of the last chunk. It lies in `#buffer`. */
  #pending: Buffer = empty;
  /** Reused for all chunks of a large object. New buffers would take many times its size. */
  #buffer: Buffer = empty;
  /** The number of bytes in the document before the current data. */
  #offset = 0;
  #at = 0;
  #state: ScannerState = 'prolog';
  #rootName = '';
  #elementName = '';
  #attributes: Attributes = new Map();
  #body: Buffer = empty;
  #elements = 0;

  /**
   * @param within set if the data begins between two elements and not with the document: the root's
   * name, and the number of bytes before the data.
   */
  constructor(what: string, handler: RrdpHandler, within?: { root: string; before: number }) {
    this.#what = what;
    this.#handler = handler;
    if (!within) return;
    this.#state = 'root';
    this.#rootName = within.root;
    this.#offset = within.before;
  }

  /** Scans the next chunk. The caller may reuse the buffer afterwards. */
  write(chunk: Buffer): void {
    if (!isAscii(chunk)) throw this.#syntaxError('a byte that is not US-ASCII');
    const data = this.#pending.length > 0 ? this.#join(chunk) : chunk;
    this.#at = 0;
    for (;;) {
      const next = this.#token(data);
      if (next === undefined) break;
      this.#at = next;
    }
    this.#keep(data);
  }

  /**
   * @param isPiece whether the document goes on in another scanner, between two elements.
   * @throws SourceError if the data does not end there.
   */
  end(isPiece = false): void {
    if (this.#state === (isPiece ? 'root' : 'epilog') && isBlank(this.#pending)) return;
    throw this.#syntaxError(
      isPiece
        ? 'the end of a piece, inside an element'
        : 'the end, before the document was complete',
    );
  }

  #join(chunk: Buffer): Buffer {
    const size = this.#pending.length + chunk.length;
    if (size > this.#buffer.length) {
      this.#buffer = Buffer.allocUnsafe(2 * size);
      this.#pending.copy(this.#buffer);
    }
    chunk.copy(this.#buffer, this.#pending.length);
    return this.#buffer.subarray(0, size);
  }

  #keep(data: Buffer): void {
    const rest = data.subarray(this.#at);
    const limit = this.#state === 'element' ? bodyMaxBytes : tagMaxBytes;
    if (rest.length > limit) throw this.#syntaxError(`more than ${limit} bytes without an end`);
    // The closing tag comes with the next chunk, which overwrites these buffers.
    if (this.#body.length > 0) this.#body = Buffer.from(this.#body);
    if (rest.length > this.#buffer.length) this.#buffer = Buffer.allocUnsafe(rest.length);
    rest.copy(this.#buffer);
    this.#pending = this.#buffer.subarray(0, rest.length);
    this.#offset += this.#at;
    this.#at = 0;
  }

  /** Reads a token. Returns the position of the next one, or undefined if it is incomplete. */
  #token(data: Buffer): number | undefined {
    const at = this.#at;
    if (at === data.length) return undefined;
    if (this.#state === 'skipped') return this.#skipRest(data);
    if (data[at] !== lessThan) return this.#text(data);
    // Four bytes tell the markup apart. The second is 0x70 in "<publish", 0x21 in "<!--", and 0x3f in "<?xml".
    if (data.length - at < 4) return undefined;
    const second = data[at + 1];
    if (second === 0x70 && this.#state === 'root')
      return this.#fastPublish(data) ?? this.#skipLongTag(data) ?? this.#tag(data);
    if (second === 0x21) return this.#comment(data);
    if (second === 0x3f) return this.#declaration(data);
    return this.#tag(data);
  }

  #text(data: Buffer): number | undefined {
    const end = data.indexOf(lessThan, this.#at);
    const size = (end < 0 ? data.length : end) - this.#at;
    if (size > bodyMaxBytes && this.#state === 'element' && this.#handler.skip) {
      const uri = showUri(this.#attributes.get('uri') ?? '');
      return this.#skip(`${uri} with more than ${objectMaxBytes} bytes`);
    }
    if (end < 0) return undefined;
    const text = data.subarray(this.#at, end);
    if (this.#state !== 'element') {
      if (!isBlank(text)) throw this.#syntaxError('text outside an element');
      return end;
    }
    if (text.length > bodyMaxBytes)
      throw this.#syntaxError(`an element above ${bodyMaxBytes} bytes`);
    this.#body = text;
    return end;
  }

  #skip(found: string): number {
    this.#handler.skip?.(this.#syntaxError(found));
    this.#state = 'skipped';
    return this.#at + 1;
  }

  /** Neither attributes nor base64 contain "<". An empty element has no closing tag. */
  #skipRest(data: Buffer): number | undefined {
    const next = data.indexOf(lessThan, this.#at);
    if (next !== this.#at) return next < 0 ? data.length : next;
    if (data.length - next < publishEnd.length) return undefined;
    this.#state = 'root';
    return endsAt(data, next) ? next + publishEnd.length : next;
  }

  #skipLongTag(data: Buffer): number | undefined {
    const size = (data.indexOf(greaterThan, this.#at) + 1 || data.length) - this.#at;
    if (size <= tagMaxBytes || !this.#handler.skip) return undefined;
    const beginning = data.toString('latin1', this.#at, this.#at + tagMaxBytes);
    return this.#skip(`the overlong tag ${showUri(beginning)}`);
  }

  #comment(data: Buffer): number | undefined {
    const at = this.#at;
    if (data.toString('latin1', at, at + 4) !== '<!--') {
      throw this.#syntaxError('a document type, CDATA section or entity');
    }
    if (this.#state === 'element') throw this.#syntaxError('a comment inside an element');
    return this.#findEnd(data, '-->', at + 4);
  }

  #declaration(data: Buffer): number | undefined {
    if (this.#offset + this.#at !== 0) throw this.#syntaxError('a processing instruction');
    const end = this.#findEnd(data, '?>', 2);
    if (end !== undefined && !declaration.test(data.toString('latin1', 0, end))) {
      throw this.#syntaxError('an XML declaration that is not valid');
    }
    return end;
  }

  #findEnd(data: Buffer, mark: string, from: number): number | undefined {
    const found = data.indexOf(mark, from, 'latin1');
    if (found < 0) return undefined;
    const end = found + mark.length;
    if (end - this.#at > tagMaxBytes) throw this.#syntaxError(`markup above ${tagMaxBytes} bytes`);
    return end;
  }

  #tag(data: Buffer): number | undefined {
    const end = this.#findEnd(data, '>', this.#at + 1);
    if (end === undefined) return undefined;
    const text = data.toString('latin1', this.#at, end);
    const match = tag.exec(text);
    if (!match) throw this.#syntaxError('a tag that is not valid');
    const [, closingSlash, name = '', attributes = '', isEmpty] = match;
    if (closingSlash && (attributes || isEmpty)) throw this.#syntaxError('a tag that is not valid');
    if (closingSlash) this.#close(name);
    else this.#open(name, this.#parseAttributes(attributes), Boolean(isEmpty));
    return end;
  }

  /**
   * A fast path for the form that nearly all elements of a snapshot have. The outcome is the same
   * as with the grammar. Undefined for all other elements, and for an incomplete one.
   */
  #fastPublish(data: Buffer): number | undefined {
    const publish = this.#handler.publish;
    const tagEnd = data.indexOf(greaterThan, this.#at) + 1;
    if (!publish || tagEnd === 0 || tagEnd - this.#at > tagMaxBytes) return undefined;
    const bodyEnd = data.indexOf(lessThan, tagEnd);
    if (bodyEnd < 0 || bodyEnd - tagEnd > bodyMaxBytes || !endsAt(data, bodyEnd)) return undefined;
    const uri = plainPublish.exec(data.toString('latin1', this.#at, tagEnd))?.[1];
    if (uri === undefined) return undefined;
    this.#countElement();
    publish(uri, data.subarray(tagEnd, bodyEnd));
    return bodyEnd + publishEnd.length;
  }

  #parseAttributes(text: string): Attributes {
    const attributes = new Map<string, string>();
    for (const [, name = '', doubleQuoted, singleQuoted] of text.matchAll(attribute)) {
      if (attributes.has(name)) throw this.#syntaxError(`the attribute "${name}" twice`);
      attributes.set(name, this.#resolve(doubleQuoted ?? singleQuoted ?? ''));
    }
    return attributes;
  }

  /** Names of objects may contain characters that are escaped in XML. */
  #resolve(text: string): string {
    return text.replace(/&([^&;]*;?)/g, (all, reference) => {
      const character = characterOf(reference);
      if (character === undefined) throw this.#syntaxError(`the entity ${JSON.stringify(all)}`);
      return character;
    });
  }

  #open(name: string, attributes: Attributes, isEmpty: boolean): void {
    if (this.#state === 'prolog') {
      this.#handler.root(name, attributes);
      this.#rootName = name;
      this.#state = isEmpty ? 'epilog' : 'root';
      return;
    }
    if (this.#state !== 'root') throw this.#syntaxError(`<${name}> where it cannot stand`);
    this.#countElement();
    if (isEmpty) this.#handler.element(name, attributes, empty);
    else {
      this.#elementName = name;
      this.#attributes = attributes;
      this.#body = empty;
      this.#state = 'element';
    }
  }

  #countElement(): void {
    this.#elements += 1;
    if (this.#elements > elementsMaxCount) {
      throw this.#syntaxError(`more than ${elementsMaxCount} elements`);
    }
  }

  #close(name: string): void {
    const expected = this.#state === 'element' ? this.#elementName : this.#rootName;
    const open = this.#state === 'element' || this.#state === 'root';
    if (!open || name !== expected) throw this.#syntaxError(`</${name}> where it cannot stand`);
    if (this.#state === 'root') this.#state = 'epilog';
    else {
      this.#state = 'root';
      this.#handler.element(name, this.#attributes, this.#body);
      this.#body = empty;
    }
  }

  #syntaxError(found: string) {
    return refuse(`${this.#what}: ${found} at byte ${this.#offset + this.#at}`);
  }
}

const namedEntities = new Map([
  ['amp;', '&'],
  ['lt;', '<'],
  ['gt;', '>'],
  ['quot;', '"'],
  ['apos;', "'"],
]);

/** The references that XML itself defines (4.1 and 4.6): five names, and numbers. */
function characterOf(reference: string): string | undefined {
  const [, decimal, hex] = /^#(?:(\d{1,7})|x([\da-fA-F]{1,6}));$/.exec(reference) ?? [];
  if (decimal === undefined && hex === undefined) return namedEntities.get(reference);
  const code = decimal === undefined ? Number.parseInt(hex ?? '', 16) : Number(decimal);
  return code < 128 ? String.fromCharCode(code) : undefined;
}

/** Whether "</publish>" begins at `at`. It compares byte by byte, because comparing slices takes longer. */
function endsAt(data: Buffer, at: number): boolean {
  for (let i = 0; i < publishEnd.length; i += 1) if (data[at + i] !== publishEnd[i]) return false;
  return true;
}

export function isBlank(text: Buffer): boolean {
  for (const byte of text) {
    if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return false;
  }
  return true;
}
