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

/* The Storage tab: what each peer holds, the rebalance, and garbage collection. */

import {get} from './api.js';
import {nameOf} from './cluster.js';
import {button, dialog, h, say} from './dom.js';
import {list} from './lists.js';
import {actions, badge, details, fillKind, meter, note, panel, table} from './panel.js';
import {ago, bytes, count, plural} from './text.js';

const REBALANCE = {running: 'busy', held: 'warn', done: 'good', incomplete: 'warn'};
const GC = {idle: 'good', collecting: 'busy', above_watermark: 'warn', blocked: 'bad', unreachable: 'bad'};
const GC_ADVICE = {above_watermark: 'Pinned content alone exceeds the watermark. Unpin content, add storage, or add a peer.'};

/**
 * @param {number | undefined} value
 * @returns {string}
 */
function known(value) {
  return value === undefined ? 'unknown' : bytes(value);
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function usage(signal) {
  return panel('Usage', signal, async () => {
    const [peers, total] = await Promise.all([list('usage', null, signal), get('usage/total', null, signal)]);
    const unknown = total.unknown_pins > 0 ? ` The size of ${plural(total.unknown_pins, 'pin')} is not known yet.` : '';
    return [
      note(`The cluster has ${plural(total.pins, 'pin')} with ${bytes(total.bytes)} of content, or ${bytes(total.replicated_bytes)} with all copies.${unknown}`),
      table(peers, {
        Peer: (peer) => [h('b', null, peer.peername), !peer.online && [' ', badge('offline', {offline: 'bad'})]],
        Pins: (peer) => count(peer.pins),
        Allocated: (peer) => bytes(peer.bytes),
        Used: (peer) => peer.capacity === undefined ? 'unknown' : `${bytes(peer.used)} of ${bytes(peer.capacity)}`,
        Available: (peer) => known(peer.available),
        Fill: (peer) => peer.fill_percent !== undefined && meter(peer.fill_percent, `Storage used on ${peer.peername}`, fillKind(peer)),
      }, 'No peers.'),
    ];
  });
}

/** Planning reads the whole pin set, so it happens only on request. */
async function showPlan() {
  try {
    const plan = await get('rebalance/plan');
    dialog('Rebalance plan', h('div', {class: 'panel'},
        h('p', null, `${plural(plan.moves, 'move')} (${bytes(plan.bytes)}): ${plan.summary}.`),
        plan.notes.map(note),
        table(plan.peers, {
          Peer: (row) => row.peer.name,
          Before: (row) => bytes(row.before),
          After: (row) => bytes(row.after),
          Capacity: (row) => known(row.capacity),
        }, 'No peers.')));
  } catch (error) {
    say(error.message, 'bad');
  }
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function rebalance(signal) {
  return panel('Rebalance', signal, async (action) => {
    const status = await get('rebalance', null, signal);
    const active = status.state === 'running' || status.state === 'held';
    return [
      h('p', null, badge(status.state, REBALANCE), ' ', status.message),
      active && status.planned_bytes > 0 && meter(100 * status.bytes / status.planned_bytes, 'Progress of the rebalance'),
      actions(
          button('Show plan', {kind: 'small', onclick: showPlan}),
          active ? action('Stop rebalance', {method: 'DELETE', path: 'rebalance'}) : action('Rebalance', {
            method: 'POST', path: 'rebalance', done: 'The rebalance was requested',
            warning: 'Copies are moved until the peers are filled in proportion to their capacity.',
          })),
    ];
  });
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function garbage(signal) {
  return panel('Garbage collection', signal, async (action) => [
    table(await get('gc/status', null, signal), {
      Peer: (peer) => h('b', null, peer.peername),
      State: (peer) => [badge(peer.state, GC), peer.state === 'unreachable' ? details(peer.message) : note(GC_ADVICE[peer.state] ?? peer.message)],
      Watermark: (peer) => peer.watermark_percent !== undefined && (peer.watermark_percent ? `${peer.watermark_percent}%` : 'off'),
      'Last collection': ({last, state}) => state !== 'unreachable' && (last ? `${bytes(last.removed_bytes)} removed ${ago(last.finished)}` : 'never'),
    }, 'No peers.'),
    actions(action('Collect garbage', {
      method: 'POST', path: 'ipfs/gc', done: 'Garbage was collected',
      failedPeers: ([{peer_map: peers}]) => Object.values(peers).filter((peer) => peer.error).map((peer) => nameOf(peer.peer)),
      warning: 'Every peer deletes all content that is not pinned, including the trash.',
    })),
  ]);
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement[]}
 */
export function storageTab(signal) {
  return [usage(signal), rebalance(signal), garbage(signal)];
}
