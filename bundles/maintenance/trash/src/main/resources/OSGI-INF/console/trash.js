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

/* The Trash view: the unpins that can be undone. */

import {get} from '../api.js';
import {h, show} from '../dom.js';
import {may} from '../identity.js';
import {actions, incomplete, note, panel, table} from '../panel.js';
import {bytes, moment, short} from '../text.js';
import {isOffered} from '../views.js';

const MAX_ROWS = 200;

/** @param {import('../views.js').Context} context */
export function trash({root, signal}) {
  show(root, h('div', {class: 'title'}, h('h1', null, 'Trash')), panel('Unpinned content', signal, async (action) => {
    const {pins, more, peers} = await get('trash', {limit: MAX_ROWS}, signal);
    const silent = peers.filter((peer) => peer.error).map((peer) => peer.peername);
    const isOff = peers.every((peer) => peer.retention_seconds === 0);
    const remedy = isOffered('#/system/policy') && [h('a', {href: '#/system/policy'}, 'Set a retention'), ' to switch it on.'];
    return [
      silent.length > 0 && incomplete(silent),
      table(pins, {
        Pin: ({cid, name}) => h('b', {title: cid}, name || short(cid)),
        Size: (pin) => pin.bytes === undefined ? 'unknown' : bytes(pin.bytes),
        Unpinned: (pin) => moment(pin.unpinned_at),
        'Kept until': (pin) => moment(pin.kept_until),
        Copies: (pin) => pin.holders.join(', ') || 'none',
        Actions: ({cid}) => may('restore') && action('Restore', {method: 'POST', path: 'trash/restore', query: {pin: cid}}),
      }, isOff ? ['The trash is off. ', remedy] : 'The trash is empty.'),
      more && note(`These are the latest ${MAX_ROWS}; "ipfs-cluster-ctl trash ls" finds the others.`),
      pins.length > 0 && actions(action('Empty trash', {
        needs: 'admin', method: 'DELETE', path: 'trash', done: 'The trash is empty', warning: 'These unpins can no longer be undone.',
      })),
    ];
  }));
}
