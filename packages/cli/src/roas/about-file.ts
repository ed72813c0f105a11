import { UserError } from '@krillmanager/core';

/** The readers speak of "the file". Where a command has several, this names the one that is wrong. */
export async function aboutFile<T>(name: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof UserError) error.message = `${name}: ${error.message}`;
    throw error;
  }
}
