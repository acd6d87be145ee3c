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

/* The content of a pin: its directories, page by page, and previews of its files. */

import {get} from './api.js';
import {download} from './content.js';
import {button, h, icon, show} from './dom.js';
import {fileIcon, kindOfName} from './file-types.js';
import {encodedPath} from './find.js';
import {list} from './lists.js';
import {preview} from './preview.js';
import {openShare} from './share.js';
import {bytes, count, plainly, plural, short} from './text.js';

/** @typedef {import('./content.js').Entry} Entry */

const PAGE_SIZE = 100;
const NAMES = new Intl.Collator('en', {numeric: true});

/** Moves within the pin without building the view anew, and keeps the address up to date. */
export class FileBrowser {
  #crumbs = h('ol');
  #tools = h('div', {class: 'actions'});
  #body = h('div', {class: 'browser-body'});
  element = h('section', {class: 'card flush browser', 'aria-label': 'Content'},
      h('header', null, h('div', {class: 'crumbs', role: 'navigation', 'aria-label': 'Path'}, this.#crumbs), this.#tools), this.#body);
  #cid;
  #name = '';
  #path;
  /** @type {string[]} the name after which each page of the directory begins, up to the present one; "" is the first page */
  #pages;
  #request = new AbortController();
  #isOpen = false;

  /**
   * @param {{cid: string, path: string[], after: string}} place
   * @param {AbortSignal} signal
   */
  constructor({cid, path, after}, signal) {
    this.#cid = cid;
    this.#path = path;
    this.#pages = after ? ['', after] : [''];
    signal.addEventListener('abort', () => this.#request.abort());
    this.#showPath();
    show(this.#body, h('p', {class: 'empty waiting'}, 'Loading…'));
  }

  /** @param {string} name of the pin, for the root of the path and for downloads */
  setName(name) {
    if (name !== this.#name) {
      this.#name = name;
      this.#showPath();
    }
  }

  /** Reads the content, unless that has begun already. */
  open() {
    this.#isOpen || this.#request.signal.aborted || this.#load();
  }

  /**
   * Waits for the user, because a search for content that nobody has takes long.
   * @param {string} reason
   */
  holdBack(reason) {
    if (!this.#isOpen && this.#body.querySelector('.placeholder b')?.textContent !== reason) {
      show(this.#body, h('div', {class: 'placeholder'}, fileIcon('pin'), h('b', null, reason),
          h('p', null, 'This peer can still ask the nodes that it is allowed to reach.'), button('Try to read it', {icon: 'search', onclick: () => this.#load()})));
    }
  }

  /**
   * @param {string[]} path
   * @param {string[]} pages
   * @param {Record<string, string>} attributes
   * @param {...(Node | string)} children
   * @returns {HTMLElement}
   */
  #link(path, pages, attributes, ...children) {
    const href = `#/pins/${encodedPath(this.#cid, path)}${pages.at(-1) ? `?${new URLSearchParams({after: pages.at(-1)})}` : ''}`;
    return h('a', {...attributes, href, onclick: (event) => {
      if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
        event.preventDefault();
        history.pushState(null, '', href);
        [this.#path, this.#pages] = [path, pages];
        this.#load();
        this.#crumbs.querySelector('[aria-current]').focus();
      }
    }}, children);
  }

  /** Shows the breadcrumbs. */
  #showPath() {
    const names = [this.#name || short(this.#cid), ...this.#path];
    show(this.#crumbs, names.map((name, depth) => h('li', null, depth > 0 && icon('next'), depth === this.#path.length
      ? h('b', {'aria-current': 'location', tabindex: '-1', title: name}, name)
      : this.#link(this.#path.slice(0, depth), [''], {title: name}, name))));
  }

  /** Shows what is at the present path. */
  async #load() {
    this.#isOpen = true;
    this.#request.abort();
    this.#request = new AbortController();
    const {signal} = this.#request;
    this.#showPath();
    show(this.#tools);
    show(this.#body, h('p', {class: 'empty waiting', role: 'status'}, 'Loading…'));
    try {
      const stat = await get('content/stat', {path: ['/ipfs', this.#cid, ...this.#path].join('/')}, signal);
      const entry = () => ({...stat, name: this.#path.at(-1) ?? (this.#name || this.#cid)});
      show(this.#tools,
          stat.type === 'file' && h('span', {class: 'quiet', title: `${count(stat.size)} bytes, ${stat.content_type}`}, bytes(stat.size)),
          this.#path.length > 0 && button(`Share ${entry().name}`, {icon: 'share', only: true, kind: 'small', onclick: () => openShare(this.#cid, this.#path)}),
          stat.type === 'directory' && button('CAR', {kind: 'small', 'aria-label': 'Download as CAR', title: 'Download the blocks as a CAR file', onclick: () => download(entry(), 'car')}),
          button('Download', {icon: 'download', kind: 'small', title: stat.type === 'directory' && 'Download as a tar archive', onclick: () => download(entry())}));
      const content = stat.type === 'directory' ? await this.#directory(stat.cid, signal) : await preview(entry(), signal);
      signal.aborted || show(this.#body, content);
    } catch (error) {
      signal.aborted || show(this.#body, h('div', {class: 'placeholder', role: 'alert'}, fileIcon('pin'), h('b', null, 'The content could not be read'),
          h('p', {class: 'break'}, plainly(error.message)), button('Try again', {icon: 'retry', onclick: () => this.#load()})));
    }
  }

  /**
   * @param {string} cid
   * @param {AbortSignal} signal
   * @returns {Promise<HTMLElement[]>}
   */
  async #directory(cid, signal) {
    const [path, pages] = [this.#path, this.#pages];
    const found = await list('content/ls', {path: `/ipfs/${cid}`, after: pages.at(-1), limit: PAGE_SIZE + 1}, signal);
    const entries = found.slice(0, PAGE_SIZE);
    const hasMore = found.length > PAGE_SIZE;
    const isWhole = !hasMore && pages.length === 1;
    if (isWhole) {
      entries.sort((a, b) => (b.type === 'directory') - (a.type === 'directory') || NAMES.compare(a.name, b.name));
    }
    return [
      entries.length > 0 && h('table', {class: 'entries', 'aria-label': 'Files'},
          h('thead', {class: 'unseen'}, h('tr', null, ['Name', 'Size', 'Download'].map((title) => h('th', {scope: 'col'}, title)))),
          h('tbody', null, entries.map((entry) => this.#row(path, entry)))),
      entries.length === 0 && h('p', {class: 'empty'}, isWhole ? 'This directory is empty.' : 'There are no more entries.'),
      entries.length + pages.length > 1 && h('footer', null,
          h('span', {class: 'quiet'}, `${plural(entries.length, 'entry', 'entries')}${isWhole ? '' : ' on this page'}`),
          pages.length > 1 && this.#link(path, pages.slice(0, -1), {class: 'button small'}, icon('back'), pages.length === 2 ? 'First page' : 'Previous page'),
          hasMore && this.#link(path, [...pages, entries.at(-1).name], {class: 'button small'}, 'Next page', icon('next'))),
    ];
  }

  /**
   * @param {string[]} directory
   * @param {Entry} entry
   * @returns {HTMLElement}
   */
  #row(directory, entry) {
    const {name, type, size, cid} = entry;
    const label = [fileIcon(type === 'directory' ? type : kindOfName(name) ?? 'file'), h('span', null, name || 'Unnamed')];
    // A DAG can have names that no path can express; such an entry opens by its own CID.
    const isInPath = !/^\.{0,2}$|\//.test(name);
    return h('tr', null,
        h('td', {class: 'main'}, isInPath ? this.#link([...directory, name], [''], {title: name}, ...label) : h('a', {href: `#/pins/${cid}`}, label)),
        h('td', {class: 'size'}, type === 'file' && typeof size === 'number' && bytes(size)),
        h('td', {class: 'do'}, button(`Download ${name}`, {icon: 'download', only: true, kind: 'quiet small', onclick: () => download(entry)})));
  }
}
