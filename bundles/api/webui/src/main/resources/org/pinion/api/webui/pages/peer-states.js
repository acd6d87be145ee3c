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

/* The drain of a peer and the buttons that change its state, for the Peers view and the Repair tab. */

import {actions, meter, note} from './panel.js';

/**
 * A line of GET /repair/peers.
 * @typedef {object} PeerState
 * @property {string} peer
 * @property {string} name
 * @property {string} state active, draining or retired
 * @property {boolean} online
 * @property {boolean} safe_to_remove
 * @property {string} message
 * @property {number} [pins_total]
 * @property {number} [pins_left]
 */

/**
 * @param {PeerState} peer
 * @returns {(HTMLElement | false)[]} the progress of a drain, or when the copies of an offline peer are replaced
 */
export function stateProgress(peer) {
  return [
    peer.state !== 'active' && !peer.safe_to_remove && peer.pins_total > 0
      && meter(100 - 100 * peer.pins_left / peer.pins_total, `Drain of ${peer.name}`),
    note(peer.message),
  ];
}

/**
 * @param {PeerState} peer
 * @param {import('./panel.js').Action} action
 * @returns {HTMLElement}
 */
export function stateActions({peer, name, state, online}, action) {
  const call = (verb, done, warning) => ({needs: 'admin', method: 'POST', path: `repair/peers/${encodeURIComponent(peer)}/${verb}`, subject: name, done, warning});
  return actions(
      state === 'active' && online && action('Drain', call('drain', `${name} is draining`,
          'The peer gets no new copies, and its pins move to other peers. It keeps each copy until the new one is complete.')),
      state !== 'retired' && !online && action('Retire', call('retire', `${name} is retired`,
          'Its copies are replaced now, from the other peers. Do this if the peer will not return.')),
      state !== 'active' && action('Resume', call('resume', `${name} is active again`)));
}
