import { UserError } from '../base/user-error.ts';
import { parseConfiguration } from '../config/parse/parse-configuration.ts';
import { serviceSettings } from '../config/service-settings.ts';

/** A configuration file without any optional key. */
export const smallest = `domains:
  krill: krill.example.net
  rrdp: rrdp.example.net
  rsync: rsync.example.net
krill:
  mode: own
tls:
  mode: private
`;

/** The service settings that result from a file. */
export const parse = (text: string) =>
  serviceSettings(parseConfiguration({ file: { name: 'km.yaml', text } }));

/** The error for an invalid file. */
export function fault(text: string): UserError {
  try {
    parse(text);
  } catch (error) {
    if (error instanceof UserError) return error;
    throw error;
  }
  throw new Error('it was taken for valid');
}

/** The lines of the message, each "file:line:column …". */
export const faults = (text: string): readonly string[] =>
  fault(text)
    .message.split('\n')
    .slice(1)
    .map((line) => line.trim());
