/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

/* Stores the sign-in for all tabs of this console, until the user signs out or the browser closes. */

/**
 * @typedef {object} Session
 * @property {string} user
 * @property {'password' | 'token' | 'issuer'} method
 * @property {string} [authorization] the header; missing once the session has ended
 * @property {number} [expiresAt] in milliseconds since 1970, if it is known
 * @property {number} [refreshAt] when the credential is due to be replaced
 * @property {string} [issuerName]
 * @property {string} [refreshToken]
 */

/* A proxy can serve several clusters under one origin. */
const KEY = `pinion.session:${new URL('..', import.meta.url).pathname}`;
const LEASE = `${KEY}:refresh`;
const LEASE_MILLIS = 15_000;
const SETTLE_MILLIS = 100;

/** @returns {string} a random mark that is no credential; it is a session cookie, so it changes when the browser has closed */
function browserRun() {
  const read = () => document.cookie.match(/(?:^|; )pinion-browser=(\d+)/)?.[1] ?? '';
  if (!read()) {
    document.cookie = `pinion-browser=${crypto.getRandomValues(new Uint32Array(1))}; Path=/; SameSite=Lax`;
  }
  return read();
}

/** @returns {Session | null} */
export function storedSession() {
  try {
    const stored = JSON.parse(sessionStorage.getItem(KEY) ?? localStorage.getItem(KEY) ?? 'null');
    if (!stored || stored.browserRun === browserRun()) {
      return stored;
    }
  } catch {
    // An unreadable session is deleted like an outdated one.
  }
  storeSession(null);
  return null;
}

/** @param {Session | null} session */
export function storeSession(session) {
  // A proxy's password cannot be exchanged for a token, and stays in its tab.
  const [used, other] = session?.authorization?.startsWith('Basic ') ? [sessionStorage, localStorage] : [localStorage, sessionStorage];
  other.removeItem(KEY);
  session ? used.setItem(KEY, JSON.stringify({...session, browserRun: browserRun()})) : used.removeItem(KEY);
}

/** @returns {string | undefined} the header Authorization, unless the session has ended */
export function authorization() {
  const session = storedSession();
  return Date.now() < (session?.expiresAt ?? Infinity) ? session?.authorization : undefined;
}

/**
 * @param {() => void} call runs when another tab has signed in or out, or has replaced the credential
 * @param {AbortSignal} [signal]
 */
export function whenChangedElsewhere(call, signal) {
  addEventListener('storage', ({key}) => (key === KEY || key === null) && call(), {signal});
}

/**
 * Runs a task in one tab at a time. This is a lease in the storage, because pages over plain HTTP have no Web Locks.
 * @param {() => Promise<void>} task
 */
export async function inOneTab(task) {
  let mine = '';
  while (localStorage.getItem(LEASE) !== mine) {
    if (Math.abs(Date.now() - parseInt(localStorage.getItem(LEASE) ?? '0', 10)) > LEASE_MILLIS) {
      mine = `${Date.now()} ${Math.random()}`;
      localStorage.setItem(LEASE, mine);
    }
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MILLIS));
  }
  const release = () => localStorage.getItem(LEASE) === mine && localStorage.removeItem(LEASE);
  addEventListener('pagehide', release);
  try {
    await task();
  } finally {
    removeEventListener('pagehide', release);
    release();
  }
}
