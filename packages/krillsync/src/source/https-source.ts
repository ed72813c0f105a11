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
import { fileInMemory, type Source, type SourceFile } from './source.ts';

interface HttpsSourceOptions extends HttpsOptions {
  /** The URI of the files' directory. It ends in a slash. */
  readonly base: string;
  /** The notification's name. Only this file is requested conditionally (RFC 9110, 13). */
  readonly notification: string;
  readonly cache: SourceCache;
}

export function httpsSource(options: HttpsSourceOptions): Source {
  const { cache, notification } = options;
  const fetcher = httpsFetcher(options);
  const openFile = fileOpener(fetcher);
  const base = new URL(options.base);
  const url = new URL(notification, base);
  /** The notification, if it was fetched for a stamp and not opened since. */
  let unreadAnswer: CachedAnswer | undefined;

  /** Drops conditions that the source refuses. Otherwise every later request would fail too. */
  const request = async (asked: Record<string, string>): Promise<IncomingMessage> => {
    try {
      return await fetcher.get(url, asked);
    } catch (error) {
      if (!(error instanceof RequestRefused) || Object.keys(asked).length === 0) throw error;
      cache.forget();
      return fetcher.get(url, {});
    }
  };

  /** The notification is transferred only if it has changed. */
  const fetchNotification = async (): Promise<CachedAnswer> => {
    const cachedAnswer = cache.load(url.href);
    const response = await request(conditions(cachedAnswer));
    if (response.statusCode === 304) {
      response.resume();
      if (cachedAnswer) return cachedAnswer;
      throw refuse(`${url.href} answers 304 to a request without conditions`);
    }
    const { etag, 'last-modified': lastModified } = response.headers;
    const body = await wholeBody(url, response, notificationMaxBytes);
    return cache.keep({ url: url.href, etag, lastModified, body });
  };

  return {
    name: options.base,
    async open(path) {
      if (path !== notification) return openFile(new URL(path, base));
      const { lastModified, body } = unreadAnswer ?? (await fetchNotification());
      unreadAnswer = undefined;
      return fileInMemory(url.href, secondsOf(lastModified), body);
    },
    async stamp() {
      unreadAnswer = await fetchNotification();
      const { etag = '', lastModified = '', body } = unreadAnswer;
      return `${etag} ${lastModified} ${body.length} ${body.toString('latin1', 0, 400)}`;
    },
  };
}

function fileOpener(fetcher: HttpsFetcher): (url: URL) => Promise<SourceFile> {
  let headers = {};
  return async (url) => {
    const response = await fetcher.get(url, headers);
    return {
      location: url.href,
      mtime: secondsOf(response.headers['last-modified']),
      async *chunks() {
        try {
          yield* bodyOf(url, response, sourceLimits.fileMaxBytes);
        } catch (error) {
          // Ask for uncompressed files from now on. Otherwise one very repetitive object could stop all updates.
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

function conditions(lastAnswer: CachedAnswer | undefined): Record<string, string> {
  return {
    ...(isShort(lastAnswer?.etag) ? { 'if-none-match': lastAnswer.etag } : {}),
    ...(isShort(lastAnswer?.lastModified) ? { 'if-modified-since': lastAnswer.lastModified } : {}),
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
interface CachedAnswer {
  readonly url: string;
  readonly etag: string | undefined;
  readonly lastModified: string | undefined;
  readonly body: Buffer;
}

type SourceCache = ReturnType<typeof sourceCache>;

/** Keeps one answer, also across restarts. If it is lost, the notification is transferred again. */
export function sourceCache(stateDir: string, isReadOnly = false) {
  const path = join(stateDir, 'source');
  let lastAnswer: CachedAnswer | undefined;
  return {
    /** @returns undefined if there is no valid answer for this URL. */
    load(url: string): CachedAnswer | undefined {
      lastAnswer ??= readAnswer(path, url);
      return lastAnswer;
    },
    keep(answer: CachedAnswer): CachedAnswer {
      lastAnswer = answer;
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
      lastAnswer = undefined;
      try {
        if (!isReadOnly) rmSync(path, { force: true });
      } catch {}
    },
  };
}

function readAnswer(path: string, url: string): CachedAnswer | undefined {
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
