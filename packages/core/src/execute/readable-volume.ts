import { messageOf } from '../model/user-error.ts';
import { onVolume } from '../paths.ts';
import type { Ports } from '../ports/ports.ts';
import { until } from './until.ts';

const readableMs = 60_000;

/**
 * A volume without its quorum still tells its free space, so its mount seems to answer. Here it
 * answers only if it can be read, and a mount waits for that.
 */
export function requireReadable<P extends Pick<Ports, 'mount' | 'files' | 'clock'>>(ports: P): P {
  const { mount, files, clock } = ports;
  const isReadable = (): Promise<boolean> =>
    Promise.all([files.read(onVolume.cluster), files.read(onVolume.settings)]).then(
      () => true,
      () => false,
    );
  return {
    ...ports,
    mount: {
      ...mount,
      state: async () => {
        const state = await mount.state();
        return { ...state, answering: state.answering && (await isReadable()) };
      },
      mount: async (volume: string) => {
        await mount.mount(volume);
        await until(isReadable, {
          clock,
          timeoutMs: readableMs,
          what: 'the volume to be readable',
          hint: 'see "gluster volume status", then run this command again',
        });
      },
    },
  };
}

/** Another process reads the volume, so only the words of the system's error arrive. */
export const lacksQuorum = (error: unknown): boolean => messageOf(error).includes('ENOTCONN');
