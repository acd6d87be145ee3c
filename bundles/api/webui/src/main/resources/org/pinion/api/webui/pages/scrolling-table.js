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

/* A table that loads its pages while the user scrolls, and keeps only a few of them in the browser. */

import {button, h, show} from './dom.js';

const KEPT_PAGES = 5;
const LOOKAHEAD_PIXELS = 600;

/** @typedef {Record<string, unknown> | null} Cursor the parameters that select a page; null for the first */

/**
 * @typedef {object} Page
 * @property {HTMLElement[]} rows
 * @property {Cursor} next the cursor of the following page; null on the last one
 */

/** Each page is one tbody. Pages that have scrolled far out of sight are dropped, and loaded again on the way back. */
export class ScrollingTable {
  above = h('div', {class: 'edge'});
  below = h('div', {class: 'edge', role: 'status'});
  #table;
  #source;
  #signal;
  /** @type {Cursor[]} the cursor of each page, by its number */
  #cursors = [null];
  #first = 0;
  #last = -1;
  #loading = false;
  /** Counts restarts, so that a page of an earlier list is discarded. */
  #generation = 0;

  /**
   * @param {HTMLTableElement} table with its thead
   * @param {{load: (cursor: Cursor) => Promise<Page>, empty: () => Node, changed: () => void}} source
   * @param {AbortSignal} signal
   */
  constructor(table, source, signal) {
    this.#table = table;
    this.#source = source;
    this.#signal = signal;
    addEventListener('scroll', () => this.#fill(), {signal, passive: true});
    addEventListener('resize', () => this.#fill(), {signal, passive: true});
  }

  /** @returns {boolean} whether the user sees the beginning of the list */
  get isAtTop() {
    return this.#first === 0 && scrollY < 40;
  }

  /** Loads the list from its beginning. The present rows stay until the first page has arrived. */
  restart() {
    this.#generation++;
    [this.#cursors, this.#first, this.#last] = [[null], 0, -1];
    this.#load(0);
  }

  /** Loads a page if an end of the table is nearly in sight. */
  #fill() {
    if (this.#loading || this.#signal.aborted) {
      return;
    }
    if (this.#cursors[this.#last + 1] && this.below.getBoundingClientRect().top < innerHeight + LOOKAHEAD_PIXELS) {
      this.#load(this.#last + 1);
    } else if (this.#first > 0 && this.above.getBoundingClientRect().bottom > -LOOKAHEAD_PIXELS) {
      this.#load(this.#first - 1);
    }
  }

  /** @param {number} number of the page before the first or after the last one */
  async #load(number) {
    const generation = this.#generation;
    const edge = number < this.#first ? this.above : this.below;
    this.#loading = true;
    if (number > 0 || this.#table.tBodies.length === 0) {
      edge.textContent = 'Loading…';
    }
    let page;
    try {
      page = await this.#source.load(this.#cursors[number]);
    } catch (error) {
      if (generation === this.#generation && !this.#signal.aborted) {
        // It stays "loading", so that scrolling does not repeat a failing request.
        show(edge, h('span', {class: 'failure', role: 'alert'}, error.message), button('Try again', {icon: 'retry', onclick: () => this.#load(number)}));
      }
      return;
    }
    if (generation !== this.#generation) {
      return;
    }
    this.#loading = false;
    const body = h('tbody', null, page.rows);
    number < this.#first ? this.#prepend(body) : this.#append(body, page.next);
    this.above.textContent = this.#first > 0 ? '…' : '';
    show(this.below, this.#last === 0 && page.rows.length === 0 && this.#source.empty());
    this.#source.changed();
    this.#fill();
  }

  /**
   * @param {HTMLElement} body
   * @param {Cursor} next
   */
  #append(body, next) {
    if (this.#last < 0) {
      [...this.#table.tBodies].forEach((old) => old.remove());
    }
    this.#table.append(body);
    this.#cursors[++this.#last + 1] = next;
    if (this.#last - this.#first >= KEPT_PAGES) {
      const [dropped] = this.#table.tBodies;
      const {height} = dropped.getBoundingClientRect();
      dropped.remove();
      scrollBy(0, -height);
      this.#first++;
    }
  }

  /** @param {HTMLElement} body */
  #prepend(body) {
    this.#first--;
    this.#table.tHead.after(body);
    scrollBy(0, body.getBoundingClientRect().height);
    if (this.#last - this.#first >= KEPT_PAGES) {
      this.#table.lastElementChild.remove();
      this.#last--;
    }
  }
}
