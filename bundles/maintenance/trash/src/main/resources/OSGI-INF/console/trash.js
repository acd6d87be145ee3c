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

/* The Trash view: the unpins, deletions and overwrites that can be undone. */

import {get} from '../api.js';
import {every} from '../cluster.js';
import {h, show} from '../dom.js';
import {may, me} from '../identity.js';
import {actionButtons, actions, incomplete, note, panel, table} from '../panel.js';
import {redraw} from '../redraw.js';
import {bytes, moment, short} from '../text.js';
import {isOffered} from '../views.js';

/** @typedef {Record<string, any>} Row a line of `pins` in GET /trash */

const MAX_ROWS = 200;
const REFRESH_SECONDS = 5;
const TYPING_MILLIS = 250;
const KINDS = new Map([['object', 'object'], ['version', 'version'], ['name', 'site'], ['follow', 'subscription']]);

/**
 * @param {Row} row
 * @returns {string}
 */
function title({cid, name, label}) {
  return label || name || short(cid);
}

/**
 * @param {Row} row
 * @returns {string} such as "deleted object of ada"
 */
function whatHappened({kind, reason, user}) {
  const what = KINDS.get(kind) ?? 'pin';
  const how = what === 'object' && reason === 'replaced' ? 'overwritten' : (reason ?? 'unknown').replace('unknown', 'removed');
  return `${how} ${what}${user && me.sees_all_pins ? ` of ${user}` : ''}`;
}

/**
 * Names a row for POST /trash/restore. A key can have several rows, so an object goes by the ID of its row.
 * @param {Row} row
 * @returns {{query: Record<string, unknown>, warning?: string, done?: string}}
 */
function restoring({id, cid, label, kind, user, reason}) {
  if (kind !== 'object') {
    const owner = kind && me.sees_all_pins ? (user ? {user} : {operator: true}) : {};
    return {query: {pin: cid, kind: kind || null, ...owner}};
  }
  return reason !== 'replaced' ? {query: {id}} : {
    query: {id},
    done: `${label} has its earlier content again`,
    warning: 'The key gets this content again. What it has now moves to the trash.',
  };
}

/**
 * @param {Record<string, any>[]} results the lines of POST /trash/restore
 * @returns {{name: string, message: string}[]}
 */
function refused(results) {
  return results.filter(({action}) => action === 'refuse')
      .map(({cid, name, message}) => ({name: name || cid, message: message.replace(`cannot restore ${name}: `, '')}));
}

/**
 * @param {{pins: Row[], peers: Record<string, any>[]}} listing
 * @param {ReturnType<typeof actionButtons>} action
 * @param {string} empty what to say if there are no rows although the trash is on
 * @returns {unknown[]}
 */
function removalTable({pins, peers}, action, empty) {
  const silent = peers.filter((peer) => peer.error).map((peer) => peer.peername);
  const isOff = peers.every((peer) => peer.retention_seconds === 0);
  const remedy = isOffered('#/system/policy') && [h('a', {href: '#/system/policy'}, 'Set a retention'), ' to switch it on.'];
  return [
    silent.length > 0 && incomplete(silent),
    table(pins, {
      Name: (row) => [h('b', {class: 'break', title: row.cid}, title(row)), h('div', {class: 'quiet break'}, whatHappened(row))],
      Size: (row) => row.bytes === undefined ? 'unknown' : bytes(row.bytes),
      Removed: (row) => moment(row.unpinned_at),
      'Kept until': (row) => moment(row.kept_until),
      Copies: (row) => row.holders.join(', ') || (row.bytes === 0 ? 'not needed' : 'none'),
      Actions: (row) => may(row.kind === 'object' ? 'restore-objects' : 'restore') &&
          action('Restore', {method: 'POST', path: 'trash/restore', refused, subject: title(row), ...restoring(row)}),
    }, isOff ? ['The trash is off. ', remedy] : empty),
  ];
}

/**
 * The trash of one folder, for the page of a bucket.
 * @param {string} folder `BUCKET/` and a prefix
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
export function removedObjects(folder, signal) {
  return panel(`Removed from ${folder}`, signal, async (action) => {
    const {pins: found, more, peers} = await get('trash', {limit: MAX_ROWS, name: folder, kind: 'object'}, signal);
    // The peer also finds the text in the middle of a name.
    const pins = found.filter(({label}) => label.startsWith(folder));
    return [
      removalTable({pins, peers}, action, more ? 'None of the latest removals is from this folder.' : 'The trash has nothing from this folder.'),
      more && note('These are only the latest; search the view Trash to find the others.'),
      pins.length > 1 && may('restore-objects') && actions(action('Restore all', {
        method: 'POST', path: 'trash/restore', query: {pin: `s3://${folder}`}, refused, subject: `of ${folder}`, done: 'The deleted objects are back',
        warning: 'The deleted objects of this folder and its subfolders return. Keys that were overwritten stay as they are.',
      })),
    ];
  });
}

/**
 * @param {{pins: Row[], more: boolean, peers: Record<string, any>[]}} listing
 * @param {string} name the text that is searched for
 * @param {ReturnType<typeof actionButtons>} action
 * @returns {unknown[]}
 */
function rows({pins, more, peers}, name, action) {
  const isSearch = name !== '';
  return [
    removalTable({pins, peers}, action, isSearch ? 'Nothing in the trash has such a name.' : 'The trash is empty.'),
    more && note(`These are the latest ${MAX_ROWS}; search for a name to find the others.`),
    pins.length > 1 && isSearch && (may('restore') || may('restore-objects')) && actions(action('Restore all', {
      method: 'POST', path: 'trash/restore', query: {name}, refused, subject: `with “${name}”`, done: 'What was removed is back',
      warning: 'Everything with this text in its name returns if it was unpinned or deleted. Keys that were overwritten stay as they are.',
    })),
    pins.length > 0 && !isSearch && actions(action('Empty trash', {
      needs: 'admin', method: 'DELETE', path: 'trash', done: 'The trash is empty',
      warning: 'These removals can no longer be undone, and share links to replaced content end.',
    })),
  ];
}

/** @param {import('../views.js').Context} context */
export function trash({root, signal}) {
  const problem = h('div');
  const body = h('div', {class: 'panel-body'}, h('p', {class: 'quiet'}, 'Loading…'));
  let typing = 0;
  const search = h('input', {type: 'search', placeholder: 'Find a name or key', 'aria-label': 'Find a name or key in the trash', oninput: () => {
    clearTimeout(typing);
    typing = setTimeout(() => refresh(), TYPING_MILLIS);
  }});
  const action = actionButtons(() => refresh());
  show(root, h('div', {class: 'title'}, h('h1', null, 'Trash'), h('div', {class: 'actions'}, search)),
      h('section', {class: 'card panel', 'aria-label': 'Removed content'}, h('header', null, h('h2', null, 'Removed content')), problem, body));
  const refresh = every(signal, REFRESH_SECONDS, async () => {
    const name = search.value.trim().replace(/^s3:\/\//, '');
    redraw(body, rows(await get('trash', {limit: MAX_ROWS, name}, signal), name, action));
  }, problem);
}
