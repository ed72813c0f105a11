import {
  allRoles,
  limitsUnsentData,
  minuteMs,
  paths,
  rootOnly,
  unsentBytes,
} from '@krillmanager/core';
import { hasSettings, settingsOf, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

const setting = 'net.ipv4.tcp_notsent_lowat';
/** The kernel's default. */
const unlimited = 2 ** 32 - 1;
/** Above this, the socket buffers of all admitted downloads no longer fit in NGINX's memory beside full spools. */
const largestSafeBytes = 2 * unsentBytes;
/** Marks that the agent has set the value, and not the operator. A reboot clears both. */
const marker = `${paths.run}/unsent-data-limited`;

/**
 * Bounds the data that waits in the socket of a slow client. NGINX has no directive for that, and
 * the containers share the server's network, so it is a setting of the whole server.
 */
export const limitUnsentData = ({ local, server: { sysctl } }: TaskPorts): Task => ({
  name: 'unsent-data',
  roles: allRoles,
  everyMs: minuteMs,
  isNeeded: hasSettings,
  dependsOn: (view) => String(limitsUnsentData(settingsOf(view))),
  run: async (view) => {
    const isWanted = limitsUnsentData(settingsOf(view));
    const currentBytes = await sysctl.read(setting);
    if (isWanted && currentBytes === unlimited) {
      await local.write(marker, '', rootOnly);
      await sysctl.write(setting, unsentBytes);
    } else if (!isWanted && (await local.read(marker)) !== null) {
      if (currentBytes === unsentBytes) await sysctl.write(setting, unlimited);
      await local.remove(marker);
    }
    const bytes = await sysctl.read(setting);
    if (bytes <= largestSafeBytes) return {};
    const cause =
      bytes === unlimited ? 'serving.limitUnsentData is false' : `${setting} is ${bytes}`;
    return {
      notes: [
        `${cause}, so slow downloads can exhaust the memory of NGINX and rsyncd: set ${setting} to ${unsentBytes}`,
      ],
    };
  },
});
