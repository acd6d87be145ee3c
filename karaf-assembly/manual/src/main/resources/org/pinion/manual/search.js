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

// This is no module, because browsers load none into a page that is opened from a disk.
'use strict';

/**
 * @typedef {{title: string, page: string, text: string, item: Element}} Section
 * @typedef {new (sections: Section[], options: object) => {search(query: object): {item: Section}[]}} FuseClass
 */

const MAX_RESULTS = 30;
const MAX_WORDS = 10;
const MAX_WORD_LENGTH = 100;
const EXCERPT_LENGTH = 240;
const KEYS = [{name: 'title', weight: 4}, {name: 'page', weight: 1}, {name: 'text', weight: 1}];

/**
 * @param {Document | Element} parent
 * @param {string} selector
 * @returns {HTMLElement} an element that SearchPage writes
 */
function part(parent, selector) {
  return /** @type {HTMLElement} */ (parent.querySelector(selector));
}

/** @type {Section[]} */
const sections = [.../** @type {HTMLTemplateElement} */ (part(document, '#sections')).content.children].map((item) => ({
  title: part(item, 'a').textContent ?? '',
  page: part(item, 'small').textContent ?? '',
  text: part(item, 'p').textContent ?? '',
  item,
}));
const {Fuse} = /** @type {{Fuse: FuseClass}} */ (/** @type {unknown} */ (window));
const exact = new Fuse(sections, {keys: KEYS, useExtendedSearch: true});
const fuzzy = new Fuse(sections, {keys: KEYS, ignoreLocation: true, threshold: 0.25});

/**
 * @param {string[]} words
 * @param {(word: string) => string} pattern
 * @returns {object} the query for sections that have each word in any of their fields
 */
function allOf(words, pattern) {
  return {$and: words.map((word) => ({$or: KEYS.map(({name}) => ({[name]: pattern(word)}))}))};
}

/**
 * @param {string} text
 * @param {string[]} words
 * @returns {(string | Element)[]} the part of the text around its longest search word, in which all of them are marked
 */
function excerpt(text, words) {
  const longestFirst = [...words].sort((a, b) => b.length - a.length);
  const found = longestFirst.map((word) => text.toLowerCase().indexOf(word)).find((index) => index >= 0) ?? 0;
  const start = found < EXCERPT_LENGTH / 3 ? 0 : text.lastIndexOf(' ', found - EXCERPT_LENGTH / 4) + 1;
  const end = text.indexOf(' ', start + EXCERPT_LENGTH);
  const shown = (start > 0 ? '… ' : '') + (end < 0 ? text.slice(start) : `${text.slice(start, end)} …`);
  const anyWord = new RegExp(`(${longestFirst.map((word) => word.replace(/[\\^$.*+?()[\]{}]/g, '\\$&')).join('|')})`, 'i');
  return shown.split(anyWord).map((piece, index) => (index % 2 === 0 ? piece : Object.assign(document.createElement('mark'), {textContent: piece})));
}

/** @param {string} query */
function show(query) {
  // Fuse reads quotes and bars as operators.
  const words = query.toLowerCase().split(/[\s"|]+/).filter(Boolean).slice(0, MAX_WORDS).map((word) => word.slice(0, MAX_WORD_LENGTH));
  let results = words.length === 0 ? [] : exact.search(allOf(words, (word) => `'${word}`));
  let status = `${results.length} ${results.length === 1 ? 'section has' : 'sections have'} “${words.join(' ')}”.`;
  if (words.length === 0) {
    status = 'Type words, a command, a setting or a problem code.';
  } else if (results.length === 0) {
    results = fuzzy.search(allOf(words, (word) => word));
    status = `No section has “${words.join(' ')}”. ${results.length > 0 ? 'These have a similar spelling.' : 'Try fewer words.'}`;
  }
  part(document, '#status').textContent = status + (results.length > MAX_RESULTS ? ` The best ${MAX_RESULTS} are shown.` : '');
  part(document, '#results').replaceChildren(...results.slice(0, MAX_RESULTS).map(({item: section}) => {
    const item = document.importNode(section.item, true);
    part(item, 'p').replaceChildren(...excerpt(section.text, words));
    return item;
  }));
}

const input = /** @type {HTMLInputElement} */ (part(document, 'input[name="q"]'));
input.value = new URLSearchParams(location.search).get('q') ?? '';
show(input.value);
