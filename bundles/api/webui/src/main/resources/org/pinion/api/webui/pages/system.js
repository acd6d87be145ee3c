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

/* This peer's settings, and its components with the buttons that swap them. */

import {get, post} from './api.js';
import {every} from './cluster.js';
import {button, confirm, h, say} from './dom.js';
import {redraw} from './redraw.js';
import {report, settingsTab} from './settings.js';
import {ago} from './text.js';

const KINDS = {active: 'good', ready: 'good', waiting: 'busy', failed: 'bad', off: 'idle', shadowed: 'idle'};
const ORDER = {active: 0, ready: 0, failed: 1, waiting: 1, shadowed: 2, off: 3};
const SWAPPABLE = new Set(['pintracker', 'monitor', 'allocator', 'ipfsconnector']);

function swapButton({type, implementation}, inUse, refresh) {
  return button(`Use instead of ${inUse}`, {icon: 'swap', kind: 'small', onclick: async (event) => {
    const control = event.currentTarget;
    if (await confirm(`Use ${implementation}?`, `${implementation} replaces ${inUse} while the peer keeps running. The pin set is not affected.`, 'Swap')) {
      control.disabled = true;
      await post('ui/api/swap', {json: {type, implementation}}).then(report, (error) => say(error.message, 'bad'));
      control.disabled = false;
      refresh();
    }
  }});
}

function componentRows(rows, mayChange, refresh) {
  const inUse = rows.find((row) => row.state === 'active');
  return rows.toSorted((a, b) => ORDER[a.state] - ORDER[b.state]).map((row, index) => h('tr', {'data-state': row.state, 'data-key': `${row.type} ${row.implementation}`},
      h('td', {class: 'type'}, index === 0 ? row.type : h('span', {class: 'unseen'}, row.type)),
      h('td', {class: 'main'}, h('b', null, row.implementation), row.bundle && h('div', {class: 'quiet break'}, row.bundle), row.reason && row.state !== 'off' && h('p', {class: KINDS[row.state] === 'good' ? 'quiet' : 'error'}, row.reason)),
      h('td', {class: 'state'}, h('span', {class: 'badge', 'data-kind': KINDS[row.state] ?? 'idle'}, row.state === 'active' ? 'in use' : row.state)),
      h('td', {class: 'when'}, row.state === 'active' ? ago(row.since) : ''),
      mayChange && h('td', {class: 'do'}, SWAPPABLE.has(row.type) && row.state === 'off' && inUse && swapButton(row, inUse.implementation, refresh))));
}

export function componentsTab({signal}) {
  const problem = h('div');
  const table = h('table', {class: 'components'});
  const refresh = every(signal, 10, async () => {
    const [{obstacle}, {components}] = await Promise.all([get('ui/api/overview', null, signal), get('health/components', null, signal)]);
    const mayChange = obstacle === '';
    const types = [...new Set(components.map((row) => row.type))];
    redraw(table,
        h('thead', null, h('tr', null, ['Type', 'Implementation', 'State', 'Started', mayChange && 'Swap'].filter(Boolean).map((name) => h('th', {scope: 'col'}, name)))),
        types.map((type) => h('tbody', null, componentRows(components.filter((row) => row.type === type), mayChange, refresh))));
  }, problem);
  return [problem, h('section', {class: 'card flush', 'aria-label': 'Components'}, table)];
}

export function settings({signal, query}) {
  return settingsTab(signal, query.get('find') ?? '');
}
