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

/* The views that the running bundles declare: which of them the user gets, and how one is drawn. */

import {address, get} from './api.js';
import {button, h, show} from './dom.js';
import {isInAudience} from './identity.js';
import {tabs} from './panel.js';
import {readDescriptor} from './view-descriptors.js';

/** @typedef {import('./view-descriptors.js').Entry} Entry */
/**
 * @typedef {object} Context what the function of a view or a tab gets
 * @property {HTMLElement} root the element that a view fills; a tab returns its elements instead
 * @property {AbortSignal} signal aborts when the user leaves
 * @property {string[]} rest the segments of the address after the view's or the tab's path
 * @property {URLSearchParams} query
 */
/** @typedef {Entry & {cards: Entry[]}} View with the entries of its tabs */

/** @type {Entry[]} */
let entries = [];
let lastResponse = '';

/** @type {(a: Entry, b: Entry) => number} */
const byOrder = (a, b) => a.order - b.order;
/** @type {(entry: Entry, index: number, all: Entry[]) => boolean} */
const isFirstWithItsPath = (entry, index, all) => all.findIndex(({path}) => path === entry.path) === index;
/** @type {(entry: Entry, file?: string) => Promise<any>} */
const load = ({bundle, module}, file = module) => import(address(bundle ? `ui/${bundle}/${file}` : `ui/${file}`).href);

/** Asks the peer which views its bundles declare now. */
export async function refreshViews() {
  const {bundles} = await get('ui/api/views');
  if (JSON.stringify(bundles) !== lastResponse) {
    lastResponse = JSON.stringify(bundles);
    entries = bundles.flatMap(readDescriptor);
  }
}

/** @returns {View[]} those that the user may see; the first is their home */
export function offeredViews() {
  const offered = entries.filter((entry) => entry.for.some(isInAudience));
  return offered.filter(({path}) => !path.includes('/')).filter(isFirstWithItsPath).sort(byOrder).flatMap((view) => {
    const cards = view.module ? [] : offered.filter(({path, module}) => module && path.startsWith(`${view.path}/`)).sort(byOrder);
    const hasOneTab = cards.filter(isFirstWithItsPath).length === 1;
    const {title, icon} = hasOneTab ? cards[0] : view;
    return view.module || cards.length > 0 ? [{...view, title, icon, cards}] : [];
  });
}

/**
 * @param {string} path
 * @returns {boolean} whether a running bundle declares that view or tab, for any user
 */
export function isDeclared(path) {
  return entries.some((entry) => entry.path === path);
}

/**
 * @param {string} href
 * @returns {Entry | undefined}
 */
function offeredAt(href) {
  const [, name, tab] = href.split('?')[0].split('/');
  const view = offeredViews().find(({path}) => path === name);
  return view && tab && !view.module ? view.cards.find(({path}) => path === `${name}/${tab}`) : view;
}

/**
 * @param {string} href such as `#/maintenance/repair`
 * @returns {boolean} whether the peer has that view or tab, and the user may see it
 */
export function isOffered(href) {
  return offeredAt(href) !== undefined;
}

/**
 * Imports another module of the bundle that contributes a view.
 * @param {string} href
 * @param {string} file
 * @returns {Promise<any>} null unless the view is offered
 */
export async function importBeside(href, file) {
  const entry = offeredAt(href);
  return entry ? load(entry, file) : null;
}

/** Loads all offered views, so that they open while the peer is unreachable, and an upgrade does not mix two versions in the page. */
export function preloadViews() {
  Promise.allSettled(offeredViews().flatMap((view) => view.module ? [view] : view.cards).map((entry) => load(entry)));
}

/**
 * Calls the function of a view or a tab.
 * @param {Entry} entry
 * @param {Context} context
 * @returns {Promise<unknown>} the elements of a tab, or a message if the function has failed
 */
async function run(entry, context) {
  try {
    const draw = (await load(entry))[entry.export];
    if (typeof draw !== 'function') {
      throw new Error(`${entry.module} exports no function "${entry.export}"`);
    }
    const elements = !context.signal.aborted && await draw(context);
    return entry.path.includes('/') && elements;
  } catch (error) {
    context.signal.aborted || console.error(error);
    // A browser does not repeat an import that has failed.
    return h('p', {class: 'failure', role: 'alert'}, `${entry.title}${entry.bundle && ` of the bundle ${entry.bundle}`} cannot be shown. ${error} `,
        button('Reload', {kind: 'small', onclick: () => location.reload()}));
  }
}

/**
 * @param {string} path
 * @returns {HTMLElement}
 */
export function absentView(path) {
  return h('p', {class: 'card empty break'}, `This peer has no view “${path}”. The feature that provides it may not be running.`);
}

/**
 * @param {View} view
 * @param {Context} context
 */
export async function drawView(view, context) {
  const {root, rest: [tab, ...rest]} = context;
  if (view.module) {
    const failure = await run(view, context);
    failure && show(root, failure);
    return;
  }
  const asked = `${view.path}/${tab}`;
  const current = tab && (isOffered(`#/${asked}`) || !isDeclared(asked)) ? asked : view.cards[0].path;
  const cards = await Promise.all(view.cards.filter(({path}) => path === current).map((card) => run(card, {...context, rest})));
  const all = view.cards.filter(isFirstWithItsPath);
  show(root,
      h('div', {class: 'title'}, h('h1', null, view.title)),
      all.length > 1 && tabs(view.path, all.map(({path, title}) => [path.split('/')[1], title]), current.split('/')[1]),
      cards.length > 0 ? cards : absentView(current));
}
