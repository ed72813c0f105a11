import { type Document, Lexer, parseDocument, stringify } from 'yaml';
import { isObject } from '../../base/canonical-json.ts';
import { messageOf } from '../../base/user-error.ts';
import { type Configuration, configurationSchema } from '../schema.ts';
import {
  invalid,
  type LocatedError,
  type NamedText,
  nameOf,
  offsetOf,
  type SyntaxFault,
  syntaxFaults,
} from './located-errors.ts';
import { environmentSettings, overlay, readAllAs, type Setting } from './overrides.ts';
import type { KeyPath, SettingError } from './schema-tree.ts';
import { crossFaults, faultsOf } from './setting-errors.ts';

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
 * @throws UserError that names the faults at once, each with its source: file, line and column, or the
 * variable or flag that it came from.
 */
export function parseConfiguration(sources: ConfigurationSources): Configuration {
  const { file, environment = {}, flags = [], defaults = {} } = sources;
  refuseHuge(file);
  const document = parseDocument(withPlainQuotes(file?.text ?? '{}'), textOnlyOptions);
  const syntaxErrors = syntaxFaults(document);
  const fatalErrors = syntaxErrors.filter(({ readable }) => !readable);
  if (fatalErrors.length > 0) throw invalid(file, fatalErrors);
  const fileValues = withTypedSettings(readAllAs(plainValue(document, file), []), file);
  const variables = environmentSettings(environment);
  const settings = [...variables.settings, ...flags];
  const baseValues = isObject(fileValues) ? { ...defaults, ...fileValues } : fileValues;
  const values = asMirror(withMode(overlay(baseValues, settings)));
  const result = configurationSchema.safeParse(values);
  const faults = [
    ...(result.error ? faultsOf(result.error.issues, values) : []),
    ...crossFaults(validSections(values), isObject(values) ? values['nodes'] : []),
  ].filter((fault) => !isInDuplicateKey(fault, syntaxErrors));
  const locatedFaults = faults.map((fault): LocatedError => {
    const from = settings.findLast(({ path }) => isPrefix(path, fault.path))?.from;
    const offset = file === null ? null : offsetOf(document, fault);
    const what = `${fault.path.join('.') || 'the document'}: ${fault.what}`;
    return { where: from ?? offset ?? nameOf(file), what };
  });
  const allFaults = [...variables.faults, ...syntaxErrors, ...locatedFaults];
  if (!result.success || allFaults.length > 0) throw invalid(file, allFaults);
  return result.data;
}

/** Limits for a file, counted in YAML tokens. Parsing and locating faults take quadratic time. */
const sizeLimits = [
  { what: 'keys', tokens: [':', '?'], max: 1000 },
  { what: 'list items', tokens: ['-', ','], max: 20_000 },
];

function refuseHuge(file: NamedText | null): void {
  for (const { what, tokens, max } of sizeLimits) {
    const found = Iterator.from(new Lexer().lex(file?.text ?? '')).filter((token) =>
      tokens.includes(token),
    );
    if (found.drop(max).next().done) continue;
    const problem = `has more than ${max.toLocaleString('en')} ${what}: is it another program's file?`;
    throw invalid(file, [{ where: nameOf(file), what: problem }]);
  }
}

/**
 * Why a key cannot have the value that a text means; null if it can.
 * @param siblings other keys of its section, such as its mode
 */
export function keyFault(key: string, text: string, siblings: object = {}): string | null {
  const path = key.split('.');
  const value = readAllAs(text, path);
  const values = withMode(overlay({ ...siblings }, [{ path, value, from: key }]));
  const { error } = configurationSchema.safeParse(values);
  const faults = error === undefined ? [] : faultsOf(error.issues, values);
  return faults.find((fault) => isPrefix(path, fault.path))?.what ?? null;
}

/** Reads every value as text or null. The schema decides its type. */
const textOnlyOptions: Parameters<typeof parseDocument>[1] = {
  prettyErrors: false,
  schema: 'failsafe',
  customTags: ['null'],
};

/** No schema here knows the types of Krill's own keys. So YAML decides: 72 is a number, "72" a text. */
function withTypedSettings(fileValues: unknown, file: NamedText | null): unknown {
  const krill = isObject(fileValues) ? fileValues['krill'] : null;
  if (file === null || !isObject(krill) || !isObject(krill['settings'])) return fileValues;
  const { settings } = parseDocument(withPlainQuotes(file.text)).toJS().krill;
  return { ...Object(fileValues), krill: { ...krill, settings } };
}

/** Text processors and web pages replace plain quotes by curly ones. */
const withPlainQuotes = (text: string): string =>
  text.replace(/[“”„‟]/g, '"').replace(/‘([^‘’\n]*)’/g, "'$1'");

/** If a key appears twice, neither value is checked. */
const isInDuplicateKey = (fault: SettingError, syntaxErrors: readonly SyntaxFault[]): boolean =>
  syntaxErrors.some(({ path }) => path !== undefined && isPrefix(path, fault.path));

/** The valid top-level keys. Rules between them are checked even if other keys are invalid. */
function validSections(values: unknown): Partial<Configuration> {
  if (!isObject(values)) return {};
  const parts = Object.entries(configurationSchema.shape).flatMap(([key, schema]) => {
    const part = schema.safeParse(values[key]);
    return part.success && part.data !== undefined ? [[key, part.data]] : [];
  });
  return Object.fromEntries(parts) as Partial<Configuration>;
}

const isPrefix = (prefix: KeyPath, path: KeyPath): boolean =>
  prefix.every((key, at) => key === path[at]);

/** The default mode of Krill applies if `krill` has other keys but no mode. */
function withMode(values: unknown): unknown {
  if (!isObject(values) || !isObject(values['krill'])) return values;
  return { ...values, krill: { mode: 'own', ...values['krill'] } };
}

/** A mirror has no Krill. It may reuse a cluster's file, so the keys for Krill and its backups are ignored. */
function asMirror(values: unknown): unknown {
  if (!isObject(values) || Object(values['publication']).mode !== 'mirror') return values;
  const { krill: _, backup: __, domains, ...others } = values;
  const hasRrdpDomain = isObject(domains) && 'rrdp' in domains;
  return {
    ...others,
    ...(domains !== undefined && {
      domains: hasRrdpDomain ? { ...domains, krill: domains['rrdp'] } : domains,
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
  // The output for a mirror omits the sections that only a cluster uses.
  const { storage: _s, managers: _m, krill: _k, hold: _h, backup: _b, ...others } = configuration;
  const { serving: { limitUnsentData } = {}, publishers: _p, ...shared } = others;
  const mirrorKeys = {
    ...shared,
    ...(limitUnsentData !== undefined && { serving: { limitUnsentData } }),
  };
  return stringify(configuration.publication.mode === 'mirror' ? mirrorKeys : configuration);
}
