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

/* The Scrub tab: the progress of each peer, and the damage that is not repaired. */

import {h} from '../dom.js';
import {list} from '../lists.js';
import {actions, badge, details, incomplete, meter, note, panel, pinLink, table} from '../panel.js';
import {ago, bytes, count, plainly, short} from '../text.js';

const MAX_ROWS = 200;
const SCRUB = {idle: 'good', running: 'busy', paused: 'warn', unknown: 'bad'};

/**
 * @param {{state: string, peername: string}[]} peers
 * @returns {string[]}
 */
function withoutScrub(peers) {
  return peers.filter((peer) => peer.state === 'unknown').map((peer) => peer.peername);
}

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement[]}
 */
export function scrubTab({signal}) {
  return [
    panel('Scrub', signal, async (action) => [
      table(await list('scrub', null, signal), {
        Peer: (peer) => h('b', null, peer.peername),
        State: (peer) => peer.state === 'unknown' ? [badge('unknown', SCRUB), details(peer.error)]
          : [badge(peer.state, SCRUB), ' ', peer.percent !== undefined && meter(peer.percent, `Scrub of ${peer.peername}`), note(peer.error)],
        Verified: (peer) => peer.bytes !== undefined && bytes(peer.bytes),
        'Damaged blocks': (peer) => peer.found !== undefined && `${count(peer.found)} found, ${count(peer.repaired)} repaired`,
        'Last finished': (peer) => peer.state !== 'unknown' && (peer.finished ? ago(peer.finished) : 'never'),
      }, 'No peers.'),
      actions(
          action('Start scrub', {needs: 'admin', method: 'POST', path: 'scrub/start', done: 'The scrub has started', failedPeers: withoutScrub}),
          action('Pause scrub', {needs: 'admin', method: 'POST', path: 'scrub/pause', done: 'The scrub is paused for 24 hours', failedPeers: withoutScrub})),
    ]),
    panel('Unrepaired damage', signal, async () => {
      const rows = await list('scrub/damage', null, signal);
      const silent = rows.filter((row) => !row.cid).map((row) => row.peername);
      return [
        silent.length > 0 && incomplete(silent),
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
