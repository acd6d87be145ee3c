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

/* What this peer is made of and how it is set; both change while it runs. */

import {get, post} from './api.js';
import {every} from './cluster.js';
import {button, confirm, h, icon, say, show} from './dom.js';
import {ago} from './text.js';

/** @typedef {{description: string, allowed: string, default: string, applies: string, choices: string[]}} KeySchema */

const MOODS = {active: 'good', ready: 'good', waiting: 'busy', failed: 'bad', off: 'idle', shadowed: 'idle'};
const SWAPPED = new Set(['pintracker', 'monitor', 'allocator', 'ipfsconnector']);

/**
 * Flattens nested settings. An object that the schema declares as one key, such as a map of tags, stays whole.
 * @param {unknown} value
 * @param {string} prefix
 * @param {Record<string, KeySchema>} schema
 * @param {number} [depth]
 * @returns {[string, unknown][]} the keys, as section.key, with their values
 */
function leaves(value, prefix, schema, depth = 0) {
  if (!schema[prefix] && value !== null && typeof value === 'object' && !Array.isArray(value) && (depth === 0 || Object.keys(value).length > 0)) {
    return Object.entries(value).flatMap(([name, inner]) => leaves(inner, `${prefix}.${name}`, schema, depth + 1));
  }
  return [[prefix, value]];
}

function text(value) {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

async function act(task) {
  try {
    say((await task()).done.replace('cluster:config-save writes it to service.json', 'not yet in service.json'));
    return true;
  } catch (error) {
    say(error.message, 'bad');
    return false;
  }
}

function componentRow(row, isFirst, all, mayChange, refresh) {
  const inUse = all.find((one) => one.type === row.type && one.state === 'active');
  const canSwap = mayChange && SWAPPED.has(row.type) && row.state === 'off' && inUse;
  return h('tr', {'data-state': row.state},
      h('td', {class: 'type'}, isFirst ? row.type : h('span', {class: 'unseen'}, row.type)),
      h('td', {class: 'main'}, h('b', null, row.implementation), row.reason && row.state !== 'off' && h('p', {class: MOODS[row.state] === 'good' ? 'quiet' : 'error'}, row.reason)),
      h('td', {class: 'state'}, h('span', {class: 'badge', 'data-kind': MOODS[row.state] ?? 'idle'}, row.state === 'active' ? 'in use' : row.state)),
      h('td', {class: 'when'}, row.state === 'active' ? ago(row.since) : ''),
      mayChange && h('td', {class: 'do'}, canSwap && button(`Use instead of ${inUse.implementation}`, {icon: 'swap', kind: 'small', onclick: async (event) => {
        const control = event.currentTarget;
        if (await confirm(`Use ${row.implementation}?`, `${row.implementation} takes the place of ${inUse.implementation} while the peer goes on. Pins that are acknowledged stay so.`, 'Swap')) {
          control.disabled = true;
          await act(() => post('ui/api/swap', {json: {type: row.type, implementation: row.implementation}}));
          refresh();
        }
      }})));
}

function components(all, mayChange, refresh) {
  const types = [...new Set(all.map((row) => row.type))];
  const order = {active: 0, ready: 0, failed: 1, waiting: 1, shadowed: 2, off: 3};
  return types.map((type) => h('tbody', null, all.filter((row) => row.type === type).sort((a, b) => order[a.state] - order[b.state])
      .map((row, index) => componentRow(row, index === 0, all, mayChange, refresh))));
}

/**
 * Explains a key below its field.
 * @param {string} key
 * @param {KeySchema} about
 * @returns {HTMLElement}
 */
function help(key, about) {
  const facts = [about.allowed, about.default && `default ${about.default}`, about.applies].filter(Boolean);
  return h('small', {id: `help-${key}`}, about.description, h('span', null, facts.join(' · ')),
      h('datalist', {id: `choices-${key}`}, about.choices.map((choice) => h('option', {value: choice}))));
}

function setting(key, value, about, mayChange, changed) {
  const field = h('input', {value: text(value), 'aria-label': key, 'aria-describedby': about && `help-${key}`, list: about?.choices.length > 0 && `choices-${key}`,
    readonly: !mayChange || value === '***', spellcheck: 'false', autocomplete: 'off'});
  const form = h('form', {class: 'setting', 'data-key': key, onsubmit: async (event) => {
    event.preventDefault();
    if (field.value !== text(value) && await act(() => post('ui/api/settings', {json: {key, value: field.value}}))) {
      changed();
    }
  }}, h('label', null, h('code', null, key.split('.').slice(key.startsWith('cluster.') ? 1 : 2).join('.')), field, about && help(key, about)),
  mayChange && value !== '***' && button('Apply', {kind: 'small primary', type: 'submit'}));
  field.addEventListener('input', () => form.classList.toggle('changed', field.value !== text(value)));
  field.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') {
      field.value = text(value);
      form.classList.remove('changed');
    }
  });
  return form;
}

function sections(document) {
  return Object.entries(document).flatMap(([type, value]) => type === 'cluster' ? [['cluster', value]]
    : value !== null && typeof value === 'object' ? Object.entries(value).map(([name, inner]) => [`${type}.${name}`, inner]) : []);
}

export function system({root, signal}) {
  const problem = h('div');
  const rows = h('table', {class: 'components'});
  const note = h('p', {class: 'note', hidden: true});
  const settings = h('div', {class: 'settings'});
  const search = h('input', {type: 'search', placeholder: 'Find a setting', 'aria-label': 'Find a setting', oninput: () => filter()});
  const saving = button('Write to service.json', {icon: 'save', kind: 'small', hidden: true, onclick: () => act(() => post('ui/api/settings/save', {json: {}}))});
  show(root, h('div', {class: 'title'}, h('h1', null, 'System')), problem, note,
      h('section', {class: 'card flush'}, h('header', null, h('h2', null, 'Components')), rows),
      h('section', {class: 'card'}, h('header', null, h('h2', null, 'Settings'), search, saving), settings));

  const filter = () => {
    const wanted = search.value.trim().toLowerCase();
    settings.querySelectorAll('details').forEach((section) => {
      let any = false;
      section.querySelectorAll('.setting').forEach((one) => {
        one.hidden = !one.dataset.key.includes(wanted);
        any ||= !one.hidden;
      });
      section.hidden = !any;
      section.open = wanted !== '' && any;
    });
  };

  let mayChange = false;
  const load = async () => {
    const now = await get('ui/api/settings', null, signal);
    mayChange = now.obstacle === '';
    note.hidden = mayChange;
    show(note, icon('warning'), now.obstacle);
    saving.hidden = !mayChange;
    const open = new Set([...settings.querySelectorAll('details[open]')].map((one) => one.dataset.section));
    show(settings, sections(now.settings).map(([name, value]) => h('details', {'data-section': name, open: open.has(name)},
        h('summary', null, name), leaves(value, name, now.schema).map(([key, one]) => setting(key, one, now.schema[key], mayChange, load)))));
    if (search.value) {
      filter();
    }
  };
  const refresh = every(signal, 10, async (first) => {
    if (first) {
      await load();
    }
    const now = await get('health/components', null, signal);
    if (!rows.contains(document.activeElement)) {
      show(rows, h('thead', null, h('tr', null, ['Type', 'Implementation', 'State', 'Since', mayChange && 'Change'].filter(Boolean).map((name) => h('th', {scope: 'col'}, name)))), components(now.components, mayChange, () => {
        document.activeElement?.blur();
        refresh();
        load();
      }));
    }
  }, problem);
}
