// Answers of the server that are read again and again, for as long as the page draws them.
import { draw, request } from './page.js';

/**
 * @template T
 * @typedef {{ value?: T, problem?: string }} Answer Neither is set until the first answer has arrived.
 */

/**
 * Returns a function for a view to call whenever it is drawn. It gives the latest answer for a path, and asks again
 * once that answer is older than the interval, in milliseconds.
 * @template T
 * @returns {(path: string, interval: number) => Answer<T>}
 */
export function polled() {
  /** @type {Answer<T> & { path: string, readAt: number, isLoading?: boolean }} */
  let latest = { path: '', readAt: -Infinity };

  async function read() {
    const mine = latest; // The user may open another view meanwhile.
    mine.isLoading = true;
    const { value, problem } = await request(mine.path);
    Object.assign(mine, { isLoading: false, readAt: performance.now(), value, problem });
    draw();
  }

  return (path, interval) => {
    if (latest.path !== path) latest = { path, readAt: -Infinity };
    if (!latest.isLoading && performance.now() - latest.readAt >= interval) read();
    return latest;
  };
}
