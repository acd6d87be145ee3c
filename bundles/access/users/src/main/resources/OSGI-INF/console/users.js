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

/* Users, their usage and their tokens: everybody’s for administrators, and one’s own for the others. */

import {get} from '../api.js';
import {every} from '../cluster.js';
import {button, h, show} from '../dom.js';
import {hasRole, may, me} from '../identity.js';
import {list} from '../lists.js';
import {actionButtons, actions, badge, meter, note, panel, table} from '../panel.js';
import {redraw} from '../redraw.js';
import {ago, bytes, count, moment} from '../text.js';
import {addUser, createToken, removeUser, setQuota} from './user-dialogs.js';

/** @typedef {{id: string, name: string, user: string, role: string, all_pins: boolean, publish?: string, state: string, expires?: string, last_used?: string, parent?: string}} Token */
/** @typedef {{user: string, trash_bytes?: number, bytes: number, max_bytes: number, pins: number, max_pins: number, unfinished: number, max_unfinished: number}} Quota */

const REFRESH_SECONDS = 30;
const MAX_ROWS = 100;
const DEFAULT_QUOTA = '*';
const RESOURCES = [['Size', 'bytes', bytes], ['Pins', 'pins', count], ['Unfinished', 'unfinished', count]];

/**
 * The columns that show usage against the limits.
 * @template T
 * @param {(row: T) => Quota | undefined} quotaOf
 * @returns {Record<string, (row: T) => unknown>}
 */
function usageColumns(quotaOf) {
  return Object.fromEntries(RESOURCES.map(([title, key, format]) => [title, (row) => {
    const {[key]: used, [`max_${key}`]: allowed} = quotaOf(row) ?? {};
    if (used === undefined || allowed < 0) {
      return used === undefined ? '–' : format(used);
    }
    const percent = allowed === 0 ? 100 : 100 * used / allowed;
    const trash = key === 'bytes' ? quotaOf(row)?.trash_bytes : 0;
    return [`${format(used)} of ${format(allowed)}`, meter(percent, title, percent >= 100 ? 'bad' : percent >= 80 ? 'warn' : undefined),
      Boolean(trash) && h('span', {class: trash >= allowed ? 'wrong' : 'quiet'}, `${format(trash)} in the trash`)];
  }]));
}

/**
 * @param {Token[]} tokens
 * @param {import('../panel.js').Action} action
 * @returns {HTMLElement}
 */
function tokenTable(tokens, action) {
  const isInUse = (token) => token.id === me.attributes?.['token-id'];
  const parentName = (token) => tokens.find(({id}) => id === token.parent)?.name ?? 'the token that created it';
  const derivedFrom = (token) => tokens.filter(({parent}) => parent === token.id).map(({name}) => name).join(', ');
  return table(tokens, {
    Name: (token) => [h('b', {class: 'break'}, token.name), isInUse(token) && ' (in use here)', token.parent && h('span', {class: 'quiet'}, ` ends with ${parentName(token)}`)],
    ...(hasRole('admin') && {User: (token) => h('span', {class: 'break'}, token.user)}),
    Role: (token) => [token.role, token.all_pins && ', reads all pins', token.publish && `, publishes ${token.publish}`],
    Expires: (token) => token.state === 'expired' ? badge('expired', {expired: 'warn'}) : token.expires ? moment(token.expires) : 'Never',
    'Last used': (token) => token.last_used ? ago(token.last_used) : 'Never',
    Actions: (token) => (hasRole('own') || isInUse(token)) && action('Revoke', {
      method: 'DELETE', path: `tokens/${token.id}`, query: {user: token.user}, subject: `the token ${token.name}`,
      warning: `${isInUse(token) ? 'You are signed in with this token. ' : ''}Programs that use it lose their access at once. ` +
          `All that it has created ends too: access keys, links, invitations, webhooks and tokens${derivedFrom(token) && `, such as ${derivedFrom(token)}`}. ` +
          'This cannot be undone.',
    }),
  }, 'There are no tokens.');
}

/**
 * @param {{status: number}} error
 * @returns {never[]} no rows, if the bundle that has them is not installed
 */
