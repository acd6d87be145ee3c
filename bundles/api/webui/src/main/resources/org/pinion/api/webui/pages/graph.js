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

/* Draws the connections between the peers, and between their IPFS nodes. */

import {h, s} from './dom.js';
import {colour, nameOf} from './cluster.js';
import {peerNames, plural} from './text.js';

const MAX_NAMED_PEERS = 24;
const MAX_LINKED_PEERS = 60;
const MAX_NAME_LENGTH = 20;
/** Half the width of the longest name. */
const MARGIN = 112;

/** The peers stand on an ellipse around the origin, this peer at the top. */
function place(index, size) {
  const angle = (index / size) * 2 * Math.PI - (size === 2 ? Math.PI : Math.PI / 2);
  const [width, height] = size === 1 ? [0, 0] : size <= 4 ? [150, 92] : [215, 138];
  return [Math.cos(angle) * width, Math.sin(angle) * height].map(Math.round);
}

function viewBox(points) {
  const ys = points.map(([, y]) => y);
  const side = Math.max(130, ...points.map(([x]) => Math.abs(x))) + MARGIN;
  const top = Math.min(...ys) - 60;
  return [-side, top, 2 * side, Math.max(...ys) + 60 - top].join(' ');
}

/** A line that leans towards the centre, or away from it, so that two lines between the same peers can be told apart. */
function curve([x1, y1], [x2, y2], lean) {
  return `M${x1} ${y1}Q${(x1 + x2) / 2 * (1 - lean)} ${(y1 + y2) / 2 * (1 - lean)} ${x2} ${y2}`;
}

/** The first letter of a peer's name and the number at its end. */
function initials(id) {
  const name = peerNames.get(id);
  return name ? [...name][0].toUpperCase() + (name.match(/\d+$/)?.[0].slice(-2) ?? '') : '?';
}

function label(id) {
  const letters = [...nameOf(id)];
  return letters.length > MAX_NAME_LENGTH ? `${letters.slice(0, MAX_NAME_LENGTH - 1).join('')}…` : letters.join('');
}

function linked(links, a, b) {
  return Boolean(links?.[a]?.includes(b) || links?.[b]?.includes(a));
}

function summarize(size, down) {
  const pairs = size * (size - 1) / 2;
  if (down === 0) {
    return size === 1 ? 'No other peers yet' : 'All peers are connected';
  }
  return `${down} of ${plural(pairs, 'connection')} ${down === 1 ? 'is' : 'are'} down`;
}

/**
 * @param graph the response of GET /health/graph
 * @param {import('./cluster.js').Member[]} members
 * @returns the drawing, a summary of it, and the pairs of reachable peers that are not connected
 */
export function drawGraph(graph, members) {
  const peers = members.filter((peer) => !peer.hasLeft);
  const size = peers.length;
  const radius = size > 40 ? 5 : size > 14 ? 11 : size > 8 ? 20 : 24;
  const at = peers.map((_, index) => place(index, size));
  const satellites = at.map(([x, y]) => [x + radius * (x < 0 ? -0.8 : 0.8), y - radius * 0.8]);
  const ipfs = graph.cluster_to_ipfs ?? {};
  const links = [];
  const missing = [];
  let down = 0;
  for (let i = 0; i < size; i++) {
    for (let j = i + 1; j < size; j++) {
      const [a, b] = [peers[i].id, peers[j].id];
      const bothAnswer = !peers[i].error && !peers[j].error;
      const isUp = bothAnswer && linked(graph.cluster_links, a, b);
      down += isUp ? 0 : 1;
      if (bothAnswer && !isUp) {
        missing.push([a, b]);
      }
      if (size <= MAX_LINKED_PEERS) {
        links.push(s('path', {class: isUp ? 'link' : 'link broken', d: curve(at[i], at[j], 0.16), 'data-a': a, 'data-b': b}));
      }
      if (ipfs[a] && ipfs[b] && size <= 8 && linked(graph.ipfs_links, ipfs[a], ipfs[b])) {
        links.push(s('path', {class: 'link ipfs', d: curve(satellites[i], satellites[j], -0.3), 'data-a': a, 'data-b': b}));
      }
    }
  }
  const nodes = peers.map(({id, error, isSelf}, index) => {
    const [x, y] = at[index];
    const [ix, iy] = satellites[index];
    return s('g', {class: `node${error ? ' away' : ''}${isSelf ? ' self' : ''}`, 'data-id': id, 'data-colour': colour(id)},
        s('circle', {class: 'body', cx: x, cy: y, r: radius}, s('title', null, nameOf(id))),
        ipfs[id] && s('circle', {class: 'satellite', cx: ix, cy: iy, r: radius / 3.6}, s('title', null, `IPFS node of ${nameOf(id)}`)),
        radius >= 20 && s('text', {class: 'letter', x, y: y + 5}, initials(id)),
        size <= MAX_NAMED_PEERS && s('text', {class: 'name', x, y: y < 0 ? y - radius - 12 : y + radius + 20}, label(id)));
  });
  const summary = summarize(size, down);
  const drawing = s('svg', {class: size > 24 ? 'graph crowded' : size > 8 ? 'graph dense' : 'graph', viewBox: viewBox(at), role: 'img', 'aria-label': summary}, links, nodes);
  drawing.addEventListener('pointerover', (event) => highlight(drawing, event.target.closest('.node')?.dataset.id));
  drawing.addEventListener('pointerleave', () => highlight(drawing, null));
  return {drawing, summary, missing};
}

/** @returns {HTMLElement} what the lines of the drawing mean */
export function graphLegend() {
  return h('ul', {class: 'legend keys', 'aria-label': 'Legend'},
      h('li', {class: 'key cluster'}, 'between peers'), h('li', {class: 'key ipfs'}, 'between IPFS nodes'), h('li', {class: 'key broken'}, 'down'));
}

/** Dims all lines but those of one peer. */
function highlight(drawing, id) {
  drawing.classList.toggle('pointed', Boolean(id));
  drawing.querySelectorAll('.link').forEach((line) => line.classList.toggle('on', line.dataset.a === id || line.dataset.b === id));
}
