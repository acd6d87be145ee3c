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

/* The Placement tab: rules, tags, and why a pin is where it is. */

import {get} from '../api.js';
import {button, h, show} from '../dom.js';
import {list} from '../lists.js';
import {note, panel, pinLink, table} from '../panel.js';

const MAX_ROWS = 100;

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
 * @param {import('../panel.js').Child[]} controls
 * @param {() => Promise<import('../panel.js').Child[]>} answer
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
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement[]}
 */
export function placementTab({signal}) {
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
