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

/*
 * The pin set as a table that goes on while one scrolls. Only a few pages of it are in the browser at any time, whatever the
 * number of pins: those that were passed are asked for again on the way back.
 */

import {get} from './api.js';
import {eachItem, list} from './lists.js';
import {learnNames, nameOf} from './cluster.js';
import {button, copy, h, say, show} from './dom.js';
import {cidIn, conditions, field} from './find.js';
import {listen} from './live.js';
import {ago, count, isTime, kind, moment, short, status} from './text.js';

const PAGE = 60;
const PAGES = 5;

const FILTERS = {
  '': 'All', pinned: 'Pinned', 'pinning,queued': 'On the way', error: 'Failed',
};
const AGES = {'': 'Any time', 1: 'Last hour', 24: 'Last day', 168: 'Last week', 720: 'Last 30 days'};

/** One dot for each peer that has to do with a pin, and the same in words. */
export function dots(peerMap) {
  const all = Object.entries(peerMap ?? {}).filter(([, one]) => one.status !== 'remote' && one.status !== 'unpinned');
  const moods = all.map(([, one]) => kind(one.status));
  const good = moods.filter((mood) => mood === 'good').length;
  const bad = moods.includes('bad');
  const words = all.length === 0 ? 'nowhere' : good === all.length ? `${good} of ${good}` : `${good} of ${all.length}`;
  return h('span', {class: 'dots', 'data-kind': bad ? 'bad' : good === all.length && good > 0 ? 'good' : 'busy'},
      h('span', {class: 'row', 'aria-hidden': 'true'}, all.slice(0, 12).map(([id, one], index) =>
        h('i', {'data-kind': moods[index], title: `${one.peername || nameOf(id)}: ${status(one.status)}`}))),
      h('span', null, bad ? `${words}, failed` : words));
}

function row(pin) {
  const name = pin.name || pin.options?.name;
  return h('tr', {'data-cid': pin.cid},
      h('td', {class: 'main'},
          h('a', {href: `#/pins/${pin.cid}`, class: name ? 'name' : 'name none'}, name || 'without a name'),
          h('span', {class: 'cid'}, h('code', {title: pin.cid}, short(pin.cid, 12, 8)),
              button(`Copy CID of ${name || pin.cid}`, {icon: 'copy', only: true, kind: 'tiny', onclick: () => copy(pin.cid, 'CID')}))),
      h('td', {class: 'state'}, pin.peer_map ? dots(pin.peer_map) : h('span', {class: 'waiting'}, '···')),
      h('td', {class: 'meta'}, Object.entries(pin.metadata ?? {}).slice(0, 3).map(([key, value]) => h('span', {class: 'tag', title: `${key}=${value}`}, `${key}=${value}`))),
      h('td', {class: 'when', title: moment(pin.created ?? pin.timestamp)}, isTime(pin.created ?? pin.timestamp) ? ago(pin.created ?? pin.timestamp) : '–'));
}

/** The whole selection as a file, piece by piece, so that the browser never holds it as text. */
async function save(query, control) {
  const label = control.querySelector('span');
  control.disabled = true;
  let parts = [`${['cid', 'name', 'type', 'created', 'expires', 'replication_min', 'replication_max', 'allocations', 'metadata'].map(field).join(',')}\r\n`];
  let all = [];
  let rows = 0;
  const pack = () => {
    all = [new Blob([...all, ...parts])];
    parts = [];
  };
  try {
    await eachItem('allocations', query, undefined, (pin) => {
      parts.push(`${[pin.cid, pin.name, pin.type, pin.timestamp, isTime(pin.expire_at) ? pin.expire_at : '', pin.replication_factor_min, pin.replication_factor_max,
        (pin.allocations ?? []).join(' '), Object.keys(pin.metadata ?? {}).length ? JSON.stringify(pin.metadata) : ''].map(field).join(',')}\r\n`);
      if (++rows % 20_000 === 0) {
        pack();
        label.textContent = count(rows);
      }
    });
    pack();
    const link = h('a', {href: URL.createObjectURL(new Blob(all, {type: 'text/csv'})), download: 'pins.csv'});
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
    say(`${count(rows)} pins exported`);
  } catch (error) {
    say(error.message, 'bad');
  }
  label.textContent = 'Export CSV';
  control.disabled = false;
}

