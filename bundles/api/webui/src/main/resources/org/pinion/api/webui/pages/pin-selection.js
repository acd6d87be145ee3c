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

/* The checkboxes of the pin list, and the bar with the actions for the selected pins. */

import {button, h} from './dom.js';
import {change, retry, unpin} from './pin-actions.js';
import {count} from './text.js';

/** @typedef {import('./options.js').Pin} Pin */

/** A selection outlives the rows, which come and go while the user scrolls. */
export class PinSelection {
  /** The checkbox in the table's head. */
  all = h('input', {type: 'checkbox', 'aria-label': 'Select all loaded pins', onchange: () => this.#set(this.#boxes(), this.all.checked)});
  bar;
  #count = h('b', {role: 'status'});
  /** @type {Map<string, Pin>} */
  #selected = new Map();
  /** @type {WeakMap<Element, Pin>} */
  #pins = new WeakMap();
  /** The checkbox from which a click with Shift selects a range. */
  #anchor;

  /** @param {() => void} done is called after an action has changed pins */
  constructor(done) {
    const action = (label, icon, run) => button(label, {icon, kind: 'small', 'data-needs': 'own', onclick: async () => {
      if (this.bar.ariaBusy === 'true') {
        return;
      }
      this.bar.ariaBusy = 'true';
      const succeeded = await run([...this.#selected.values()]).finally(() => {
        this.bar.ariaBusy = 'false';
      });
      if (succeeded.length > 0) {
        // Pins for which it failed stay selected.
        succeeded.forEach(({cid}) => this.#selected.delete(cid));
        this.update();
        done();
      }
    }});
    this.bar = h('div', {class: 'selection', role: 'group', 'aria-label': 'Selected pins', hidden: true},
        button('Clear the selection', {icon: 'close', only: true, kind: 'quiet small', onclick: () => this.clear()}), this.#count,
        action('Retry', 'retry', retry), action('Change', 'edit', change), action('Unpin', 'trash', unpin));
  }

  /** @returns {boolean} */
  get isEmpty() {
    return this.#selected.size === 0;
  }

  /**
   * @param {Pin} pin
   * @returns {HTMLElement} the checkbox of its row
   */
  checkbox(pin) {
    const box = h('input', {type: 'checkbox', 'aria-label': `Select ${pin.name || pin.cid}`, onclick: (event) => {
      const boxes = this.#boxes();
      const ends = [box, event.shiftKey && this.#anchor?.isConnected ? this.#anchor : box].map((end) => boxes.indexOf(end));
      this.#anchor = box;
      this.#set(boxes.slice(Math.min(...ends), Math.max(...ends) + 1), box.checked);
    }});
    this.#pins.set(box, pin);
    return box;
  }

  /** Selects nothing. */
  clear() {
    this.bar.contains(document.activeElement) && this.all.focus({preventScroll: true});
    this.#selected.clear();
    this.update();
  }

  /** Shows the selection in the rows that are there now. */
  update() {
    const boxes = this.#boxes();
    boxes.forEach((box) => {
      box.checked = this.#selected.has(this.#pins.get(box).cid);
    });
    this.all.checked = boxes.length > 0 && boxes.every((box) => box.checked);
    this.all.indeterminate = !this.all.checked && !this.isEmpty;
    this.bar.hidden = this.isEmpty;
    this.#count.textContent = `${count(this.#selected.size)} selected`;
  }

  /** @returns {HTMLInputElement[]} */
  #boxes() {
    return [...this.all.closest('table').querySelectorAll('tbody input[type="checkbox"]')];
  }

  /**
   * @param {HTMLInputElement[]} boxes
   * @param {boolean} isSelected
   */
  #set(boxes, isSelected) {
    boxes.map((box) => this.#pins.get(box)).forEach((pin) => isSelected ? this.#selected.set(pin.cid, pin) : this.#selected.delete(pin.cid));
    this.update();
  }
}
