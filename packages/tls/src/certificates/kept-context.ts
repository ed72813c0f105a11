import { createHash } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';

export type ContextOf = (material: SecureContextOptions) => SecureContext;

/**
 * Creates a context only if the material has changed. V8 does not count the memory that a context
 * uses outside its heap. Many uncollected contexts would fragment that memory (docs/adr/0017).
 */
export function keptContext(): ContextOf {
  let kept: { readonly of: string; readonly context: SecureContext } | null = null;
  return (material) => {
    const of = createHash('sha256').update(JSON.stringify(material)).digest('hex');
    if (kept?.of !== of) kept = { of, context: createSecureContext(material) };
    return kept.context;
  };
}
