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

/* The members of the cluster with their names and colours, and the polling that all views share. */

import {ApiError, get, strange} from './api.js';
import {list} from './lists.js';
import {h} from './dom.js';
import {peerNames, short} from './text.js';

/**
 * A line of GET /peers, or a stand-in with an error for a member that the list omits.
 * @typedef {object} Member
 * @property {string} id
 * @property {string} error why it is unreachable; empty if it answered
 * @property {boolean} isSelf
 * @property {boolean} isLeader whether it is the Raft leader
 * @property {boolean} hasLeft whether it was drained or retired, holds no pin and has stopped, which is no fault
 * @property {import('./peer-states.js').PeerState} [repair] missing if the repair bundle is not running
 * @property {string} [version]
 * @property {string[]} [addresses]
 * @property {string[]} [problems] each as "code: text"
 * @property {{error: string, addresses: string[]}} [ipfs]
 */

const SILENT = 'its pings have stopped';
const order = [];

/** The name of a peer, or both ends of its ID. */
export function nameOf(id) {
  return peerNames.get(id) || short(id);
}

/** The number of a peer's colour, which is the same in all views while the page is open. */
export function colour(id) {
  if (!order.includes(id)) {
    order.push(id);
  }
  return order.indexOf(id) % 8;
}

function remember(id, name) {
  if (name && name !== id) {
    peerNames.set(id, name);
  }
}

/** Learns the names of the members, including stopped ones. The peer asks no other peer for this. */
export async function learnNames(signal) {
  const known = await get('ui/api/members', null, signal);
  for (const member of known.members) {
    remember(member.id, member.name);
    colour(member.id);
  }
  return known;
}

/**
 * All members, this peer first and the others by name. GET /peers omits an offline peer that may be a follower, although it can
 * still hold pins.
 * @param {AbortSignal} signal
 * @returns {Promise<Member[]>}
 */
export async function members(signal) {
  const [self, known, listed, states] = await Promise.all([
    get('id', null, signal), learnNames(signal), list('peers', null, signal), list('repair/peers', null, signal).catch(() => []),
  ]);
  states.forEach((state) => remember(state.peer, state.name));
  listed.forEach((peer) => remember(peer.id, peer.peername));
  const ids = new Set([...listed.map((peer) => peer.id), ...known.members.map((peer) => peer.id), ...states.map((state) => state.peer)]);
  return [...ids].map((id) => {
    const peer = listed.find((one) => one.id === id);
    const repair = states.find((state) => state.peer === id);
    const isStopped = !peer || (Boolean(peer.error) && !known.leader && !repair?.online);
    const hasLeft = isStopped && Boolean(repair) && repair.state !== 'active' && (repair.safe_to_remove || repair.pins_left === 0);
    return {...peer ?? {id, error: SILENT}, repair, hasLeft, isSelf: id === self.id, isLeader: id === known.leader};
  }).sort((a, b) => b.isSelf - a.isSelf || nameOf(a.id).localeCompare(nameOf(b.id)));
}

/**
 * Runs a task now and then periodically, while the view is open and the page is visible. Runs never overlap, so an old
 * response cannot replace a newer one.
 *
 * @param task gets whether this is the first run; its error is shown in `problem` until it succeeds again
 * @returns a function that runs the task ahead of schedule
 */
export function every(signal, seconds, task, problem) {
  let timer;
  let first = true;
  let running = false;
  let again = false;
  const run = async () => {
    clearTimeout(timer);
    again = running;
    if (signal.aborted || running) {
      return;
    }
    if (!document.hidden) {
      running = true;
      try {
        await task(first);
        first = false;
        problem?.replaceChildren();
      } catch (error) {
        if (signal.aborted || error.name === 'AbortError') {
          return;
        }
        const isAnswer = error instanceof ApiError;
        isAnswer || strange();
        problem?.replaceChildren(h('p', {class: 'failure', role: 'alert'}, isAnswer ? error.message : `This page cannot read the peer's response: ${error.message}`));
      } finally {
        running = false;
      }
    }
    if (!signal.aborted) {
      timer = setTimeout(run, again ? 0 : seconds * 1000);
    }
  };
  document.addEventListener('visibilitychange', () => !document.hidden && run(), {signal});
  signal.addEventListener('abort', () => clearTimeout(timer));
  run();
  return run;
}
