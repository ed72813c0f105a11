import { type Document, parseDocument, stringify } from 'yaml';
import { messageOf } from '../model/user-error.ts';
import { crossFaults, type Fault, faultsOf } from './faults.ts';
import { environmentSettings, isMap, overlay, readAllAs, type Setting } from './overrides.ts';
import {
  invalid,
  type NamedText,
  nameOf,
  offsetOf,
  type PlacedFault,
  type SyntaxFault,
  syntaxFaults,
} from './placed-faults.ts';
import { type Configuration, configurationSchema } from './schema.ts';
import type { KeyPath } from './schema-tree.ts';

export interface ConfigurationSources {
  readonly file: NamedText | null;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** From the command line; these win over all others. */
  readonly flags?: readonly Setting[];
  /** These apply if nothing else sets the key. */
  readonly defaults?: Readonly<Record<string, unknown>>;
}

/**
 * Flags win over the environment, the environment over the file, the file over defaults.
 * @throws UserError that names every fault at once with its place: file, line and column, or the
 *   variable or flag that it came from.
 */
export function parseConfiguration(sources: ConfigurationSources): Configuration {
  const { file, environment = {}, flags = [], defaults = {} } = sources;
  const document = parseDocument(withPlainQuotes(file?.text ?? '{}'), texts);
  const syntax = syntaxFaults(document);
  const unreadable = syntax.filter(({ readable }) => !readable);
  if (unreadable.length > 0) throw invalid(file, unreadable);
  const written = withTypedSettings(readAllAs(plainValue(document, file), []), file);
  const variables = environmentSettings(environment);
  const settings = [...variables.settings, ...flags];
  const whole = isMap(written) ? { ...defaults, ...written } : written;
  const given = asMirror(withMode(overlay(whole, settings)));
  const result = configurationSchema.safeParse(given);
  const found = [
    ...(result.error ? faultsOf(result.error.issues, given) : []),
    ...crossFaults(soundParts(given), isMap(given) ? given['nodes'] : []),
  ].filter((fault) => !isDoubtful(fault, syntax));
  const placed = found.map((fault): PlacedFault => {
    const from = settings.findLast(({ path }) => isPart(path, fault.path))?.from;
    const offset = file === null ? null : offsetOf(document, fault);
    const what = `${fault.path.join('.') || 'the document'}: ${fault.what}`;
    return { where: from ?? offset ?? nameOf(file), what };
  });
  const all = [...variables.faults, ...syntax, ...placed];
  if (!result.success || all.length > 0) throw invalid(file, all);
  return result.data;
}

/**
 * Why a key cannot have the value that a text means; null if it can.
 * @param beside other keys of its section, such as its mode
 */
export function keyFault(key: string, text: string, beside: object = {}): string | null {
  const path = key.split('.');
  const value = readAllAs(text, path);
  const given = withMode(overlay({ ...beside }, [{ path, value, from: key }]));
  const { error } = configurationSchema.safeParse(given);
  const found = error === undefined ? [] : faultsOf(error.issues, given);
  return found.find((fault) => isPart(path, fault.path))?.what ?? null;
}

/** Reads every value as text or null. The schema decides its type. */
const texts: Parameters<typeof parseDocument>[1] = {
  prettyErrors: false,
  schema: 'failsafe',
  customTags: ['null'],
};

/** No schema here knows the types of Krill's own keys. So YAML decides: 72 is a number, "72" a text. */
function withTypedSettings(written: unknown, file: NamedText | null): unknown {
  const krill = isMap(written) ? written['krill'] : null;
  if (file === null || !isMap(krill) || !isMap(krill['settings'])) return written;
  const { settings } = parseDocument(withPlainQuotes(file.text)).toJS().krill;
  return { ...Object(written), krill: { ...krill, settings } };
}

/** Text processors and web pages replace plain quotes by curly ones. */
const withPlainQuotes = (text: string): string =>
  text.replace(/[“”„‟]/g, '"').replace(/‘([^‘’\n]*)’/g, "'$1'");

/** If a key appears twice, neither value is checked. */
const isDoubtful = (fault: Fault, syntax: readonly SyntaxFault[]): boolean =>
  syntax.some(({ path }) => path !== undefined && isPart(path, fault.path));

/** The valid top-level keys. Rules between them are checked even if other keys are invalid. */
function soundParts(given: unknown): Partial<Configuration> {
  if (!isMap(given)) return {};
  const parts = Object.entries(configurationSchema.shape).flatMap(([key, schema]) => {
    const part = schema.safeParse(given[key]);
    return part.success && part.data !== undefined ? [[key, part.data]] : [];
  });
  return Object.fromEntries(parts) as Partial<Configuration>;
}

const isPart = (whole: KeyPath, path: KeyPath): boolean =>
  whole.every((key, at) => key === path[at]);

/** The default mode of Krill applies if `krill` has other keys but no mode. */
function withMode(given: unknown): unknown {
  if (!isMap(given) || !isMap(given['krill'])) return given;
  return { ...given, krill: { mode: 'own', ...given['krill'] } };
}

/** A mirror has no Krill. So it may have a cluster's file, whose keys about Krill it leaves out. */
function asMirror(given: unknown): unknown {
  if (!isMap(given) || Object(given['publication']).mode !== 'mirror') return given;
  const { krill: _, backup: __, domains, ...others } = given;
  const named = isMap(domains) && 'rrdp' in domains;
  return {
    ...others,
    ...(domains !== undefined && {
      domains: named ? { ...domains, krill: domains['rrdp'] } : domains,
    }),
    backup: { everyHours: 0 },
  };
}

/** @throws UserError for faults that appear only when values are resolved, as endless aliases. */
function plainValue(document: Document.Parsed, file: NamedText | null): unknown {
  try {
    return document.toJS();
  } catch (error) {
    throw invalid(file, [{ where: nameOf(file), what: messageOf(error) }]);
  }
}

/** All keys with their effective values, as a file that can be read again. */
export function configurationYaml(configuration: Configuration): string {
  // A mirror has no use for these.
  const { storage: _s, managers: _m, krill: _k, hold: _h, backup: _b, ...others } = configuration;
  const { serving: _v, publishers: _p, ...ofMirror } = others;
  return stringify(configuration.publication.mode === 'mirror' ? ofMirror : configuration);
}
