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

/* What happens, as it happens. */

import {learnNames} from './cluster.js';
import {button, h, show} from './dom.js';
import {condense, eventRow, isNews} from './events.js';
import {beforePaint, events, listen} from './live.js';

const KINDS = {
  all: ['Highlights', isNews],
  pins: ['Pins', (event) => /^(pin_|request\.)/.test(event.type)],
  status: ['Progress', (event) => event.type === 'status_changed'],
  peers: ['Alerts', (event) => /^(peer_|alert)/.test(event.type)],
};

export function activity({root, signal}) {
  let kind = 'all';
  let isHeld = false;
  const rows = h('ul', {class: 'events long', 'aria-label': 'Events, the newest first'});
  const chips = h('div', {class: 'chips', role: 'group', 'aria-label': 'Kind of events'},
      Object.entries(KINDS).map(([name, [label]]) => h('button', {type: 'button', 'data-name': name, onclick: () => {
        kind = name;
        tell();
      }}, label)));
  const hold = button('Pause', {onclick: () => {
    isHeld = !isHeld;
    hold.querySelector('span').textContent = isHeld ? 'Resume' : 'Pause';
    tell();
  }});
  const tell = () => {
    chips.querySelectorAll('button').forEach((chip) => chip.setAttribute('aria-pressed', chip.dataset.name === kind));
    const matching = events.filter(KINDS[kind][1]);
    const chosen = (kind === 'status' ? matching : condense(matching)).slice(0, 200);
    show(rows, chosen.length ? chosen.map((event) => eventRow(event, true)) : h('li', {class: 'empty'}, 'Events appear here as they happen.'));
  };
  show(root, h('div', {class: 'title'}, h('h1', null, 'Activity'), hold), chips, h('section', {class: 'card flush'}, rows));
  const tellSoon = beforePaint(() => isHeld || tell());
  listen(signal, tellSoon);
  learnNames(signal).catch(() => {}).finally(tell);
  tell();
}
