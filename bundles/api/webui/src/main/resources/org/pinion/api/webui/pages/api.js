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

/* Requests to the peer that served this page, and to nobody else. They carry the console's session, never the browser's own credentials. */

import {authorization, inOneTab, storedSession, storeSession} from './session.js';

const ROOT = new URL('..', import.meta.url);
const TOKEN_HOURS = 12;
/** An issuer's token is refreshed this long before it expires. */
const REFRESH_MARGIN_MILLIS = 20_000;
/* Pages of other origins cannot send this header, so it identifies the console behind a proxy that rewrites Host. */
const SAME_ORIGIN = {'X-Pinion-Same-Origin': '1'};

let signIn = null;
let asking = null;
let wasSignedIn = false;
let refreshing = null;
let compare = () => {};

/** Takes what asks people for their credentials; it resolves when they have signed in. */
export function whenSignedOut(ask) {
  signIn = ask;
}

export function user() {
  return storedSession()?.user ?? null;
}

/** @returns {'password' | 'token' | 'issuer' | null} how the user has signed in */
export function signInMethod() {
  return storedSession()?.method ?? null;
}

export function signOut() {
  storeSession(null);
}

/** Takes what finds out whether the peer is still of the version that this page is from. */
export function whenStrange(call) {
  compare = call;
}

/** Says that an answer was not as this page knows it. */
export function strange() {
  compare();
}

/** What went wrong, in the peer's own words. */
export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/**
 * An address below the peer's, with parameters; null ones are left out.
 * @param {string} path
 * @param {Record<string, any> | null} [query]
 * @param {boolean} [keepsEmpty] for a change, which the peer has to refuse, because without the parameter it may apply to everything
 */
export function address(path, query, keepsEmpty = false) {
  const url = new URL(path, ROOT);
  for (const [name, value] of Object.entries(query ?? {})) {
    if (value !== null && value !== undefined && (keepsEmpty || value !== '')) {
      url.searchParams.set(name, value);
    }
  }
  return url;
}

/**
 * The values of a form without the optional fields that the user has left blank.
 * @param {Record<string, string>} values
 * @returns {Record<string, string>}
 */
export function filled(values) {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));
}

function basic(name, password) {
  const text = new TextEncoder().encode(`${name}:${password}`);
  return `Basic ${btoa(String.fromCharCode(...text))}`;
}

function unreachable(error) {
  throw error.name === 'AbortError' ? error : new ApiError(0, 'The peer is unreachable. Check that it is running.');
}

async function failure(response) {
  const text = await response.text();
  let message = text;
  try {
    message = JSON.parse(text).message ?? text;
  } catch {
    // a proxy between here and the peer answers as it likes
  }
  return new ApiError(response.status, message || `the peer answered ${response.status}`);
}

/** Exchanges a password, or the token that it gave, for a session. That is renewed after a quarter of its life. */
async function passwordSession(name, credential) {
  const {token} = await callOpenly(`token?expire-in=${TOKEN_HOURS}h`, {}, {Authorization: credential});
  const life = TOKEN_HOURS * 3_600_000;
  return {user: name, method: 'password', authorization: `Bearer ${token}`, refreshAt: Date.now() + life / 4, expiresAt: Date.now() + life};
}

/**
 * Signs in with a password. If only a proxy in front of the peer wants it, it goes with each request.
 * @param {string} name
 * @param {string} password
 * @param {boolean} mayBeProxys whether the peer is not known to check passwords itself
 */
export async function enter(name, password, mayBeProxys) {
  if (password.startsWith('pinion_')) {
    // The API takes a token in place of a password, too. A real password may begin like one.
    const isToken = await enterWithToken(password).then(() => true, () => false);
    if (isToken) {
      return;
    }
  }
  const credential = basic(name, password);
  try {
    storeSession(await passwordSession(name, credential).catch(async (error) => {
      if (!mayBeProxys) {
        throw error;
      }
      await callOpenly('version', undefined, {Authorization: credential});
      return {user: name, method: 'password', authorization: credential};
    }));
  } catch (error) {
    throw error.status === 401 ? new ApiError(401, 'Name or password is wrong.') : error;
  }
}

/**
 * Sends a request that must not lead to the sign-in dialog, because it is part of signing in.
 * @param {string} path
 * @param {object} [json] the body of a POST; without it the request is a GET
 * @param {Record<string, string>} [more] headers
 * @returns {Promise<any>}
 */
export async function callOpenly(path, json, more) {
  const response = await fetch(address(path), {
    credentials: 'omit', cache: 'no-store', headers: {...SAME_ORIGIN, ...(json && {'Content-Type': 'application/json'}), ...more},
    ...(json && {method: 'POST', body: JSON.stringify(json)}),
  }).catch(unreachable);
  if (!response.ok) {
    throw await failure(response);
  }
  return response.json();
}

/**
 * Signs in with a bearer token, once the peer has accepted it.
 * @param {string} token
 * @param {object} [more] further fields of the session
 */
export async function enterWithToken(token, more) {
  if (!/^[!-~]+$/.test(token)) {
    throw new ApiError(401, 'A token has no spaces or special characters.');
  }
  const credential = `Bearer ${token}`;
  const caller = await callOpenly('whoami', undefined, {Authorization: credential});
  storeSession({user: caller.user || 'operator', authorization: credential, method: 'token', ...more});
}

