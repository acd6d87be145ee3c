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

/* The Repair tab: the controller, and the states of the peers. */

import {get} from '../api.js';
import {h} from '../dom.js';
import {hasRole} from '../identity.js';
import {list} from '../lists.js';
import {actions, badge, note, panel, table} from '../panel.js';
import {stateActions, stateProgress} from '../peer-states.js';
import {bytes, count, plural, sentence} from '../text.js';

const CONTROLLER = {idle: 'good', working: 'busy', paused: 'warn', held: 'warn'};
const PEER = {active: 'good', draining: 'busy', offline: 'bad'};

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement[]}
 */
export function repairTab({signal}) {
  return [
    panel('Repair', signal, async (action) => {
      const status = await get('repair', null, signal);
      return [
        h('p', null, badge(status.state, CONTROLLER), ' ', status.hold_reason && sentence(status.hold_reason)),
        !status.repair_enabled && note('Lost copies are not replaced, because cluster.disable_repinning is true.'),
        note(`${plural(status.moves_in_flight, 'move')} in flight, ${plural(status.pins_waiting, 'pin')} waiting. `
            + `The controller runs on ${status.controller_name} and has moved ${plural(status.pins_moved, 'pin')} (${bytes(status.bytes_moved)}).`),
        status.pins_without_target > 0 && h('p', {class: 'error'}, `No peer can take ${plural(status.pins_without_target, 'pin')}. Add a peer or free some space.`),
        table(status.peers, {
          Peer: (peer) => h('b', {title: peer.peer}, peer.name),
          State: (peer) => badge(peer.state === 'active' && !peer.online ? 'offline' : peer.state, PEER),
          Progress: stateProgress,
          Actions: (peer) => stateActions(peer, action),
        }, 'No peers.'),
        actions(status.state === 'paused'
          ? action('Resume moves', {needs: 'admin', method: 'POST', path: 'repair/resume'})
          : action('Pause moves', {needs: 'admin', method: 'POST', path: 'repair/pause', warning: 'Lost copies are not replaced until you resume.'})),
      ];
    }),
    panel('Cluster records', signal, async () => [
      note((await get('records', null, signal)).message),
      hasRole('admin') && table(await list('records/tables', null, signal), {
        Table: (row) => h('b', null, row.table),
        Records: (row) => count(row.records),
      }, 'There are no records.'),
    ]),
  ];
}
