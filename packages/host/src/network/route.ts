import type { ServerResponse } from 'node:http';

/**
 * Writes the answer to a request of another node. The signal aborts if the caller has disconnected.
 * The route "POST /PATH" reads a body from `to.req`. All others are for GET.
 */
export type Route = (
  query: URLSearchParams,
  to: ServerResponse,
  gone: AbortSignal,
) => Promise<void>;