function unlessAbsent(error) {
  if (error.status !== 404) {
    throw error;
  }
  return [];
}

/** @param {{root: HTMLElement, signal: AbortSignal}} view */
export function users({root, signal}) {
  let known = {accounts: [], quotas: new Map(), tokens: []};
  const problem = h('div');
  const [userRows, tokenRows] = [0, 1].map(() => h('div', {class: 'panel-body'}, h('p', {class: 'quiet'}, 'Loading…')));
  const filter = h('input', {type: 'search', placeholder: 'Find a user', 'aria-label': 'Find a user', oninput: () => draw()});
  const action = actionButtons(() => refresh());
  const opens = (label, open, options) => button(label, {kind: 'small', ...options, onclick: () => open().then(refresh)});
  const more = (rows) => rows.length > MAX_ROWS && note(`${count(rows.length - MAX_ROWS)} more are not shown; search for a user`);

  const draw = () => {
    const {accounts, quotas, tokens} = known;
    const matches = (name) => name.toLowerCase().includes(filter.value.trim().toLowerCase());
    const added = new Set(accounts.map(({name}) => name));
    // Removed users and those of an issuer have no account, but may have pins.
    const names = [...new Set([...added, ...quotas.keys()])].filter((name) => name !== DEFAULT_QUOTA && matches(name));
    const unused = quotas.has(DEFAULT_QUOTA) ? {...quotas.get(DEFAULT_QUOTA), bytes: 0, pins: 0, unfinished: 0} : undefined;
    redraw(userRows, table(names.slice(0, MAX_ROWS), {
      Name: (name) => [h('a', {class: 'break', href: `#/pins?owner=${encodeURIComponent(`request:${name}`)}`}, name), !added.has(name) && !name.includes(':') && [' ', badge('removed', {})]],
      ...usageColumns((name) => quotas.get(name) ?? unused),
      Actions: (name) => actions(
          added.has(name) && opens('New token', () => createToken(name), {'aria-label': `New token for ${name}`}),
          opens('Quota', () => setQuota(name), {'aria-label': `Quota of ${name}`}),
          added.has(name) && opens('Remove', () => removeUser(name), {'aria-label': `Remove ${name}`})),
    }, filter.value ? 'No user matches.' : 'There are no users yet. Add one, and then give them a token.'), more(names));
    const shown = tokens.filter((token) => matches(token.user));
    redraw(tokenRows, tokenTable(shown.slice(0, MAX_ROWS), action), more(shown));
  };
  const card = (title, body) => h('section', {class: 'card panel', 'aria-label': title}, h('header', null, h('h2', null, title)), body);
  show(root,
      h('div', {class: 'title'}, h('h1', null, 'Users'), actions(
          opens('Default quota', () => setQuota(DEFAULT_QUOTA), {kind: null}), opens('Add a user', addUser, {kind: null, icon: 'add'}))),
      problem, h('div', {class: 'tools'}, filter), card('Users', userRows), card('Tokens', tokenRows));
  const refresh = every(signal, REFRESH_SECONDS, async () => {
    const [accounts, quotas, tokens] = await Promise.all([list('users', null, signal), list('quotas', null, signal).catch(unlessAbsent), list('tokens', null, signal)]);
    known = {accounts, quotas: new Map(quotas.map((quota) => [quota.user, quota])), tokens};
    draw();
  }, problem);
}

/** @param {{root: HTMLElement, signal: AbortSignal}} view */
export function account({root, signal}) {
  show(root,
      h('div', {class: 'title'}, h('div', null, h('h1', null, 'Account'),
          h('p', {class: 'quiet break'}, 'You are signed in as ', h('b', null, me.user), ` with the role ${me.role}.`)),
          may('tokens') && actions(button('New token', {icon: 'add', onclick: () => createToken(me.user)}))),
      panel('Usage', signal, async () => [table([await get(`quotas/${encodeURIComponent(me.user)}`, null, signal)], usageColumns((quota) => quota), '')]),
      panel('Tokens', signal, async (action) => [
        tokenTable(await list('tokens', null, signal), action),
        note(`${may('tokens') ? '' : 'Ask an administrator for a new token. '}Tokens that permit more than your current sign-in are not listed`),
      ]));
}