/** Exchanges a code or a refresh token for the issuer's token and the other fields of a session. */
async function askIssuer(grant) {
  const {token, expires_in: seconds, refresh_token: next} = await callOpenly('oidc/token', grant);
  const refreshToken = next || grant.refresh_token;
  const refreshAt = refreshToken ? Date.now() + Math.max(seconds * 500, seconds * 1000 - REFRESH_MARGIN_MILLIS) : undefined;
  return {token, method: 'issuer', issuerName: grant.name, refreshToken, refreshAt, expiresAt: Date.now() + seconds * 1000};
}

/**
 * Signs in with the OpenID Connect issuer.
 * @param {Record<string, string>} grant the issuer's name, and the code with its verifier and redirect URI
 */
export async function enterWithIssuer(grant) {
  const {token, ...fields} = await askIssuer(grant);
  await enterWithToken(token, fields);
}

function isRefreshDue() {
  const {refreshAt, refreshToken} = storedSession() ?? {};
  return authorization() ? Date.now() >= refreshAt : Boolean(refreshAt && refreshToken);
}

async function refresh() {
  const old = storedSession();
  let next;
  try {
    if (old.method === 'issuer') {
      const {token, ...fields} = await askIssuer({name: old.issuerName, refresh_token: old.refreshToken});
      next = {...old, ...fields, authorization: `Bearer ${token}`};
    } else {
      next = await passwordSession(old.user, old.authorization);
    }
  } catch ({status}) {
    next = {...old, refreshAt: status === 401 ? undefined : Date.now() + REFRESH_MARGIN_MILLIS / 4};
  }
  // The user may have signed out meanwhile.
  storedSession()?.authorization === old.authorization && storeSession(next);
}

/** Replaces a token before it expires. All requests and tabs share one refresh, because a refresh token may work only once. */
export async function refreshIfDue() {
  if (isRefreshDue()) {
    refreshing ??= inOneTab(async () => isRefreshDue() && refresh()).finally(() => {
      refreshing = null;
    });
    await refreshing;
  }
}

export function headers(more) {
  const credential = authorization();
  return {...SAME_ORIGIN, ...(credential && {Authorization: credential}), ...more};
}

/** Ends the session, whose credential was refused or has expired, and asks for another. All requests wait for the same dialog. */
export async function askToSignIn() {
  if (!asking) {
    const ended = storedSession();
    ended && storeSession({user: ended.user, method: ended.method});
    asking = signIn(ended !== null).finally(() => {
      asking = null;
    });
  }
  await asking;
}

/** Asks for a sign-in if requests would be refused without one. A refused request would be written to the audit log. */
export async function signInIfRequired() {
  await asking;
  await refreshIfDue();
  if (authorization()) {
    return;
  }
  const offer = await callOpenly('ui/api/sign-in').catch(() => null);
  if (offer?.required && !authorization()) {
    await askToSignIn();
  }
}

/**
 * Sends a request, and returns the response if it has succeeded.
 * @param {string} path
 * @param {RequestInit & {query?: Record<string, unknown> | null}} [options]
 * @returns {Promise<Response>}
 */
export async function send(path, options) {
  const {query, headers: more, ...rest} = options ?? {};
  for (;;) {
    await (storedSession() ? signInIfRequired() : asking);
    if (wasSignedIn && !storedSession()) {
      // The user has signed out, perhaps in another tab, and the request would be refused.
      location.reload();
      return new Promise(() => {});
    }
    wasSignedIn = storedSession() !== null;
    const used = authorization();
    const url = address(path, query, (rest.method ?? 'GET') !== 'GET');
    const response = await fetch(url, {credentials: 'omit', cache: 'no-store', headers: headers(more), ...rest}).catch(unreachable);
    if (response.ok) {
      return response;
    }
    if (response.status !== 401) {
      response.status === 404 && path.startsWith('ui/') && strange();
      throw await failure(response);
    }
    if (used === authorization()) {
      await askToSignIn();
    }
  }
}

/**
 * @param {string} path
 * @param {Record<string, unknown> | null} [query]
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>} one JSON document; null if there is none
 */
export async function get(path, query, signal) {
  const response = await send(path, {query, signal});
  return response.status === 204 ? null : response.json();
}

/**
 * Sends JSON, or no body.
 * @param {string} path
 * @param {{query?: Record<string, unknown>, json?: unknown, method?: string}} [options]
 * @returns {Promise<any>} the response's JSON; null if there is none
 */
export async function post(path, {query, json, method = 'POST'} = {}) {
  const response = await send(path, {
    method, query, ...(json && {body: JSON.stringify(json), headers: {'Content-Type': 'application/json'}}),
  });
  return response.status === 204 ? null : response.json();
}

/** Calls back with each line of a response as it comes. */
export async function eachLine(response, call) {
  if (!response.body) {
    return;
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  try {
    for (;;) {
      const {done, value} = await reader.read();
      if (done) {
        break;
      }
      const lines = (rest + value).split('\n');
      rest = lines.pop();
      for (const line of lines) {
        call(line);
      }
    }
    if (rest) {
      call(rest);
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}
