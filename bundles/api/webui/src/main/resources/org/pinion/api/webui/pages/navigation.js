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

/* The links to the views. A phone shows five entries; if there are more views, the fifth opens a list of the others. */

import {dialog, h, icon, show} from './dom.js';

/** @typedef {import('./views.js').View} View */

const PHONE_ENTRIES = 5;

export const navigation = h('nav', {'aria-label': 'Views'});

/** @param {View[]} views */
export function showViews(views) {
  const others = views.length > PHONE_ENTRIES ? views.slice(PHONE_ENTRIES - 1) : [];
  show(navigation,
      views.map((view) => h('a', {href: `#/${view.path}`, class: others.includes(view) && 'overflow'}, icon(view.icon), h('span', null, view.title))),
      others.length > 0 && h('button', {type: 'button', 'aria-haspopup': 'dialog', onclick: openOthers}, icon('more'), h('span', null, 'More')));
}

/** @param {string | undefined} path of the view that is open */
export function markCurrent(path) {
  for (const link of navigation.querySelectorAll('a')) {
    link.hash === `#/${path}` ? link.setAttribute('aria-current', 'page') : link.removeAttribute('aria-current');
  }
}

/** Lists the views that do not fit into a phone's bar. */
function openOthers() {
  const links = [...navigation.querySelectorAll('.overflow')].map((link) => link.cloneNode(true));
  const box = dialog('More', h('nav', {'aria-label': 'More views', onclick: () => box.close()}, links));
  box.classList.add('more-views');
}
