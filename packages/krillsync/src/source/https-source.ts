import { readFileSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { refuse } from '@krillmanager/rrdp/source-error';
import { makeDirectories, replaceFile } from '../durable.ts';
import { notificationMaxBytes, sourceLimits, validatorMaxBytes } from '../limits.ts';
import {
  bodyOf,
  GrowsTooMuch,
  type HttpsFetcher,
  type HttpsOptions,
  httpsFetcher,
  RequestRefused,
  wholeBody,
} from './https-fetch.ts';
import type { Source, SourceFile } from './source.ts';

interface HttpsSourceOptions extends HttpsOptions {
  /** The URI of the files' directory. It ends in a slash. */
  readonly base: string;
  /** The notification's name. Only this file is requested conditionally (RFC 9110, 13). */
  readonly notification: string;
  readonly memory: SourceCache;
}

export function httpsSource(options: HttpsSourceOptions): Source {
  const { memory, notification } = options;
  const fetcher = httpsFetcher(options);
  const openFile = fileOpener(fetcher);
  const base = new URL(options.base);
  const url = new URL(notification, base);
  /** The notification, if it was fetched for a stamp and not opened since. */
  let unread: RememberedAnswer | undefined;

  /** Drops conditions that the source refuses. Otherwise every later request would fail too. */
  const request = async (asked: Record<string, string>): Promise<IncomingMessage> => {
    try {
      return await fetcher.get(url, asked);
    } catch (error) {
      if (!(error instanceof RequestRefused) || Object.keys(asked).length === 0) throw error;
      memory.forget();
      return fetcher.get(url, {});
    }
  };

  /** The notification is transferred only if it has changed. */
  const ask = async (): Promise<RememberedAnswer> => {
    const known = memory.recall(url.href);
    const response = await request(conditions(known));
    if (response.statusCode === 304) {
      response.resume();
      if (known) return known;
      throw refuse(`${url.href} answers 304 to a request without conditions`);
    }
    const { etag, 'last-modified': lastModified } = response.headers;
    const body = await wholeBody(url, response, notificationMaxBytes);
    return memory.keep({ url: url.href, etag, lastModified, body });
  };

  return {
    name: options.base,
    async open(path) {
      if (path !== notification) return openFile(new URL(path, base));
      const { lastModified, body } = unread ?? (await ask());
      unread = undefined;
      return {
        place: url.href,
        mtime: secondsOf(lastModified),
        async *chunks() {
          yield body;
        },
        async [Symbol.asyncDispose]() {},
      };
    },
    async stamp() {
      unread = await ask();
      const { etag = '', lastModified = '', body } = unread;
      return `${etag} ${lastModified} ${body.length} ${body.toString('latin1', 0, 400)}`;
    },
  };
}

function fileOpener(fetcher: HttpsFetcher): (url: URL) => Promise<SourceFile> {
  let headers = {};
  return async (url) => {
    const response = await fetcher.get(url, headers);
    return {
      place: url.href,
      mtime: secondsOf(response.headers['last-modified']),
      async *chunks() {
        try {
          yield* bodyOf(url, response, sourceLimits.fileMaxBytes);
        } catch (error) {
          // Otherwise one object could stop all updates.
          if (error instanceof GrowsTooMuch) headers = { 'accept-encoding': 'identity' };
          throw error;
        }
      },
      async [Symbol.asyncDispose]() {
        // The connection cannot be reused if its body was not read to the end.
        if (!response.complete) response.destroy();
      },
    };
  };
}

function conditions(last: RememberedAnswer | undefined): Record<string, string> {
  return {
    ...(isShort(last?.etag) ? { 'if-none-match': last.etag } : {}),
    ...(isShort(last?.lastModified) ? { 'if-modified-since': last.lastModified } : {}),
  };
}

const isShort = (validator: string | undefined): validator is string =>
  validator !== undefined && validator.length <= validatorMaxBytes;

/** @returns seconds since 1970, or undefined if there is no valid time. */
function secondsOf(lastModified: string | undefined): number | undefined {
  const seconds = Math.floor(Date.parse(lastModified ?? '') / 1000);
  return seconds >= 0 && seconds < 2 ** 32 ? seconds : undefined;
}

/** The last answer of an https source for its notification, for conditional requests. */
interface RememberedAnswer {
  readonly url: string;
  readonly etag: string | undefined;
  readonly lastModified: string | undefined;
  readonly body: Buffer;
}

type SourceCache = ReturnType<typeof sourceCache>;

/** Keeps one answer, also across restarts. If it is lost, the notification is transferred again. */
export function sourceCache(stateDir: string, isReadOnly = false) {
  const path = join(stateDir, 'source');
  let last: RememberedAnswer | undefined;
  return {
    /** @returns undefined if there is no valid answer for this URL. */
    recall(url: string): RememberedAnswer | undefined {
      last ??= readAnswer(path, url);
      return last;
    },
    keep(answer: RememberedAnswer): RememberedAnswer {
      last = answer;
      const { body, ...head } = answer;
      const hasValidator = answer.etag !== undefined || answer.lastModified !== undefined;
      if (isReadOnly || !hasValidator) return answer;
      const line = JSON.stringify({ ...head, size: body.length });
      try {
        makeDirectories(stateDir);
        replaceFile(path, Buffer.concat([Buffer.from(`${line}\n`), body]));
      } catch {}
      return answer;
    },
    forget(): void {
      last = undefined;
      try {
        if (!isReadOnly) rmSync(path, { force: true });
      } catch {}
    },
  };
}

function readAnswer(path: string, url: string): RememberedAnswer | undefined {
  try {
    const bytes = readFileSync(path);
    const end = bytes.indexOf('\n');
    const head = JSON.parse(bytes.toString('utf8', 0, end));
    const text = (name: string): string | undefined =>
      typeof head[name] === 'string' ? head[name] : undefined;
    const body = bytes.subarray(end + 1);
    if (head.url !== url || head.size !== body.length) return undefined;
    return { url, etag: text('etag'), lastModified: text('lastModified'), body };
  } catch {
    return undefined;
  }
}
