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

import {get, signInIfRequired, signOut, user, whenSignedOut, whenStrange} from './api.js';
import {openAdd} from './add.js';
import {every} from './cluster.js';
import {button, h, icon, show} from './dom.js';
import {identify, me} from './identity.js';
import {begin, watch} from './live.js';
import {markCurrent, navigation, showViews} from './navigation.js';
import {authorization, whenChangedElsewhere} from './session.js';
import {askForCredentials, followSignInLink, returnFromIssuer} from './sign-in.js';
import {absentView, drawView, isDeclared, offeredViews, preloadViews, refreshViews} from './views.js';

const THEME = 'pinion.theme';
const REFRESH_SECONDS = 10;

const main = h('main', {id: 'main', tabindex: '-1'});
const who = h('span', {class: 'signed-in'});
const where = h('span', {class: 'where'});
const state = h('span', {class: 'live', role: 'status'});
const leave = button('Sign out', {icon: 'leave', only: true, kind: 'quiet', hidden: true, onclick: () => {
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
          navigation,
          h('div', {class: 'foot'}, who, state, where)),
      h('div', {class: 'page'},
          h('header', {class: 'top'},
              h('form', {class: 'find', role: 'search', onsubmit: find},
                  icon('search'),
                  search,
                  h('kbd', {'aria-hidden': 'true'}, '/')),
              button('Add', {icon: 'add', kind: 'primary', 'aria-label': 'Add', 'data-needs': 'add', onclick: () => openAdd()}),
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

/** The offered views and the open one as JSON, to notice changes. */
const shown = {views: '', view: ''};

/** What the address names. A view that the user may not see leads to their home, and one that no bundle declares to none. */
function addressed() {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?');
  const [name, ...rest] = path.split('/');
  const views = offeredViews();
  const view = views.find((one) => one.path === name) ?? (!name || isDeclared(name) ? views[0] : null);
  return {name, view, rest: view?.path === name ? rest : [], query: new URLSearchParams(query)};
}

/** Shows the view that the address names; what the last one began ends. */
async function go() {
  if (!shown.views) {
    return;
  }
  open.abort();
  open = new AbortController();
  const {name, view, rest, query} = addressed();
  shown.view = JSON.stringify(view);
  markCurrent(view?.path);
  document.title = view ? `${view.title} · Pinion` : 'Pinion';
  const root = h('div', {class: `view ${view?.path ?? ''}`}, !view && absentView(name));
  search.value = (view?.path === 'pins' && query.get('find')) || '';
  show(main, root);
  scrollTo(0, 0);
  view && await drawView(view, {root, signal: open.signal, rest: rest.map(decodeURIComponent), query});
}

/** Follows who is signed in and which views the peer has. The page is loaded anew for another user, who must not see what it holds. */
async function refreshFrame() {
  // A stored token may have been revoked, so only one request tries it.
  if (await identify() && shown.views) {
    location.reload();
    return;
  }
  leave.hidden = !user();
  show(who, me.user && [h('b', null, me.user), ` ${me.role}`]);
  await refreshViews();
  if (!shown.views) {
    peer().catch(() => {});
    begin();
  }
  const views = offeredViews();
  if (JSON.stringify(views) !== shown.views) {
    shown.views = JSON.stringify(views);
    showViews(views);
    const {view} = addressed();
    markCurrent(view?.path);
    JSON.stringify(view) === shown.view ? preloadViews() : go().then(preloadViews);
  }
}

/** Applies a sign-in or a sign-out to a page that is already drawn. */
function followSession() {
  if (!user() && !leave.hidden) {
    location.reload();
  } else if (shown.views && authorization()) {
    refreshFrame().catch(() => {});
  }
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

async function start() {
  await returnFromIssuer();
  await followSignInLink();
  addEventListener('hashchange', go);
  addEventListener('pagehide', () => open.abort());
  addEventListener('pageshow', (event) => {
    if (event.persisted) {
      followSession();
      go();
    }
  });
  whenChangedElsewhere(followSession);
  // The first view replaces this element, and reports failures itself.
  const problem = main.appendChild(h('div'));
  const refresh = every(new AbortController().signal, REFRESH_SECONDS, () => signInIfRequired().then(refreshFrame), problem);
  watch((now) => now === 'live' && refresh());
}

whenSignedOut((hasEnded) => askForCredentials(hasEnded).then(followSession));
frame();
start();
