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

/* One pin: how it is on every peer, what it is, and what can be done with it. */

import {ApiError, get, post} from './api.js';
import {colour, every, learnNames, nameOf} from './cluster.js';
import {button, confirm, copy, dialog, h, icon, say, show} from './dom.js';
import {cidIn} from './find.js';
import {events, listen} from './live.js';
import {pinForm, pinQuery} from './options.js';
import {gateway} from './share.js';
import {ago, isTime, kind, moment, plainly, plural, status} from './text.js';

function peerRow([id, one], cid) {
  const mood = kind(one.status);
  const before = mood === 'busy' && events.find((event) => event.cid === cid && event.peer === id && event.error)?.error;
  return h('tr', {'data-kind': mood},
      h('td', {class: 'main'}, h('span', {class: 'who', 'data-colour': colour(id)}, one.peername || nameOf(id))),
      h('td', {class: 'state'}, h('span', {class: 'badge', 'data-kind': mood}, status(one.status))),
      h('td', {class: 'meta'}, one.error && h('p', {class: 'error', title: one.error}, plainly(one.error)),
          one.attempt_count > 1 && h('span', {class: 'quiet'}, plural(one.attempt_count, 'try', 'tries')),
          before && h('p', {class: 'quiet', title: before}, `last time: ${plainly(before)}`)),
      h('td', {class: 'when', title: moment(one.timestamp)}, isTime(one.timestamp) ? ago(one.timestamp) : ''));
}

function copies(pin) {
  const {replication_factor_min: min, replication_factor_max: max} = pin;
  return min < 0 || max < 0 ? 'on every peer' : min === max ? String(min) : `${min} to ${max}`;
}

function details(pin) {
  const metadata = Object.entries(pin.metadata ?? {});
  const rows = [
    ['Copies', copies(pin)],
    ['Type', pin.type === 'pin' ? `${pin.mode} pin` : pin.type],
    ['Created', moment(pin.timestamp)],
    ['Expires', isTime(pin.expire_at) ? moment(pin.expire_at) : 'never'],
    pin.allocations?.length && ['For peers', pin.allocations.map(nameOf).join(', ')],
    pin.origins?.length && ['Origins', pin.origins.map((one) => h('code', {class: 'break'}, one))],
    pin.reference && ['Refers to', h('a', {href: `#/pins/${pin.reference}`, class: 'mono break'}, pin.reference)],
  ].filter(Boolean);
  return [
    h('dl', null, rows.map(([name, value]) => h('div', null, h('dt', null, name), h('dd', null, value)))),
    metadata.length > 0 && [h('h3', null, 'Metadata'), h('dl', null, metadata.map(([name, value]) => h('div', null, h('dt', null, name), h('dd', {class: 'break'}, value))))],
  ];
}

function summary(peers) {
  const there = Object.values(peers).filter((one) => one.status !== 'remote');
  const good = there.filter((one) => one.status === 'pinned').length;
  const bad = there.filter((one) => kind(one.status) === 'bad').length;
  const busy = there.filter((one) => kind(one.status) === 'busy').length;
  return [bad ? 'bad' : busy ? 'busy' : good ? 'good' : 'idle', [
    good && `pinned on ${plural(good, 'peer')}`, busy && `on its way to ${busy}`, bad && `failed on ${bad}`,
  ].filter(Boolean).join(', ') || 'on no peer'];
}

