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

/* The settings of this peer with their schema: each can be changed, and optional sections can be switched on. */

import {get, post} from './api.js';
import {every} from './cluster.js';
import {button, confirm, dialog, h, icon, say, show} from './dom.js';
import {isOffered} from './views.js';

/** @typedef {{description: string, allowed: string, default: string, applies: string, choices: string[]}} KeySchema */
/**
 * The response of GET /ui/api/settings.
 * @typedef {object} Settings
 * @property {string} obstacle why nothing can be changed; empty if it can
 * @property {Record<string, Record<string, unknown>>} settings
 * @property {string[]} keys all that can be set, including those of sections that are off
 * @property {Record<string, KeySchema>} schema
 * @property {Record<string, string>} sections the description of each section
 */
/** @typedef {(key: string, value: string) => Promise<void>} Change applies a value and redraws its section */

const HIDDEN = '***';
const LISTEN_KEY = /^api\.\w+\.(http_)?listen_multiaddress$/;
/** The console cannot work without these. */
const OWN_APIS = new Set(['api.restapi', 'api.webui']);
/** @type {WeakMap<Element, () => Promise<boolean>>} applies what was typed into the form of a setting, and says whether the peer has taken it */
const edits = new WeakMap();

/**
 * Reports what a change did.
 * @param {{done: string}} response
 */
export function report({done}) {
  say(done.replace('cluster:config-save writes it to service.json', 'not saved yet'), done.includes('cannot open') ? 'bad' : undefined);
}

/**
 * Flattens nested settings. An object that the schema declares as one key, such as a map of tags, stays whole.
 * @param {object} values
 * @param {string} prefix
 * @param {Record<string, KeySchema>} schema
 * @returns {[string, unknown][]} the keys, as section.key, with their values
 */
function leaves(values, prefix, schema) {
  return Object.entries(values).flatMap(([name, value]) => {
    const key = `${prefix}.${name}`;
    const isGroup = !schema[key] && value?.constructor === Object && Object.keys(value).length > 0;
    return isGroup ? leaves(value, key, schema) : [[key, value]];
  });
}

/**
 * @param {Settings} all
 * @param {string} section
 * @returns {object | undefined} the values of the section, unless it is off
 */
function valuesOf({settings}, section) {
  return section.split('.').reduce((values, name) => values?.[name], settings);
}

/**
 * @param {Settings} all
 * @returns {string[]} cluster, and then the other sections that are present or can be switched on, by name
 */
function sectionsOf({settings, keys}) {
  const present = Object.entries(settings).filter(([type, value]) => type !== 'cluster' && value?.constructor === Object)
      .flatMap(([type, sections]) => Object.keys(sections).map((name) => `${type}.${name}`));
  const possible = keys.filter((key) => !key.startsWith('cluster.')).map((key) => key.split('.', 2).join('.'));
  return ['cluster', ...[...new Set([...present, ...possible])].sort()];
}

/**
 * @param {string} key
 * @param {string} value
 * @param {KeySchema | undefined} about
 * @param {boolean} editable
 * @returns {HTMLElement}
 */
export function control(key, value, about, editable) {
  const attributes = {id: `value-${key}`, 'aria-label': key, 'aria-describedby': about && `help-${key}`};
  return editable && about?.choices.length > 0
    ? h('select', attributes, [...new Set([...about.choices, value])].map((choice) => h('option', {value: choice, selected: choice === value}, choice || 'not set')))
    : h('input', {...attributes, value, readonly: !editable, placeholder: 'not set', spellcheck: 'false', autocomplete: 'off'});
}

/**
 * @param {string} section
 * @param {[string, unknown]} entry
 * @param {KeySchema | undefined} about
 * @param {Change | null} change null if the setting is read-only
 * @returns {HTMLElement}
 */
function setting(section, [key, json], about, change) {
  const value = typeof json === 'string' ? json : json === null ? '' : JSON.stringify(json);
  const editable = Boolean(change) && value !== HIDDEN;
  const field = control(key, value, about, editable);
  // An input drops line breaks, which must not count as an edit.
  const shown = field.value;
  const refusal = h('p', {class: 'error', role: 'alert'});
  const apply = button('Apply', {kind: 'small primary', type: 'submit', hidden: true});
  const edited = () => {
    apply.hidden = field.value === shown;
    refusal.textContent = '';
  };
  field.addEventListener('input', edited);
  field.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') {
      field.value = value;
      edited();
    }
  });
  const facts = about && [about.allowed, about.default && `default ${about.default}`, about.applies].filter(Boolean).join(' · ');
  const applyEdit = async () => field.value === shown || change(key, field.value).then(() => true, (error) => {
    refusal.textContent = error.message.replace(/^\S+service\.json: /gm, '');
    return false;
  });
  const form = h('form', {class: 'setting', 'data-key': key, 'data-words': `${key} ${about?.description ?? ''}`.toLowerCase(), onsubmit: (event) => {
    event.preventDefault();
    applyEdit();
  }},
  h('div', null, h('label', {for: field.id}, h('code', null, key.slice(section.length + 1))), about && h('p', {id: `help-${key}`}, about.description)),
  h('div', null, h('div', {class: 'entry'}, field, editable && apply), refusal, facts && h('small', null, facts)));
  edits.set(form, applyEdit);
  return form;
}

/**
 * Asks before a section is switched on. An API gets its address here, because the default port may be taken.
 * @param {string} section
 * @param {Settings} all
 * @param {Change} change
 */
