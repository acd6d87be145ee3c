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

/* The card of the Storage tab that plans, starts and stops a rebalance. */

import {get} from '../api.js';
import {button, dialog, h, say} from '../dom.js';
import {actions, badge, meter, note, panel, table} from '../panel.js';
import {bytes, knownBytes, plural} from '../text.js';

const REBALANCE = {running: 'busy', held: 'warn', done: 'good', incomplete: 'warn'};

/** Planning reads the whole pin set, so it happens only on request. */
async function showPlan() {
  try {
    const plan = await get('rebalance/plan');
    dialog('Rebalance plan', h('div', {class: 'panel'},
        h('p', null, `${plural(plan.moves, 'move')} (${bytes(plan.bytes)}): ${plan.summary}.`),
        plan.notes.map(note),
        table(plan.peers, {
          Peer: (row) => row.peer.name,
          Before: (row) => bytes(row.before),
          After: (row) => bytes(row.after),
          Capacity: (row) => knownBytes(row.capacity),
        }, 'No peers.')));
  } catch (error) {
    say(error.message, 'bad');
  }
}

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement}
 */
export function rebalance({signal}) {
  return panel('Rebalance', signal, async (action) => {
    const status = await get('rebalance', null, signal);
    const active = status.state === 'running' || status.state === 'held';
    return [
      h('p', null, badge(status.state, REBALANCE), ' ', status.message),
      active && status.planned_bytes > 0 && meter(100 * status.bytes / status.planned_bytes, 'Progress of the rebalance'),
      actions(
          button('Show plan', {kind: 'small', onclick: showPlan}),
          active ? action('Stop rebalance', {needs: 'admin', method: 'DELETE', path: 'rebalance'}) : action('Rebalance', {
            needs: 'admin', method: 'POST', path: 'rebalance', done: 'The rebalance was requested',
            warning: 'Copies are moved until the peers are filled in proportion to their capacity.',
          })),
    ];
  });
}
