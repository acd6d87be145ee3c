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

/* The frame around all views, and the way between them: the part of the address behind # names the view. */

import {enter, get, signOut, user, whenSignedOut, whenStrange} from './api.js';
import {openAdd} from './add.js';
import {button, h, icon, show} from './dom.js';
import {begin, watch} from './live.js';
import {activity} from './activity.js';
import {maintenance} from './maintenance.js';
import {metrics} from './metrics.js';
import {overview} from './overview.js';
import {peers} from './peers.js';
import {pin} from './pin.js';
import {pins} from './pins.js';
import {system} from './system.js';

const VIEWS = {overview, pins, peers, maintenance, activity, metrics, system};
const TITLES = {
  overview: 'Overview', pins: 'Pins', peers: 'Peers', maintenance: 'Maintenance',
  activity: 'Activity', metrics: 'Metrics', system: 'System',
};
const THEME = 'pinion.theme';

const main = h('main', {id: 'main', tabindex: '-1'});
const links = Object.fromEntries(Object.keys(VIEWS).map((name) => [
  name, h('a', {href: `#/${name}`}, icon(name), h('span', null, TITLES[name])),
]));
const where = h('span', {class: 'where'});
const state = h('span', {class: 'live', role: 'status'});
const leave = button('Sign out', {icon: 'leave', only: true, kind: 'quiet', onclick: () => {
  signOut();
  location.reload();
}});
const notice = h('div', {class: 'notice', hidden: true, role: 'status'});

function dark() {
  const chosen = document.documentElement.dataset.theme;
  return chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
}

const theme = button('Switch between dark and light', {only: true, kind: 'quiet', icon: 'moon', onclick: () => {
  const next = dark() ? 'light' : 'dark';
  localStorage.setItem(THEME, next);
  paint(next);
}});

function paint(chosen) {
  if (chosen === 'dark' || chosen === 'light') {
    document.documentElement.dataset.theme = chosen;
  }
  show(theme, icon(dark() ? 'sun' : 'moon'));
}

function frame() {
  paint(localStorage.getItem(THEME));
  const skip = h('a', {class: 'skip', href: '#main', onclick: (event) => {
    event.preventDefault();
    main.focus();
  }}, 'Skip to content');
  document.body.append(
      skip,
      h('aside', null,
          h('a', {class: 'brand', href: '#/overview'}, h('img', {src: new URL('icon.svg', import.meta.url), alt: '', width: 28, height: 28}), h('span', null, 'Pinion')),
          h('nav', {'aria-label': 'Views'}, Object.values(links)),
          h('div', {class: 'foot'}, state, where)),
      h('div', {class: 'page'},
          h('header', {class: 'top'},
              h('form', {class: 'find', role: 'search', onsubmit: find},
                  icon('search'),
                  search,
                  h('kbd', {'aria-hidden': 'true'}, '/')),
              button('Add', {icon: 'add', kind: 'primary', 'aria-label': 'Add', onclick: () => openAdd()}),
              theme, leave),
          notice, main));
  watch((now) => {
    state.dataset.state = now;
    state.textContent = {live: 'Live', connecting: 'Connecting', away: 'Peer is unreachable'}[now];
  });
}

const search = h('input', {
  type: 'search', placeholder: 'Name, CID, or key=value', 'aria-label': 'Search pins by name, by CID, or by metadata as key=value',
  autocomplete: 'off', spellcheck: 'false',
  onsearch: () => search.value === '' && location.hash.startsWith('#/pins?') && find(),
});

function find(event) {
  event?.preventDefault();
  const text = search.value.trim();
  const query = new URLSearchParams(location.hash.startsWith('#/pins?') ? location.hash.split('?')[1] : '');
  text ? query.set('find', text) : query.delete('find');
  location.hash = `#/pins${query.size ? `?${query}` : ''}`;
}

document.addEventListener('keydown', (event) => {
  const typing = event.target.closest?.('input, textarea, select, dialog');
  if (event.key === '/' && !typing && !event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    search.focus();
  }
});

let open = new AbortController();

/** Shows the view that the address names; what the last one began ends. */
function go() {
  open.abort();
  open = new AbortController();
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?');
  const [name, ...rest] = path.split('/');
  const view = name === 'pins' && rest.length ? pin : VIEWS[name] ?? overview;
  const current = VIEWS[name] ? name : 'overview';
  Object.entries(links).forEach(([key, link]) => key === current
    ? link.setAttribute('aria-current', 'page') : link.removeAttribute('aria-current'));
  document.title = `${TITLES[current]} · Pinion`;
  const root = h('div', {class: `view ${current}`});
  const asked = new URLSearchParams(query);
  search.value = (current === 'pins' && asked.get('find')) || '';
  show(main, root);
  scrollTo(0, 0);
  view({root, signal: open.signal, rest: rest.map(decodeURIComponent), query: asked});
}

/** Name and password; the page behind it stays as it is, so that nothing is lost when a session ends. */
function ask(ended) {
  return new Promise((resolve) => {
    const wrong = h('p', {class: 'wrong', role: 'alert'});
    const submit = button('Sign in', {kind: 'primary', type: 'submit'});
    const form = h('form', {onsubmit: async (event) => {
      event.preventDefault();
      const data = new FormData(form);
      submit.disabled = true;
      wrong.textContent = '';
      try {
        await enter(data.get('name'), data.get('password'));
        box.remove();
        leave.hidden = false;
        resolve();
      } catch (error) {
        wrong.textContent = error.message;
        submit.disabled = false;
      }
    }},
    h('img', {src: new URL('icon.svg', import.meta.url), alt: '', width: 44, height: 44}),
    h('h1', null, ended ? 'Your session has ended' : 'Sign in to this cluster'),
    h('p', {class: 'quiet'}, 'Use the credentials of the REST API.'),
    h('label', null, 'Name', h('input', {name: 'name', required: true, autocomplete: 'username', autofocus: true, value: user() ?? ''})),
    h('label', null, 'Password', h('input', {name: 'password', type: 'password', required: true, autocomplete: 'current-password'})),
    wrong, submit);
    const box = h('dialog', {class: 'signin', 'aria-label': 'Sign in', oncancel: (event) => event.preventDefault()}, form);
    document.body.append(box);
    box.showModal();
  });
}

async function peer() {
  const id = await get('id');
  show(where, h('b', null, id.peername || 'This peer'), ` ${id.version}`);
  const first = id.version;
  const compare = async () => {
    const now = document.hidden || !notice.hidden ? first : (await get('version').catch(() => null))?.version ?? first;
    if (now !== first) {
      notice.hidden = false;
      show(notice, h('span', null, `This peer now runs ${now}. This page is from ${first}, and parts of it may not work any more.`),
          button('Load its console', {onclick: () => location.reload()}));
    }
  };
  whenStrange(compare);
  setInterval(compare, 60_000);
}

whenSignedOut(ask);
frame();
leave.hidden = !user();
addEventListener('hashchange', go);
addEventListener('pagehide', () => open.abort());
addEventListener('pageshow', (event) => event.persisted && go());
go();
peer().catch(() => {});
begin();
