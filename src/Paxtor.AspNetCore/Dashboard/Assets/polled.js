// Answers of the server that are read again and again, for as long as the page draws them.
import { draw, request } from './page.js';

/**
 * @template T
 * @typedef {{ value?: T, problem?: string }} Answer Neither is set until the first answer has arrived.
 */

/**
 * Returns a function for a view to call whenever it is drawn. It gives the latest answer for a path, and asks again
 * once that answer is old enough. A slow answer lasts longer, so that an open page puts little load on the store.
 * @template T
 * @returns {(path: string) => Answer<T>}
 */
export function polled() {
  /** @type {Answer<T> & { path: string, staleAt: number, isLoading?: boolean }} */
  let latest = { path: '', staleAt: 0 };

  async function read() {
    const mine = latest; // The user may open another view meanwhile.
    mine.isLoading = true;
    const askedAt = performance.now();
    const { value, problem } = await request(mine.path);
    const life = Math.min(Math.max(1500, 10 * (performance.now() - askedAt)), 20_000);
    Object.assign(mine, { isLoading: false, staleAt: performance.now() + life, value, problem });
    draw();
  }

  return (path) => {
    if (latest.path !== path) latest = { path, staleAt: 0 };
    if (!latest.isLoading && performance.now() >= latest.staleAt) read();
    return latest;
  };
}
