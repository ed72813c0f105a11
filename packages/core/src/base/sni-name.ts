/** The `servername` of a TLS client. It is empty for an IP address (RFC 6066, 3), on which Node would throw. */
export const sniName = (host: string): string => (/^[\d.]+$|:/.test(host) ? '' : host);
