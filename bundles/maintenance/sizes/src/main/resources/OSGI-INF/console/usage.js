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

/* The card of the Storage tab that shows what each peer holds. */

import {get} from '../api.js';
import {h} from '../dom.js';
import {list} from '../lists.js';
import {badge, fillKind, meter, note, panel, table} from '../panel.js';
import {bytes, count, knownBytes, plural} from '../text.js';

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement}
 */
export function usage({signal}) {
  return panel('Usage', signal, async () => {
    const [peers, total] = await Promise.all([list('usage', null, signal), get('usage/total', null, signal)]);
    const unknown = total.unknown_pins > 0 ? ` The size of ${plural(total.unknown_pins, 'pin')} is not known yet.` : '';
    return [
      note(`The cluster has ${plural(total.pins, 'pin')} with ${bytes(total.bytes)} of content, or ${bytes(total.replicated_bytes)} with all copies.${unknown}`),
      table(peers, {
        Peer: (peer) => [h('b', null, peer.peername), !peer.online && [' ', badge('offline', {offline: 'bad'})]],
        Pins: (peer) => count(peer.pins),
        Allocated: (peer) => bytes(peer.bytes),
        Used: (peer) => peer.capacity === undefined ? 'unknown' : `${bytes(peer.used)} of ${bytes(peer.capacity)}`,
        Available: (peer) => knownBytes(peer.available),
        Fill: (peer) => peer.fill_percent !== undefined && meter(peer.fill_percent, `Storage used on ${peer.peername}`, fillKind(peer)),
      }, 'No peers.'),
    ];
  });
}
