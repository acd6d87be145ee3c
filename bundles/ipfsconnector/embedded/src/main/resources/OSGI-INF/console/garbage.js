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

/* The card of the Storage tab about garbage collection. */

import {get} from '../api.js';
import {nameOf} from '../cluster.js';
import {h} from '../dom.js';
import {actions, badge, details, note, panel, table} from '../panel.js';
import {ago, bytes} from '../text.js';

const GC = {idle: 'good', collecting: 'busy', above_watermark: 'warn', blocked: 'bad', unreachable: 'bad'};
const GC_ADVICE = {above_watermark: 'Pinned content and the trash exceed the watermark. Unpin content, empty the trash, add storage, or add a peer.'};

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement}
 */
export function garbage({signal}) {
  return panel('Garbage collection', signal, async (action) => [
    table(await get('gc/status', null, signal), {
      Peer: (peer) => h('b', null, peer.peername),
      State: (peer) => [badge(peer.state, GC), peer.state === 'unreachable' ? details(peer.message) : note(GC_ADVICE[peer.state] ?? peer.message)],
      Watermark: (peer) => peer.watermark_percent !== undefined && (peer.watermark_percent ? `${peer.watermark_percent}%` : 'off'),
      'Last collection': ({last, state}) => state !== 'unreachable' && (last ? `${bytes(last.removed_bytes)} removed ${ago(last.finished)}` : 'never'),
    }, 'No peers.'),
    actions(action('Collect garbage', {
      needs: 'admin', method: 'POST', path: 'ipfs/gc', done: 'Garbage was collected',
      failedPeers: ([{peer_map: peers}]) => Object.values(peers).filter((peer) => peer.error).map((peer) => nameOf(peer.peer)),
      warning: 'Every peer deletes all content that is neither pinned nor in the trash.',
    })),
  ]);
}
