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

/* The Maintenance view: one tab for each part of self-healing. */

import {failedTab, scrubTab, trashTab} from './content-panels.js';
import {h, show} from './dom.js';
import {tabs} from './panel.js';
import {placementTab, repairTab} from './repair-panels.js';
import {storageTab} from './storage-panels.js';

/** @type {Map<string, [string, (signal: AbortSignal) => HTMLElement[]]>} */
const TABS = new Map([
  ['repair', ['Repair', repairTab]],
  ['storage', ['Storage', storageTab]],
  ['placement', ['Placement', placementTab]],
  ['failed', ['Failed', failedTab]],
  ['scrub', ['Scrub', scrubTab]],
  ['trash', ['Trash', trashTab]],
]);

/** @param {{root: HTMLElement, signal: AbortSignal, rest: string[]}} view */
export function maintenance({root, signal, rest}) {
  const current = TABS.has(rest[0]) ? rest[0] : 'repair';
  show(root,
      h('div', {class: 'title'}, h('h1', null, 'Maintenance')),
      tabs('maintenance', [...TABS].map(([name, [title]]) => [name, title]), current),
      TABS.get(current)[1](signal));
}
