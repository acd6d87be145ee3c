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

/* The tabs about where copies are: the controller with the states of the peers, and the placement rules. */

import {get} from './api.js';
import {button, h, show} from './dom.js';
import {list} from './lists.js';
import {actions, badge, note, panel, pinLink, table} from './panel.js';
import {stateActions, stateProgress} from './peer-states.js';
import {bytes, count, plural, sentence} from './text.js';

const MAX_ROWS = 100;
const CONTROLLER = {idle: 'good', working: 'busy', paused: 'warn', held: 'warn'};
const PEER = {active: 'good', draining: 'busy', offline: 'bad'};

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement[]}
 */
export function repairTab(signal) {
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
          ? action('Resume moves', {method: 'POST', path: 'repair/resume'})
          : action('Pause moves', {method: 'POST', path: 'repair/pause', warning: 'Lost copies are not replaced until you resume.'})),
      ];
    }),
    panel('Cluster records', signal, async () => [
      note((await get('records', null, signal)).message),
      table(await list('records/tables', null, signal), {
        Table: (row) => h('b', null, row.table),
        Records: (row) => count(row.records),
      }, 'There are no records.'),
    ]),
  ];
}

/**
 * @param {{require: string[], exclude: string[], spread: string}} rules
 * @returns {string}
 */
function describe({require, exclude, spread}) {
  return [
    require.length > 0 && `require ${require.join(', ')}`, exclude.length > 0 && `exclude ${exclude.join(', ')}`, spread && `spread over ${spread}`,
  ].filter(Boolean).join('; ') || 'none';
}

/**
 * A card that answers on request, because its endpoint is too expensive to poll or needs input.
 * @param {string} title
 * @param {import('./panel.js').Child[]} controls
 * @param {() => Promise<import('./panel.js').Child[]>} answer
 * @returns {HTMLElement}
 */
function question(title, controls, answer) {
  const result = h('div', {class: 'panel-body', 'aria-live': 'polite'});
  return h('section', {class: 'card panel', 'aria-label': title}, h('header', null, h('h2', null, title)),
      h('form', {class: 'actions', onsubmit: async (event) => {
        event.preventDefault();
        show(result, await answer().catch((error) => h('p', {class: 'failure', role: 'alert'}, error.message)));
      }}, controls), result);
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement[]}
 */
export function placementTab(signal) {
  const cid = h('input', {required: true, placeholder: 'CID', 'aria-label': 'CID to explain', spellcheck: 'false'});
  return [
    panel('Rules and tags', signal, async () => {
      const {defaults, peers} = await get('placement', null, signal);
      return [
        note(`Default rules: ${describe(defaults)}.`),
        table(peers.toSorted((a, b) => a.name.localeCompare(b.name)), {
          Peer: (peer) => h('b', {title: peer.peer}, peer.name),
          Tags: (peer) => Object.entries(peer.tags).map(([tag, value]) => [h('span', {class: 'tag'}, `${tag}=${value}`), ' ']),
          'New copies': (peer) => peer.refusal ? `No, it ${peer.refusal}` : 'Yes',
        }, 'No peers.'),
      ];
    }),
    question('Explain the placement of a pin', [cid, button('Explain', {type: 'submit'})], async () => {
      const found = await get(`explain/${encodeURIComponent(cid.value.trim())}`, null, signal);
      return [
        note(`${found.stored ? 'Pinned' : 'Not pinned; this is what would happen'}. Rules: ${describe(found.rules)}.`),
        note(found.violation || found.refusal),
        table(found.peers, {Peer: (peer) => h('b', null, peer.name), Chosen: (peer) => peer.chosen ? 'Yes' : 'No', Reason: (peer) => peer.reason}, 'No peers.'),
      ];
    }),
    question('Pins that break their rules', [button('Search', {type: 'submit'})], async () => {
      const pins = await list('placement/violations', {limit: MAX_ROWS}, signal);
      return [
        table(pins, {Pin: pinLink, Reason: (pin) => pin.reason}, 'Every pin follows its rules.'),
        pins.length === MAX_ROWS && note(`These are the first ${MAX_ROWS}; "ipfs-cluster-ctl placement violations" lists more.`),
      ];
    }),
  ];
}