export async function pin({root, signal, rest}) {
  const cid = cidIn(rest[0]) ?? rest[0];
  const title = h('h1', {class: 'break'}, ' ');
  const state = h('p', {class: 'summary'});
  const problem = h('div');
  const actions = h('div', {class: 'actions'});
  const rows = h('tbody');
  const facts = h('div', {class: 'facts-of'});
  show(root,
      h('a', {class: 'up', href: '#/pins'}, icon('back'), 'Pins'),
      h('div', {class: 'title tall'}, h('div', null, title,
          h('p', {class: 'cid'}, h('code', {class: 'break'}, cid), button('Copy CID', {icon: 'copy', only: true, kind: 'tiny', onclick: () => copy(cid, 'CID')})), state), actions),
      problem,
      h('div', {class: 'halves'},
          h('section', {class: 'card flush'}, h('header', null, h('h2', null, 'On every peer')), h('table', {class: 'statuses'}, h('thead', null, h('tr', null,
              h('th', {scope: 'col'}, 'Peer'), h('th', {scope: 'col'}, 'Status'), h('th', {scope: 'col'}, 'Why'), h('th', {scope: 'col'}, 'Since'))), rows)),
          h('section', {class: 'card'}, h('header', null, h('h2', null, 'Details')), facts)));

  let current = null;
  const link = gateway(signal).catch(() => null);

  const act = async (task, done) => {
    try {
      await task();
      say(done);
      refresh();
    } catch (error) {
      say(error.message, 'bad');
    }
  };

  const edit = () => {
    const form = pinForm(current);
    const box = dialog('Change this pin', form, [button('Cancel', {onclick: () => box.close()}),
      button('Save', {kind: 'primary', type: 'submit', form: form.id})]);
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      act(async () => {
        await post(`pins/${cid}`, {query: pinQuery(form, current)});
        box.close();
      }, 'Changed');
    });
  };

  const remove = async () => {
    if (await confirm('Unpin this?', `${current.name || cid} goes from every peer of the cluster. If the trash is on, Maintenance can restore it for a while.`, 'Unpin')) {
      try {
        await post(`pins/${cid}`, {method: 'DELETE'});
        say('Unpinned');
        location.hash = '#/pins';
      } catch (error) {
        say(error.message, 'bad');
      }
    }
  };

  const tellActions = async (mood) => {
    const at = await link;
    const isStuck = mood === 'bad';
    show(actions, current === null ? button('Pin it', {icon: 'pins', kind: 'primary', onclick: () => act(() => post(`pins/${cid}`), 'Pinned')}) : [
      isStuck && button('Try again', {icon: 'retry', kind: 'primary', onclick: () => act(() => post(`pins/${cid}/recover`), 'It is tried again')}),
      at && h('a', {class: 'button', href: `${at}/ipfs/${cid}`, target: '_blank', rel: 'noopener noreferrer'}, icon('link'), h('span', null, 'Open')),
      button('Share', {icon: 'copy', onclick: () => copy(at ? `${at}/ipfs/${cid}` : `ipfs://${cid}`, 'Link')}),
      current.type === 'pin' && button('Change', {icon: 'edit', onclick: edit}),
      button('Unpin', {icon: 'trash', onclick: remove}),
    ]);
  };

  let drawn = '';
  const refresh = every(signal, 8, async () => {
    const [info, found] = await Promise.all([get(`pins/${cid}`, null, signal),
      get(`allocations/${cid}`, null, signal).catch((error) => {
        if (error instanceof ApiError && error.status === 404) {
          return null;
        }
        throw error;
      }), learnNames(signal).catch(() => {})]);
    current = found;
    const peers = info?.peer_map ?? {};
    const [mood, words] = summary(peers);
    title.textContent = found ? found.name || 'Without a name' : 'Not in the pin set';
    document.title = `${title.textContent} · Pinion`;
    state.dataset.kind = found ? mood : 'idle';
    state.textContent = found ? words : 'Nobody has pinned this CID here.';
    show(rows, Object.entries(peers).sort(([a], [b]) => nameOf(a).localeCompare(nameOf(b))).map((one) => peerRow(one, cid)));
    show(facts, found ? details(found) : h('p', {class: 'quiet'}, 'Pin it, and the cluster finds the content, if anybody has it.'));
    const key = `${found !== null}${mood}`;
    if (key !== drawn) {
      drawn = key;
      await tellActions(mood);
    }
  }, problem);
  let soon;
  listen(signal, (event, old) => {
    if (!old && (event.cid ?? event.pin?.cid) === cid) {
      clearTimeout(soon);
      soon = setTimeout(refresh, 250);
    }
  });
}
