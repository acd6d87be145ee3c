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

/* The cards of the Components tab that concern all peers: their plugins, and rolling swaps. */

import {get} from '../api.js';
import {h} from '../dom.js';
import {list} from '../lists.js';
import {actions, badge, note, panel, table} from '../panel.js';

const STATES = {active: 'good', installing: 'busy', pending: 'busy', failed: 'bad', excluded: 'idle', unknown: 'idle'};
const SWAPPABLE = new Set(['pintracker', 'monitor', 'allocator', 'ipfsconnector']);
const ROLLING = 'The peers change one at a time. If one fails, all go back.';

/**
 * @param {Record<string, any>[]} rows the lines of GET /plugins
 * @param {import('../panel.js').Action} action
 * @returns {HTMLElement}
 */
function pluginTable(rows, action) {
  const firstRows = new Set(rows.filter((row, index) => row.name !== rows[index - 1]?.name));
  return table(rows, {
    Plugin: ({name}) => h('b', {class: 'break'}, name),
    Peer: ({peername}) => peername,
    Version: ({version}) => version,
    State: ({state, reason}) => [badge(state, STATES), note(reason)],
    Bundles: ({bundles}) => bundles.map((/** @type {string} */ bundle) => h('div', {class: 'quiet break'}, bundle)),
    Actions: (row) => firstRows.has(row) && actions(
        action('Roll back', {method: 'POST', path: `plugins/${encodeURIComponent(row.name)}/rollback`, subject: row.name, warning: ROLLING}),
        action('Remove', {method: 'DELETE', path: `plugins/${encodeURIComponent(row.name)}`, subject: row.name, warning: 'All peers uninstall it, and its files are unpinned.'})),
  }, 'There are no plugins. The command "ipfs-cluster-ctl plugins add FILE" installs one on all peers.');
}

/**
 * @param {Record<string, any>[]} components those of this peer
 * @param {import('../panel.js').Action} action
 * @returns {HTMLElement}
 */
function swapTable(components, action) {
  const choices = components.filter((row) => SWAPPABLE.has(row.type) && components.some((other) => other !== row && other.type === row.type));
  return table(choices, {
    Type: ({type}) => type,
    Implementation: ({implementation}) => h('b', null, implementation),
    Actions: ({type, implementation}) => actions(action('Switch all peers', {
      method: 'POST', path: 'components/swap', query: {type, implementation}, subject: `to ${implementation}`,
      warning: `${ROLLING} The swap lasts until a peer restarts.${type === 'ipfsconnector' ? ' It copies no content, so the new IPFS nodes have to fetch it all.' : ''}`,
    })),
  }, 'No component has another implementation.');
}

/**
 * @param {{signal: AbortSignal}} tab
 * @returns {HTMLElement[]}
 */
export function pluginCards({signal}) {
  return [
    panel('Plugins', signal, async (action) => [pluginTable(await list('plugins', null, signal), action)]),
    panel('Swap on all peers', signal, async (action) => [swapTable((await get('health/components', null, signal)).components, action)]),
  ];
}
