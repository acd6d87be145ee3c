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

/* All members with their health, storage and role, and the connections between them. */

import {get} from './api.js';
import {colour, every, members, nameOf} from './cluster.js';
import {button, copy, h, show} from './dom.js';
import {drawGraph, graphLegend} from './graph.js';
import {openInvitation} from './invite.js';
import {list} from './lists.js';
import {listen} from './live.js';
import {actionButtons, fillKind} from './panel.js';
import {stateActions, stateProgress} from './peer-states.js';
import {problemRow, problemsOf, reportsOf} from './problems.js';
import {redraw} from './redraw.js';
import {bytes, count, plural, short} from './text.js';

const SHOWN_PAIRS = 5;

function status(peer, problems) {
  if (peer.hasLeft) {
    return ['idle', 'stopped'];
  }
  if (peer.error) {
    return ['bad', 'unreachable'];
  }
  return problems.length === 0 ? ['good', 'healthy'] : [problems.some((problem) => problem.severe) ? 'bad' : 'warn', 'needs attention'];
}

/** A peer without the sizes bundle, such as one of IPFS Cluster, reports only its free space. */
function storage(name, usage, free) {
  if (!(usage?.capacity > 0)) {
    return free && h('p', {class: 'storage'}, h('b', null, bytes(free.value)), ' free');
  }
  return h('div', {class: 'storage', 'data-kind': fillKind(usage)},
      h('p', null, h('span', null, h('b', null, bytes(usage.used)), ` of ${bytes(usage.capacity)} used`), `${Math.round(usage.fill_percent)}%`),
      h('progress', {max: usage.capacity, value: usage.used, 'aria-label': `Storage used on ${name}`}));
}

function copyable(label, text, shown = text) {
  return h('li', null, h('code', {class: 'break', title: text}, shown),
      button(`Copy ${label}`, {icon: 'copy', only: true, kind: 'tiny', onclick: () => copy(text, label[0].toUpperCase() + label.slice(1))}));
}

function identity(peer) {
  const addresses = (title, all) => all?.length > 0 && [h('h3', null, title), h('ul', {class: 'addresses'}, all.map((one) => copyable('address', one)))];
  return h('details', {class: 'identity'}, h('summary', null, 'ID and addresses'),
      h('ul', {class: 'addresses'}, copyable('peer ID', peer.id, short(peer.id, 16, 10))),
      addresses('Cluster', peer.addresses), addresses('IPFS', peer.ipfs?.addresses));
}

function card(peer, facts, action) {
  const name = nameOf(peer.id);
  const of = (rows) => rows?.find((row) => row.peer === peer.id);
  const [usage, queue] = [of(facts.usage), of(facts.queues)];
  const problems = problemsOf(facts.reports, peer.id);
  const [kind, word] = status(peer, problems);
  const state = peer.repair?.state ?? 'active';
  const figures = [usage && plural(usage.pins, 'pin'), queue && `${count(queue.value)} queued`, peer.version].filter(Boolean);
  return h('article', {class: 'card peer', 'data-key': peer.id, 'aria-label': name},
      h('h2', null, h('span', {class: 'who', 'data-colour': colour(peer.id)}, name), peer.isSelf && h('span', {class: 'tag'}, 'this peer')),
      h('p', {class: 'roles'},
          h('span', {class: 'badge', 'data-kind': kind}, word),
          state !== 'active' && h('span', {class: 'badge', 'data-kind': peer.repair.safe_to_remove ? 'idle' : 'busy'}, state),
          peer.isLeader && h('span', {class: 'tag leader'}, 'Raft leader')),
      storage(name, usage, of(facts.free)),
      figures.length > 0 && h('p', {class: 'quiet figures-line'}, figures.join(' · ')),
      problems.length > 0 && h('ul', {class: 'problems'}, problems.map(problemRow)),
      peer.repair && stateProgress(peer.repair),
      h('footer', null, identity(peer), peer.repair && stateActions(peer.repair, action)));
}

/** What other bundles know about the peers; each part may be missing. */
async function loadFacts(signal) {
  const optional = (request) => request.catch(() => null);
  const [usage, free, queues, health] = await Promise.all([
    list('usage', null, signal), get('monitor/metrics/freespace', null, signal), get('monitor/metrics/pinqueue', null, signal),
    get('health/cluster', null, signal),
  ].map(optional));
  return {usage, free, queues, known: health?.problems ?? []};
}

export function peers({root, signal}) {
  const total = h('span', {class: 'total'});
  const problem = h('div');
  const map = h('div', {class: 'map'});
  const summary = h('p', {class: 'quiet'});
  const gaps = h('ul', {class: 'gaps'});
  const cards = h('div', {class: 'cards'});
  show(root,
      h('div', {class: 'title'}, h('h1', null, 'Peers'), total, button('Invite a peer', {icon: 'peers', 'data-needs': 'admin', onclick: openInvitation})),
      problem, cards,
      h('section', {class: 'card'}, h('header', null, h('h2', null, 'Connections'), summary), map, gaps, graphLegend()));
  const action = actionButtons(() => refresh());
  const refresh = every(signal, 10, async () => {
    const [all, facts] = await Promise.all([members(signal), loadFacts(signal)]);
    const reports = reportsOf(all, facts.known);
    total.textContent = all.length;
    redraw(cards, all.map((peer) => card(peer, {...facts, reports}, action)));
    const graph = drawGraph(await get('health/graph', null, signal), all);
    show(map, graph.drawing);
    summary.textContent = graph.summary;
    show(gaps, graph.missing.slice(0, SHOWN_PAIRS).map(([a, b]) => h('li', null, `${nameOf(a)} and ${nameOf(b)} are not connected to each other.`)),
        graph.missing.length > SHOWN_PAIRS && h('li', null, `The same holds for ${plural(graph.missing.length - SHOWN_PAIRS, 'more pair')}.`));
  }, problem);
  let soon;
  listen(signal, (event, old) => {
    if (!old && /^(peer_|alert|repair\.)/.test(event.type)) {
      clearTimeout(soon);
      soon = setTimeout(refresh, 700);
    }
  });
}
