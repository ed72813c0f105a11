/*
 * The agent may not see which process owns a socket. So a port counts as taken if it has a listener while
 * its service is down, both before and after the kernel's table was read.
 *
 * A service without its port crashes and restarts, and runs for some seconds each time. So the port stays
 * taken until its listener is gone, or the service has outlasted such a start.
 */
import { allRoles, type ContainerState, isFresh } from '@krillmanager/core';
import { portsOf } from '@krillmanager/machine/facts/node-facts';
import { hasSettings, settingsOf, type Task } from '@krillmanager/tasks';
import { checkFacts } from '../server/server-checks.ts';
import type { TaskPorts } from '../task-ports.ts';

/** A service that has run this long has its ports: NGINX gives up binding after 2.5 s. */
const startMs = 10_000;

/** Finds another program on a port of NGINX or rsyncd. It reads nothing while both run. */
export function checkServingPorts({ containers, clock, network: { listening } }: TaskPorts): Task {
  let takenPorts: readonly number[] = [];
  return {
    name: 'serving-ports',
    roles: allRoles,
    everyMs: 1000,
    isNeeded: (view) => hasSettings(view) && view.containers !== null,
    run: async (view) => {
      const portsOfAll = (services: readonly { readonly name: string }[]) =>
        portsOf(
          services.map(({ name }) => name),
          settingsOf(view),
        );
      const stableServices = (view.containers ?? []).filter(
        ({ running, startedAtMs }) => running && !isFresh(clock.now() - startedAtMs, startMs),
      );
      const suspectPorts = portsOfAll(view.localState.serving?.spec.containers ?? []).filter(
        (port) => !portsOfAll(stableServices).includes(port),
      );
      if (suspectPorts.length === 0) {
        takenPorts = [];
        return {};
      }
      const before = await containers.list();
      const listeningPorts = await listening();
      const ownPorts = portsOfAll(mayHaveListened(before, await containers.list()));
      takenPorts = suspectPorts.filter(
        (port) =>
          listeningPorts.includes(port) && (!ownPorts.includes(port) || takenPorts.includes(port)),
      );
      return checkFacts(view, { takenPorts });
    },
  };
}

/** The containers that ran at either listing, or were started between the two. */
const mayHaveListened = (before: readonly ContainerState[], after: readonly ContainerState[]) =>
  [...before, ...after].filter(
    ({ id, running, startedAtMs }) =>
      running || !before.some((each) => each.id === id && each.startedAtMs === startedAtMs),
  );
