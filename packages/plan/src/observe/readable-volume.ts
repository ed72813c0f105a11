import { messageOf, onVolume, type Ports, until } from '@krillmanager/core';

const readableTimeoutMs = 60_000;

/**
 * Returns the same ports (adapters) with a stricter `mount`.
 *
 * A GlusterFS volume without quorum still reports its free space, so the usual probe says that it
 * answers. With these ports, `state` says so only if files can be read, and `mount` waits for that.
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
          timeoutMs: readableTimeoutMs,
          what: 'the volume to be readable',
          hint: 'see "gluster volume status", then run this command again',
        });
      },
    },
  };
}

/**
 * GlusterFS fails with ENOTCONN if too few bricks are up. A child process accesses the volume, so
 * that code arrives only as a part of the message.
 */
export const lacksQuorum = (error: unknown): boolean => messageOf(error).includes('ENOTCONN');
