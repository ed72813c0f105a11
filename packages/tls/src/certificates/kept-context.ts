import { createHash } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';

export type ContextOf = (material: SecureContextOptions) => SecureContext;

/**
 * Creates a context only if the material has changed. V8 does not count the memory that a context
 * uses outside its heap. Many uncollected contexts would fragment that memory (docs/adr/0017).
 */
export function keptContext(): ContextOf {
  let cached: { readonly digest: string; readonly context: SecureContext } | null = null;
  return (material) => {
    const digest = createHash('sha256').update(JSON.stringify(material)).digest('hex');
    if (cached?.digest !== digest) cached = { digest, context: createSecureContext(material) };
    return cached.context;
  };
}