function switchOn(section, all, change) {
  const key = all.keys.find((one) => one.startsWith(`${section}.`) && LISTEN_KEY.test(one));
  const address = key && h('input', {value: all.schema[key].default, required: true, spellcheck: 'false'});
  const refusal = h('p', {class: 'error', role: 'alert'});
  const form = h('form', {id: 'switch-on', class: 'switch-on', onsubmit: (event) => {
    event.preventDefault();
    change(key ?? section, address?.value ?? '{}').then(() => box.close(), (error) => {
      refusal.textContent = error.message;
    });
  }}, h('p', null, all.sections[section]), address && h('label', null, 'Listen address', address), refusal);
  const box = dialog(`Switch on ${section}?`, form, [
    button('Cancel', {onclick: () => box.close()}), button('Switch on', {kind: 'primary', type: 'submit', form: form.id}),
  ]);
}

/**
 * @param {string} section
 * @param {Change} change
 */
async function switchOff(section, change) {
  if (await confirm(`Switch off ${section}?`, 'The API stops listening, and its settings, including any credentials, are removed.', 'Switch off')) {
    await change(section, 'null').catch((error) => say(error.message, 'bad'));
  }
}

/**
 * @param {string} section
 * @param {Settings} all
 * @param {Change} change
 * @returns {HTMLElement}
 */
function sectionOf(section, all, change) {
  const values = valuesOf(all, section);
  const mayChange = all.obstacle === '';
  const own = all.keys.filter((key) => key.startsWith(`${section}.`));
  const entries = new Map([...leaves(values ?? {}, section, all.schema)]);
  own.filter((key) => !entries.has(key) && all.schema[key]).forEach((key) => entries.set(key, values ? null : all.schema[key].default));
  const isOptional = section.startsWith('api.') && !OWN_APIS.has(section);
  return h('div', {class: 'section', 'data-section': section},
      h('details', null,
          h('summary', null, h('span', null, h('code', null, section), !values && h('span', {class: 'badge', 'data-kind': 'idle'}, 'off'), h('small', null, all.sections[section]))),
          [...entries].map((entry) => setting(section, entry, all.schema[entry[0]], mayChange && values ? change : null))),
      mayChange && !values && button('Switch on', {kind: 'small', 'aria-label': `Switch on ${section}`, onclick: () => switchOn(section, all, change)}),
      mayChange && values && isOptional && button('Switch off', {kind: 'small', 'aria-label': `Switch off ${section}`, onclick: () => switchOff(section, change)}));
}

/**
 * @param {AbortSignal} signal
 * @param {string} wanted the initial search
 * @returns {HTMLElement[]}
 */
export function settingsTab(signal, wanted) {
  const problem = h('div');
  const obstacle = h('p', {class: 'note', hidden: true});
  const sections = h('div', {class: 'settings'});
  const nothing = h('p', {class: 'empty', hidden: true}, 'No setting matches.');
  const search = h('input', {type: 'search', value: wanted, placeholder: 'Find a setting', 'aria-label': 'Find a setting', oninput: () => filter()});
  const hint = h('p', {class: 'quiet scope', hidden: true}, 'Changes apply to this peer only, and last until it restarts unless you save them. ',
      isOffered('#/system/policy') && [h('a', {href: '#/system/policy'}, 'The cluster policy'), ' applies to all peers.']);
  const save = button('Save to service.json', {icon: 'save', hidden: true, onclick: () => saveAll().catch((error) => say(error.message, 'bad'))});

  const saveAll = async () => {
    for (const form of sections.querySelectorAll('.setting')) {
      if (!await edits.get(form)()) {
        throw new Error(`Nothing was saved, because the value of ${form.dataset.key} was refused.`);
      }
    }
    report(await post('ui/api/settings/save', {json: {}}));
    save.classList.remove('primary');
  };

  const filter = (only = [...sections.children]) => {
    const words = search.value.trim().toLowerCase();
    for (const section of only) {
      const settings = [...section.querySelectorAll('.setting')];
      settings.forEach((one) => {
        one.hidden = !one.dataset.words.includes(words);
      });
      section.hidden = words !== '' && settings.every((one) => one.hidden);
      section.firstChild.open = words !== '';
    }
    nothing.hidden = [...sections.children].some((section) => !section.hidden);
  };

  /** @type {Change} */
  const change = async (key, value) => {
    report(await post('ui/api/settings', {json: {key, value}}));
    save.classList.add('primary');
    const all = await get('ui/api/settings', null, signal);
    const old = [...sections.children].find(({dataset}) => `${key}.`.startsWith(`${dataset.section}.`));
    const next = sectionOf(old.dataset.section, all, change);
    // Only the changed key is replaced, so that unapplied edits of its neighbours survive.
    const row = (section) => section.querySelector(`.setting[data-key="${CSS.escape(key)}"]`);
    if (row(old) && row(next) && !old.querySelector('summary .badge')) {
      row(old).replaceWith(row(next));
      document.getElementById(`value-${key}`).focus();
    } else {
      old.replaceWith(next);
      filter([next]);
    }
  };

  // Loads once; `every` repeats it only until the peer has answered.
  every(signal, 5, async (first) => {
    if (first) {
      const all = await get('ui/api/settings', null, signal);
      obstacle.hidden = all.obstacle === '';
      show(obstacle, icon('warning'), all.obstacle);
      save.hidden = hint.hidden = all.obstacle !== '';
      show(sections, sectionsOf(all).map((section) => sectionOf(section, all, change)));
      filter();
    }
  }, problem);
  return [problem, obstacle, h('section', {class: 'card', 'aria-label': 'Settings'}, h('header', null, search, save), hint, sections, nothing)];
}
