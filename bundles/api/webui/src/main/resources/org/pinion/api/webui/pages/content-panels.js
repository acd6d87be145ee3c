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

/* The tabs about single pins: those that failed, those that are damaged, and those in the trash. */

import {get} from './api.js';
import {h} from './dom.js';
import {list} from './lists.js';
import {actions, badge, meter, note, panel, pinLink, table} from './panel.js';
import {ago, bytes, count, moment, plainly, short} from './text.js';

const MAX_ROWS = 200;
const SCRUB = {idle: 'good', running: 'busy', paused: 'warn', unknown: 'bad'};

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement[]}
 */
export function failedTab(signal) {
  return [panel('Failed pins', signal, async (action) => {
    const rows = await list('failed', {limit: MAX_ROWS}, signal);
    const pins = rows.filter((row) => row.cid);
    return [
      rows.filter((row) => !row.cid).map((row) => note(row.message)),
      table(pins, {
        Pin: pinLink,
        Reason: (pin) => [h('b', null, pin.reason), note(plainly(pin.error))],
        Peers: (pin) => pin.peers.map((peer) => peer.peername).join(', '),
        'Complete copies': (pin) => count(pin.complete_copies),
        Since: (pin) => pin.since && moment(pin.since),
        Actions: ({cid, name}) => actions(
            action('Retry', {method: 'POST', path: 'failed/retry', query: {cid}}),
            action('Drop', {
              method: 'POST', path: 'failed/drop', query: {cid}, warning: `${name || cid} is unpinned, unless a peer has a complete copy.`,
            })),
      }, 'No pin has failed.'),
      pins.length === MAX_ROWS && note(`These are the first ${MAX_ROWS}; "ipfs-cluster-ctl failed" lists all.`),
      pins.length > 1 && actions(action('Retry all', {method: 'POST', path: 'failed/retry', done: 'The failed pins are retried'})),
    ];
  })];
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement[]}
 */
export function scrubTab(signal) {
  return [
    panel('Scrub', signal, async (action) => [
      table(await list('scrub', null, signal), {
        Peer: (peer) => h('b', null, peer.peername),
        State: (peer) => [badge(peer.state, SCRUB), ' ', peer.state === 'running' && meter(peer.percent, `Scrub of ${peer.peername}`), note(peer.error)],
        Verified: (peer) => peer.bytes !== undefined && bytes(peer.bytes),
        'Damaged blocks': (peer) => peer.found !== undefined && `${count(peer.found)} found, ${count(peer.repaired)} repaired`,
        'Last finished': (peer) => peer.state !== 'unknown' && (peer.finished ? ago(peer.finished) : 'never'),
      }, 'No peers.'),
      actions(
          action('Start scrub', {method: 'POST', path: 'scrub/start', done: 'The scrub has started'}),
          action('Pause scrub', {method: 'POST', path: 'scrub/pause', done: 'The scrub is paused for 24 hours'})),
    ]),
    panel('Unrepaired damage', signal, async () => {
      const rows = await list('scrub/damage', null, signal);
      return [
        rows.filter((row) => !row.cid).map((row) => note(row.message)),
        table(rows.filter((row) => row.cid).slice(0, MAX_ROWS), {
          Pin: pinLink,
          Peer: (row) => row.peername,
          Block: (row) => h('code', {title: row.block}, short(row.block)),
          Cause: (row) => plainly(row.error),
        }, 'No damage is known.'),
      ];
    }),
  ];
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement[]}
 */
export function trashTab(signal) {
  return [panel('Trash', signal, async (action) => {
    const {pins, more, peers} = await get('trash', {limit: MAX_ROWS}, signal);
    const isOff = peers.every((peer) => peer.retention_seconds === 0);
    return [
      peers.filter((peer) => peer.error).map((peer) => note(`${peer.peername}: ${peer.error}`)),
      table(pins, {
        Pin: ({cid, name}) => h('b', {title: cid}, name || short(cid)),
        Size: (pin) => pin.bytes === undefined ? 'unknown' : bytes(pin.bytes),
        Unpinned: (pin) => moment(pin.unpinned_at),
        'Kept until': (pin) => moment(pin.kept_until),
        Copies: (pin) => pin.holders.join(', ') || 'none',
        Actions: ({cid}) => action('Restore', {method: 'POST', path: 'trash/restore', query: {pin: cid}}),
      }, isOff ? 'The trash is off; the setting maintenance.trash.retention switches it on.' : 'The trash is empty.'),
      more && note(`These are the latest ${MAX_ROWS}; "ipfs-cluster-ctl trash ls" finds the others.`),
      pins.length > 0 && actions(action('Empty trash', {
        method: 'DELETE', path: 'trash', done: 'The trash is empty', warning: 'These unpins can no longer be undone.',
      })),
    ];
  })];
}
