import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, UserError } from '@krillmanager/core';
import Dockerode from 'dockerode';
import { newestApi, pollMs, requestTimeoutMs } from './policy.ts';

export interface DockerSocket {
  readonly socketPath: string;
}

/** If dockerd hangs, each request would otherwise leave one more open connection. */
const closeAfterMs = 1000;

/**
 * Each request gets a new connection. A dockerd that is shutting down accepts no more, but still
 * serves the open ones. Through those, the node's agent would see its containers exit and start
 * them again, and they would outlive dockerd with their ports and locks. An HTTP agent of
 * our own would do too, but docker-modem formats it with all its sockets at each request.
 */
const headers = { Connection: 'close' };

/** Sends requests to one dockerd, in the newest API version that both support. */
export class Engine {
  readonly socketPath: string;
  #agreed: string | null = null;

  constructor({ socketPath }: DockerSocket) {
    this.socketPath = socketPath;
  }

  /**
   * Sends one or more requests within a deadline. `what` begins the error message, e.g. "starting
   * nginx".
   * @throws UserError for every failure; {@link statusOf} gives dockerd's status.
   */
  async ask<T>(
    what: string,
    request: (docker: Dockerode) => Promise<T>,
    timeoutMs = requestTimeoutMs,
  ): Promise<T> {
    const timeoutRejection = Promise.withResolvers<never>();
    const giveUp = () =>
      timeoutRejection.reject(
        new UserError(`${what}: Docker gave no answer within ${timeoutMs / 1000} s`, {
          hint: 'see "journalctl -u docker"',
        }),
      );
    const timer = setTimeout(giveUp, timeoutMs);
    try {
      const answer = this.#inAgreedVersion(request, timeoutMs + closeAfterMs);
      return await Promise.race([answer, timeoutRejection.promise]);
    } catch (error) {
      const status = statusOf(error);
      // dockerd may have been upgraded or downgraded since the last request.
      if (status === null || status === 400) this.#agreed = null;
      throw dockerFailure(what, this.socketPath, error);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Like {@link ask}, but in the daemon's own API version. In our version, dockerd would hide newer fields. */
  askUnversioned<T>(what: string, request: (docker: Dockerode) => Promise<T>): Promise<T> {
    return this.ask(what, () => request(this.#client(requestTimeoutMs + closeAfterMs)));
  }

  /** Like {@link ask}, but returns null for "no such object" (404). */
  async find<T>(what: string, request: (docker: Dockerode) => Promise<T>): Promise<T | null> {
    try {
      return await this.ask(what, request);
    } catch (error) {
      if (statusOf(error) === 404) return null;
      throw error;
    }
  }

  /** Like {@link ask}, but without a deadline. */
  async attend<T>(what: string, request: (docker: Dockerode) => Promise<T>): Promise<T> {
    try {
      return await this.#inAgreedVersion(request);
    } catch (error) {
      throw dockerFailure(what, this.socketPath, error);
    }
  }

  /** @param timeout milliseconds without data after which a connection is closed; 0: never */
  async #inAgreedVersion<T>(request: (docker: Dockerode) => Promise<T>, timeout = 0): Promise<T> {
    this.#agreed ??= await agree(this.#client(timeout));
    return request(this.#client(timeout, this.#agreed));
  }

  #client(timeout: number, version?: string): Dockerode {
    return new Dockerode({ socketPath: this.socketPath, headers, timeout, version });
  }
}

async function agree(docker: Dockerode): Promise<string> {
  const { ApiVersion } = await docker.version();
  return `v${agreedVersion(ApiVersion, newestApi)}`;
}

/** The lower of the daemon's newest version and our newest version. */
export const agreedVersion = (offered: string, newest: string): string =>
  offered.localeCompare(newest, 'en', { numeric: true }) < 0 ? offered : newest;

/** The HTTP status of dockerd's answer. Null: it did not answer. */
export function statusOf(error: unknown): number | null {
  const { statusCode, cause } = Object(error);
  return statusCode ?? Object(cause).statusCode ?? null;
}

/** A handler for `catch`, for which these statuses are no failure. */
export const unlessStatus =
  (...statuses: readonly number[]) =>
  (error: unknown): void => {
    if (!statuses.includes(statusOf(error) ?? 0)) throw error;
  };

/** Turns any error of a request into a message for the operator. */
export function dockerFailure(what: string, socketPath: string, error: unknown): UserError {
  if (error instanceof UserError) return error;
  const status = statusOf(error);
  if (status === null) {
    return new UserError(`${what}: Docker does not answer on ${socketPath}`, {
      hint: 'see "systemctl status docker"',
      cause: error,
    });
  }
  const output: unknown = Object(Object(error).json).message;
  const message = typeof output === 'string' ? output.trim() : messageOf(error);
  return new UserError(`${what}: Docker answers ${status}: ${message}`, { cause: error });
}

/** Repeats the check until it holds. Returns false if it did not hold before the deadline. */
export async function until(ms: number, holds: () => Promise<boolean>): Promise<boolean> {
  const deadline = performance.now() + ms;
  while (!(await holds())) {
    if (performance.now() >= deadline) return false;
    await sleep(pollMs);
  }
  return true;
}
