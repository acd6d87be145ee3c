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

/* The building blocks of the Maintenance view: cards that refresh themselves, tables, and buttons that call an endpoint. */

import {ApiError} from './api.js';
import {every, learnNames} from './cluster.js';
import {button, confirm, h, say} from './dom.js';
import {showFailures} from './failures.js';
import {eachItem} from './lists.js';
import {redraw} from './redraw.js';
import {sentence, short} from './text.js';

const REFRESH_SECONDS = 5;

/** @typedef {Node | string | number | false | null | undefined} Child */
/**
 * @typedef {object} Call
 * @property {string} method
 * @property {string} path
 * @property {Record<string, unknown>} [query]
 * @property {string} [needs] the least role; the button is hidden from lower ones
 * @property {string} [warning] asks for confirmation with this text
 * @property {string} [subject] the peer or pin that the confirmation names
 * @property {string} [done] reports success; by default the last message of the response does
 * @property {(items: object[]) => string[]} [failedPeers] the names of the peers on which the response says that the call failed
 * @property {(items: object[]) => {name: string, message: string}[]} [refused] what the response of a failed call names as left undone, with the reasons
 */
/** @typedef {(label: string, call: Call) => HTMLElement} Action makes a button that calls an endpoint */

/**
 * @param {() => void} refresh runs after each call
 * @returns {Action}
 */
export function actionButtons(refresh) {
  return (label, call) => button(label, {kind: 'small', 'data-needs': call.needs, onclick: async (event) => {
    const control = event.currentTarget;
    if (call.warning && !await confirm(`${label}${call.subject ? ` ${call.subject}` : ''}?`, call.warning, label)) {
      return;
    }
    control.disabled = true;
    await run(label, call);
    control.disabled = false;
    refresh();
  }});
}

/**
 * A card that draws itself again every few seconds.
 * @param {string} title
 * @param {AbortSignal} signal
 * @param {(action: Action) => Promise<(Child | Child[])[]>} draw
 * @returns {HTMLElement}
 */
export function panel(title, signal, draw) {
  const problem = h('div');
  const body = h('div', {class: 'panel-body'}, h('p', {class: 'quiet'}, 'Loading…'));
  const action = actionButtons(() => refresh());
  const refresh = every(signal, REFRESH_SECONDS, async (first) => {
    first && await learnNames(signal);
    redraw(body, await draw(action).catch(unlessAbsent));
  }, problem);
  return h('section', {class: 'card panel', 'aria-label': title}, h('header', null, h('h2', null, title)), problem, body);
}

/**
 * @param {unknown} error
 * @returns {Child[]}
 */
function unlessAbsent(error) {
  if (error instanceof ApiError && error.status === 404) {
    return [note('The bundle that provides this is not running on this peer.')];
  }
  if (error instanceof ApiError && error.status === 403) {
    return [note('Your role does not include this.')];
  }
  throw error;
}

/**
 * Calls an endpoint and reports the result. Leaving the view does not abort the call, which would stop it halfway.
 * @param {string} label
 * @param {Call} call
 */
async function run(label, {method, path, query, done, failedPeers, refused}) {
  const items = [];
  try {
    await eachItem(path, query, undefined, (item) => items.push(item), method);
    const failed = failedPeers?.(items) ?? [];
    if (failed.length > 0) {
      say(`“${label}” failed on ${failed.join(', ')}. The other peers are not affected.`, 'bad');
    } else {
      say(done ?? sentence(items.at(-1)?.message ?? 'done'));
    }
  } catch (error) {
    // The console has no equivalent of the command's flag.
    const withoutFlag = (/** @type {string} */ message) => message.replace(/; --(force|partial) .*/, '');
    const failures = refused?.(items) ?? [];
    if (failures.length > 0) {
      showFailures(sentence(error.message), failures.map(({name, message}) => ({name, message: withoutFlag(message)})));
    } else {
      say(sentence(withoutFlag(error.message)), 'bad');
    }
  }
}

/**
 * A table whose rows become cards on a phone.
 * @template T
 * @param {T[]} rows
 * @param {Record<string, (row: T) => Child | Child[]>} columns by heading
 * @param {Child | Child[]} empty what to say if there are no rows
 * @returns {HTMLElement}
 */
export function table(rows, columns, empty) {
  const all = Object.entries(columns);
  return rows.length === 0 ? h('p', {class: 'empty'}, empty) : h('table', null,
      h('thead', null, h('tr', null, all.map(([title]) => h('th', {scope: 'col'}, title)))),
      h('tbody', null, rows.map((row) => h('tr', {'data-key': row.cid ?? row.peer?.id ?? row.peer},
          all.map(([title, cell]) => h('td', {'data-title': title}, h('div', null, cell(row))))))));
}

/**
 * @param {string} state
 * @param {Record<string, string>} kinds good, busy, warn or bad by state; any other state is idle
 * @returns {HTMLElement}
 */
export function badge(state, kinds) {
  return h('span', {class: 'badge', 'data-kind': kinds[state] ?? 'idle'}, state.replaceAll('_', ' '));
}

/**
 * @param {string | undefined} text
 * @returns {HTMLElement | false}
 */
export function note(text) {
  return Boolean(text) && h('p', {class: 'quiet'}, sentence(text));
}

/**
 * Hides a technical message until the user asks for it.
 * @param {string | undefined} text
 * @returns {HTMLElement | false}
 */
export function details(text) {
  return Boolean(text) && h('details', null, h('summary', null, 'Details'), note(text));
}

/**
 * @param {{fill_percent: number, available: number}} usage a line of GET /usage
 * @returns {string | undefined} the colour of a storage meter; none while there is enough free space
 */
export function fillKind({fill_percent: percent, available}) {
  return available === 0 || percent >= 95 ? 'bad' : percent >= 80 ? 'warn' : undefined;
}

/**
 * @param {...Child} children
 * @returns {HTMLElement}
 */
export function actions(...children) {
  return h('div', {class: 'actions'}, children);
}

/**
 * Links to the tabs of a view, which is shown at `#/VIEW/TAB`.
 * @param {string} view
 * @param {[string, string][]} titles by the name of each tab
 * @param {string} current
 * @returns {HTMLElement}
 */
export function tabs(view, titles, current) {
  return h('div', {class: 'chips tabs', role: 'group', 'aria-label': 'Tabs'}, titles.map(([name, title]) => h('button', {
    type: 'button', 'aria-pressed': String(name === current), onclick: () => {
      location.hash = `#/${view}/${name}`;
    },
  }, title)));
}

/**
 * @param {{cid: string, name?: string}} pin
 * @returns {HTMLElement}
 */
export function pinLink({cid, name}) {
  return h('a', {href: `#/pins/${encodeURIComponent(cid)}`, title: cid}, name || short(cid));
}

/**
 * @param {number} percent
 * @param {string} label for screen readers
 * @param {string} [kind] warn or bad
 * @returns {HTMLElement}
 */
export function meter(percent, label, kind) {
  return h('span', {class: 'fill', 'data-kind': kind}, h('progress', {max: 100, value: percent, 'aria-label': label}), `${Math.round(percent)}%`);
}

/**
 * @param {string[]} silent the names of the peers that did not respond
 * @returns {HTMLElement | false}
 */
export function incomplete(silent) {
  return note(`This list may be incomplete, because there was no response from ${silent.join(', ')}.`);
}
