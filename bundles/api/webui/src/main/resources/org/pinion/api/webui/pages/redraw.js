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

/* Refreshes part of a page without disturbing the user who is reading or operating it. */

import {h, show} from './dom.js';

const CONTROLS = 'a, button, summary';

/** @type {WeakMap<HTMLElement, string>} */
const drawn = new WeakMap();

/**
 * Identifies an element across redraws, by its text and the `data-key` of its ancestors.
 * @param {Element} element
 * @returns {string}
 */
function identity(element) {
  const keys = [element.getAttribute('aria-label') ?? element.textContent];
  for (let owner = element.closest('[data-key]'); owner; owner = owner.parentElement?.closest('[data-key]')) {
    keys.push(owner.getAttribute('data-key'));
  }
  return keys.join('\n');
}

/**
 * Replaces the children of an element if they differ. Open disclosures stay open, and the focused control keeps the focus.
 * @param {HTMLElement} element
 * @param {...unknown} children
 */
export function redraw(element, ...children) {
  const next = h('div', null, children);
  if (drawn.get(element) === next.innerHTML) {
    return;
  }
  drawn.set(element, next.innerHTML);
  const open = new Set([...element.querySelectorAll('details[open] > summary')].map(identity));
  const focused = element.contains(document.activeElement) && identity(document.activeElement);
  show(element, [...next.childNodes]);
  for (const summary of element.querySelectorAll('summary')) {
    summary.parentElement.open = open.has(identity(summary));
  }
  if (focused) {
    [...element.querySelectorAll(CONTROLS)].find((control) => identity(control) === focused)?.focus({preventScroll: true});
  }
}
