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

/* The Failed tab: the pins that failed, with their reasons. */

import {h} from '../dom.js';
import {list} from '../lists.js';
import {actions, details, incomplete, note, panel, pinLink, table} from '../panel.js';
import {ago, count, moment, plainly, short} from '../text.js';

const MAX_ROWS = 200;
const REASONS = {
  'not-found': 'No reachable node has the content',
  'ipfs-unreachable': 'The IPFS node is unreachable',
  'disk-full': 'Storage is full',
  'queue-full': 'The pin queue is full',
  'blocked': 'A denylist blocks the content',
  'damaged': 'Stored blocks are damaged',
  'lost': 'The IPFS node lost the pin',
  'too-large': 'The content exceeds the size limit',
  'unknown-codec': 'A block has an unknown codec',
  'malformed-block': 'A block is malformed',
  'deadline': 'The deadline has passed',
};

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement[]}
 */
export function failedTab({signal}) {
  return [panel('Failed pins', signal, async (action) => {
    const rows = await list('failed', {limit: MAX_ROWS}, signal);
    const pins = rows.filter((row) => row.cid);
    return [
      rows.filter((row) => row.unanswered).map((row) => incomplete(row.unanswered)),
      table(pins, {
        Pin: pinLink,
        Reason: (pin) => REASONS[pin.reason] ? [REASONS[pin.reason], details(pin.error)] : plainly(pin.error),
        'Failed on': (pin) => pin.peers.map((peer) => peer.peername).join(', '),
        Copies: (pin) => count(pin.complete_copies),
        'First failure': ({since}) => since && h('time', {datetime: since, title: moment(since)}, ago(since)),
        Actions: ({cid, name, complete_copies: copies}) => actions(
            action('Retry', {needs: 'manage', method: 'POST', path: 'failed/retry', query: {cid}, done: `${name || short(cid)} is being retried`}),
            copies === 0 && action('Drop', {
              needs: 'manage', method: 'POST', path: 'failed/drop', query: {cid}, subject: name || short(cid), done: `${name || short(cid)} was dropped`,
              warning: 'The pin is removed from the cluster, unless a peer has a complete copy.',
            })),
      }, 'No pin has failed.'),
      pins.length === MAX_ROWS && note(`These are the first ${MAX_ROWS}; "ipfs-cluster-ctl failures ls" lists all.`),
      pins.length > 1 && actions(action('Retry all', {needs: 'manage', method: 'POST', path: 'failed/retry', done: 'The failed pins are being retried'})),
    ];
  })];
}
