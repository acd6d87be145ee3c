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
import {every} from './cluster.js';
import {button, confirm, h, say, show} from './dom.js';
import {eachItem} from './lists.js';
import {short} from './text.js';

const REFRESH_SECONDS = 5;

/** @typedef {Node | string | number | false | null | undefined} Child */
/** @typedef {{method: string, path: string, query?: Record<string, unknown>, warning?: string, done?: string}} Call */
/** @typedef {(label: string, call: Call) => HTMLElement} Action makes a button that refreshes its card after the call */

/**
 * A card that draws itself again every few seconds.
 * @param {string} title
 * @param {AbortSignal} signal
 * @param {(action: Action) => Promise<(Child | Child[])[]>} draw
 * @returns {HTMLElement}
 */
export function panel(title, signal, draw) {
  const problem = h('div');
  const body = h('div', {class: 'panel-body'});
  let drawn = '';
  /** @type {Action} */
  const action = (label, call) => button(label, {kind: 'small', onclick: async (event) => {
    const control = event.currentTarget;
    if (call.warning && !await confirm(`${label}?`, call.warning, label)) {
      return;
    }
    control.disabled = true;
    await run(call, signal);
    control.disabled = false;
    refresh();
  }});
  const refresh = every(signal, REFRESH_SECONDS, async () => {
    const next = h('div', null, await draw(action).catch(unlessAbsent));
    // Replacing unchanged content would take the focus from a button.
    if (next.innerHTML !== drawn) {
      drawn = next.innerHTML;
      show(body, [...next.childNodes]);
    }
  }, problem);
  return h('section', {class: 'card panel', 'aria-label': title}, h('header', null, h('h2', null, title)), problem, body);
}

/**
 * @param {unknown} error
 * @returns {Child[]}
 */
function unlessAbsent(error) {
  if (error instanceof ApiError && error.status === 404) {
    return [note('The bundle for this is not running on this peer.')];
  }
  throw error;
}

/**
 * Calls an endpoint and shows its last message, or its error.
 * @param {Call} call
 * @param {AbortSignal} signal
 */
async function run({method, path, query, done}, signal) {
  let message = 'Done';
  try {
    await eachItem(path, query, signal, (item) => {
      message = item.message ?? message;
    }, method);
    say(done ?? message);
  } catch (error) {
    signal.aborted || say(error.message, 'bad');
  }
}

/**
 * A table whose rows become cards on a phone.
 * @template T
 * @param {T[]} rows
 * @param {Record<string, (row: T) => Child | Child[]>} columns by heading
 * @param {string} empty what to say if there are no rows
 * @returns {HTMLElement}
 */
export function table(rows, columns, empty) {
  const all = Object.entries(columns);
  return rows.length === 0 ? h('p', {class: 'empty'}, empty) : h('table', null,
      h('thead', null, h('tr', null, all.map(([title]) => h('th', {scope: 'col'}, title)))),
      h('tbody', null, rows.map((row) => h('tr', null, all.map(([title, cell]) => h('td', {'data-title': title}, h('div', null, cell(row))))))));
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
  return Boolean(text) && h('p', {class: 'quiet'}, text);
}

/**
 * @param {...Child} children
 * @returns {HTMLElement}
 */
export function actions(...children) {
  return h('div', {class: 'actions'}, children);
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
 * @returns {HTMLElement}
 */
export function meter(percent, label) {
  return h('span', {class: 'fill'}, h('progress', {max: 100, value: percent, 'aria-label': label}), `${Math.round(percent)}%`);
}
