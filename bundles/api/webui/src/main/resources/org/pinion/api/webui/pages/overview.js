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

/* The first page: the health of the cluster, its key figures, its connections and the latest events. */

import {address, get} from './api.js';
import {rate, spark} from './chart.js';
import {every, members} from './cluster.js';
import {h, show} from './dom.js';
import {condense, eventRow, isNews} from './events.js';
import {drawGraph, graphLegend} from './graph.js';
import {beforePaint, events, listen} from './live.js';
import {copiesOf} from './options.js';
import {problemRow, reportsOf, withFailedPins} from './problems.js';
import {redraw} from './redraw.js';
import {bytes, count, plural} from './text.js';
import {isOffered} from './views.js';

const SHOWN_EVENTS = 6;

function fact(label, href) {
  const value = h('b', {class: 'value'}, '–');
  const line = h('span', {class: 'line-of'});
  return {value, line, element: h('a', {class: 'fact', href: isOffered(href) && href}, h('span', {class: 'label'}, label), value, line)};
}

function headline(peers, problems) {
  const away = peers.filter((peer) => peer.error).length;
  if (away > 0) {
    return ['bad', `${away} of ${peers.length} peers ${away === 1 ? 'is' : 'are'} unreachable`];
  }
  if (problems.length > 0) {
    return [problems.some((problem) => problem.severe) ? 'bad' : 'warn', `${plural(problems.length, 'problem')} ${problems.length === 1 ? 'needs' : 'need'} attention`];
  }
  return ['good', peers.length === 1 ? 'This peer is healthy' : peers.length === 2 ? 'Both peers are healthy' : `All ${peers.length} peers are healthy`];
}

/** What keeps this peer from being ready. Status 503 comes with the same document as 200. */
async function missingForReadiness(signal) {
  const response = await fetch(address('health/ready'), {credentials: 'omit', signal}).catch(() => null);
  return (await response?.json().catch(() => null))?.missing ?? [];
}

/** Shows how much new content fits, which is less than the sum of the disks because each pin has several copies. */
function showSpace({value, line}, space) {
  const {usable_bytes: usable, replication_factor_max: max} = space;
  const copies = max < 0 ? 'copied to every peer' : `at ${copiesOf(space)} ${max === 1 ? 'copy' : 'copies'} each`;
  value.textContent = usable === undefined ? '–' : bytes(usable);
  line.textContent = usable === undefined ? 'no peer reports it' : `for pins ${copies}`;
}

function showHistory(facts, history) {
  const find = (name) => history.series.find((one) => one.name === name && !one.peer);
  show(facts.pins.line, spark(find('pins')?.values ?? [], 0));
  show(facts.queued.line, spark(find('queued')?.values ?? [], 3));
  const received = find('received');
  const sent = find('sent');
  if (received && sent) {
    const both = rate(received.values.map((value, index) => value === null ? null : value + sent.values[index]), history.step);
    facts.traffic.value.textContent = `${bytes(both.filter((value) => value !== null).at(-1) ?? 0)}/s`;
    show(facts.traffic.line, spark(both, 4));
  }
}

export function overview({root, signal}) {
  const title = h('h1', {class: 'headline'}, 'Checking the cluster…');
  const trouble = h('div');
  const facts = {
    pins: fact('Pins', '#/pins'), queued: fact('Queued on this peer', '#/pins?status=queued'),
    free: fact('Free space', '#/maintenance/storage'), traffic: fact('Cluster traffic', '#/metrics'),
  };
  const map = h('div', {class: 'map'});
  const links = h('p', {class: 'quiet'});
  const problemList = h('ul', {class: 'problems'});
  const attention = h('section', {class: 'card attention', hidden: true}, h('header', null, h('h2', null, 'Needs attention')), problemList);
  const feed = h('ul', {class: 'events'});
  show(root,
      h('div', {class: 'hero', 'aria-live': 'polite'}, title, trouble),
      h('div', {class: 'facts'}, Object.values(facts).map((one) => one.element)),
      h('div', {class: 'dashboard'}, attention,
          h('section', {class: 'card connections'}, h('header', null, h('h2', null, 'Connections'), links), map, graphLegend()),
          h('section', {class: 'card latest'}, h('header', null, h('h2', null, 'Recent activity'), h('a', {href: '#/activity'}, 'Show all')), feed)));

  const showEvents = () => {
    const news = condense(events.filter(isNews)).slice(0, SHOWN_EVENTS);
    redraw(feed, news.length === 0 ? h('li', {class: 'empty'}, 'Events appear here as they happen.') : news.map((event) => eventRow(event)));
  };

  every(signal, 5, async () => {
    const now = await get('ui/api/overview', null, signal).catch((error) => {
      if (error.status === 0) {
        title.dataset.kind = 'bad';
        title.textContent = 'This peer is unreachable';
      }
      throw error;
    });
    facts.pins.value.textContent = now.pins === undefined ? '–' : count(now.pins);
    facts.queued.value.textContent = now.queued === undefined ? '–' : count(now.queued);
  }, trouble);

  every(signal, 10, async () => showHistory(facts, await get('ui/api/history', {window: '1h'}, signal)));

  every(signal, 10, async () => showSpace(facts.free, await get('ui/api/space', null, signal)));

  const seen = {peers: [], reports: [], failed: null};
  const showHealth = () => {
    const problems = withFailedPins(seen.reports, seen.failed);
    [title.dataset.kind, title.textContent] = headline(seen.peers, problems);
    attention.hidden = problems.length === 0;
    redraw(problemList, problems.map(problemRow));
  };

  const refresh = every(signal, 15, async () => {
    const [all, missing, health] = await Promise.all([members(signal), missingForReadiness(signal), get('health/cluster', null, signal)]);
    seen.peers = all.filter((peer) => !peer.hasLeft);
    const self = all[0].id;
    seen.reports = [...reportsOf(all, health.problems), ...missing.map((text) => ({peer: self, code: 'not-ready', text}))];
    showHealth();
    showEvents();
    const {drawing, summary} = drawGraph(await get('health/graph', null, signal), all);
    show(map, drawing);
    links.textContent = summary;
  }, trouble);

  // This asks all peers, so nothing else waits for it.
  every(signal, 15, async () => {
    seen.failed = await get('ui/api/stuck', null, signal);
    seen.peers.length && showHealth();
  });

  let soon;
  const showEventsSoon = beforePaint(showEvents);
  listen(signal, (event, old) => {
    showEventsSoon();
    if (event.type === 'pin_removed' && seen.failed) {
      // The next scan may be a minute away.
      seen.failed.pins = seen.failed.pins.filter((pin) => pin.cid !== event.pin.cid);
    }
    if (!old && /^(peer_|alert)/.test(event.type)) {
      clearTimeout(soon);
      soon = setTimeout(refresh, 700);
    }
  });
  showEvents();
}
