import { readFile, writeFile } from 'node:fs/promises';

const pathOf = (name: string): string => `/proc/sys/${name.replaceAll('.', '/')}`;

/** The kernel's numeric settings, by names such as net.ipv4.tcp_migrate_req. A reboot resets them. */
export const sysctl = {
  read: async (name: string): Promise<number> => Number(await readFile(pathOf(name), 'utf8')),
  write: (name: string, value: number): Promise<void> => writeFile(pathOf(name), String(value)),
};