export function pins({root, signal, query: asked}) {
  const text = asked.get('find') ?? '';
  const cid = cidIn(text);
  if (cid) {
    location.replace(`#/pins/${cid}`);
    return;
  }
  const filter = asked.get('status') === 'queued' ? 'pinning,queued' : asked.get('status') ?? '';
  const hours = Number(asked.get('hours') ?? 0);
  const wanted = {...conditions(text), ...(hours && {'created-after': new Date(Date.now() - hours * 3_600_000).toISOString()})};
  const selects = Object.keys(wanted).length > 0;

  const total = h('span', {class: 'total'});
  const table = h('table', {class: 'pins'}, h('thead', null, h('tr', null,
      h('th', {scope: 'col'}, 'Name and CID'), h('th', {scope: 'col'}, 'Pinned on'), h('th', {scope: 'col'}, 'Metadata'), h('th', {scope: 'col'}, 'Created'))));
  const above = h('div', {class: 'edge'});
  const below = h('div', {class: 'edge', role: 'status'});
  const fresh = h('button', {type: 'button', class: 'fresh', hidden: true, onclick: () => restart()}, 'The pin set has changed: show it as it is now');

  const change = (name, value) => {
    const next = new URLSearchParams(asked);
    value ? next.set(name, value) : next.delete(name);
    location.hash = `#/pins${next.size ? `?${next}` : ''}`;
  };
  const exporting = button('Export CSV', {icon: 'download', onclick: () => save({...wanted, filter: 'pin,meta-pin'}, exporting)});
  show(root,
      h('div', {class: 'title'}, h('h1', null, text ? `Pins with ${text.includes('=') ? '' : 'a name like '}“${text}”` : 'Pins'), total, exporting),
      h('div', {class: 'tools'},
          h('div', {class: 'chips', role: 'group', 'aria-label': 'Status'}, Object.entries(FILTERS).map(([value, label]) =>
            h('button', {type: 'button', 'aria-pressed': String(value === filter), onclick: () => change('status', value)}, label))),
          h('select', {'aria-label': 'Created', onchange: (event) => change('hours', event.target.value)}, Object.entries(AGES).sort((a, b) => a[0] - b[0]).map(([value, label]) =>
            h('option', {value, selected: Number(value) === hours}, label)))),
      fresh, h('section', {class: 'card flush'}, above, table, below));

  /* starts[n] is the CID behind which page n begins; shown are the pages first to last */
  let starts;
  let first;
  let last;
  let ended;
  let old = [];
  let busy = false;
  let run = 0;

  const load = async (number) => {
    const query = {...wanted, limit: PAGE, after: starts[number]};
    const body = h('tbody');
    if (filter) {
      const found = await list('pins', {...query, filter}, signal);
      show(body, found.map(row));
      return {body, found};
    }
    const found = await list('allocations', {...query, filter: 'pin,meta-pin'}, signal);
    show(body, found.map(row));
    if (found.length > 0) {
      fillStates(body, query);
    }
    return {body, found};
  };

  /* names are there at once, statuses when all peers have answered */
  const fillStates = async (body, query) => {
    try {
      const cells = new Map([...body.rows].map((one) => [one.dataset.cid, one.querySelector('.state')]));
      await eachItem('pins', query, signal, (pin) => {
        const cell = cells.get(pin.cid);
        cell && show(cell, dots(pin.peer_map));
      });
    } catch {
      body.querySelectorAll('.waiting').forEach((one) => show(one, 'not known'));
    }
  };

  const more = async () => {
    if (busy || ended) {
      return;
    }
    busy = true;
    const mine = run;
    below.textContent = 'Loading…';
    try {
      const {body, found} = await load(last + 1);
      if (mine !== run) {
        return;
      }
      old.forEach((one) => one.remove());
      old = [];
      last++;
      ended = found.length < PAGE;
      if (!ended) {
        starts[last + 1] = found.at(-1).cid;
      }
      table.append(body);
      if (last - first >= PAGES) {
        const [gone] = table.tBodies;
        const height = gone.getBoundingClientRect().height;
        gone.remove();
        scrollBy(0, -height);
        first++;
      }
      below.textContent = !ended ? '' : last === 0 && found.length === 0
        ? (selects || filter ? 'No pin is like that.' : 'Nothing is pinned yet. Drop files anywhere on this page.') : '';
      above.textContent = first > 0 ? '…' : '';
    } catch (error) {
      if (!signal.aborted) {
        show(below, h('span', {class: 'failure', role: 'alert'}, error.message), button('Try again', {icon: 'retry', onclick: () => more()}));
      }
      return;
    } finally {
      busy = false;
    }
    look();
  };

  const back = async () => {
    if (busy || first === 0) {
      return;
    }
    busy = true;
    try {
      const {body} = await load(first - 1);
      first--;
      table.tHead.after(body);
      scrollBy(0, body.getBoundingClientRect().height);
      if (last - first >= PAGES) {
        table.tBodies[table.tBodies.length - 1].remove();
        last--;
        ended = false;
      }
      above.textContent = first > 0 ? '…' : '';
    } catch (error) {
      say(error.message, 'bad');
    } finally {
      busy = false;
    }
    look();
  };

  const look = () => {
    if (signal.aborted) {
      return;
    }
    if (below.getBoundingClientRect().top < innerHeight + 600) {
      more();
    } else if (first > 0 && above.getBoundingClientRect().bottom > -600) {
      back();
    }
  };

  const restart = () => {
    run++;
    [starts, first, last, ended, busy] = [[null], 0, -1, false, false];
    old = [...table.tBodies]; // until others are there
    fresh.hidden = true;
    more();
  };

  addEventListener('scroll', look, {signal, passive: true});
  addEventListener('resize', look, {signal, passive: true});
  const tellTotal = () => !selects && !filter && get('ui/api/overview', null, signal).then((now) => {
    total.textContent = now.pins === undefined ? '' : count(now.pins);
  }).catch(() => {});
  let soon;
  listen(signal, (event, old) => {
    if (old) {
      return;
    }
    if (/^(pin_|reset|cut)/.test(event.type)) {
      clearTimeout(soon);
      // the beginning follows by itself; further down the list would jump under the reader's eyes
      soon = setTimeout(() => {
        tellTotal();
        scrollY < 40 && first === 0 ? restart() : fresh.hidden = false;
      }, 400);
    }
  });
  learnNames(signal).catch(() => {});
  tellTotal();
  restart();
}
