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

/* The confirmation of an unpin: whose content goes, what stays, and whether it can be undone. */

import {get} from './api.js';
import {button, confirm, dialog, h} from './dom.js';
import {hasRole, may} from './identity.js';
import {isVersion, ownerName, ownersOf} from './owners.js';
import {count, describePins, plural} from './text.js';
import {isDeclared, isOffered} from './views.js';

/** @typedef {import('./options.js').Pin} Pin */
/** @typedef {import('./owners.js').Owner} Owner */
/** @typedef {import('./owners.js').Ownership} Ownership */

const TRASH_TIMEOUT_MILLIS = 2000;
const OWNERS_TIMEOUT_MILLIS = 10_000;
const MAX_LISTED = 8;
const CONSEQUENCES = {
  on: 'The content moves to the trash, so you can undo this.',
  off: 'The trash is off, so this cannot be undone: the next garbage collection deletes the content.',
  unknown: 'Not every peer has confirmed that its trash is on, so you may not be able to undo this.',
  restricted: 'If the cluster’s trash is on, an administrator can undo this for a while.',
  unavailable: 'This cannot be undone, because the cluster has no trash.',
};

/** @returns {Promise<keyof CONSEQUENCES>} whether the peers keep unpinned content that the user may restore */
async function trashState() {
  if (!may('restore') || !isOffered('#/trash')) {
    return isDeclared('trash') ? 'restricted' : 'unavailable';
  }
  try {
    /** @type {{peers: {retention_seconds: number}[]}} */
    const {peers} = await get('trash', {limit: 1}, AbortSignal.timeout(TRASH_TIMEOUT_MILLIS));
    const keeping = peers.filter((peer) => peer.retention_seconds > 0).length;
    return keeping === peers.length ? 'on' : keeping === 0 ? 'off' : 'unknown';
  } catch {
    return 'unknown';
  }
}

/**
 * @param {(Ownership | undefined)[]} ownerships one for each pin that goes
 * @returns {HTMLElement}
 */
function losses(ownerships) {
  /** @type {Map<string, number>} */
  const pinsByOwner = new Map();
  for (const owner of ownerships.flatMap((one) => one?.owners ?? [])) {
    const name = owner.kind === 'operator' ? 'the operator' : ownerName(owner);
    pinsByOwner.set(name, (pinsByOwner.get(name) ?? 0) + 1);
  }
  const named = [...pinsByOwner].sort((a, b) => b[1] - a[1]).slice(0, MAX_LISTED)
      .map(([name, pins]) => ownerships.length > 1 ? `${name} (${plural(pins, 'pin')})` : name);
  const others = ownerships.reduce((most, one) => Math.max(most, one?.total ?? 0), pinsByOwner.size) - named.length;
  const who = new Intl.ListFormat('en-GB').format(others > 0 ? [...named, `at least ${count(others)} more`] : named);
  const unknown = ownerships.filter((one) => !one).length;
  return h('p', null, 'This removes the content ', who && ['of ', h('b', null, who), ' '], 'from every peer. ',
      unknown > 0 && h('b', null, `The owners of ${plural(unknown, 'pin')} could not be read, and may include users.`));
}

/**
 * @param {{pin: Pin, keeper: Owner}[]} kept
 * @returns {HTMLElement[]} why these pins stay
 */
function refusals(kept) {
  const keepers = new Map(kept.map(({keeper}) => [keeper.label, keeper]));
  return [...keepers.values()].slice(0, MAX_LISTED).map((keeper) => {
    const pins = kept.filter((one) => one.keeper.label === keeper.label).map(({pin}) => pin);
    const reason = isVersion(keeper) ? `the name ${keeper.label} keeps its versions until newer ones replace them or it is removed`
      : `${pins.length === 1 ? 'it' : 'each'} is ${keeper.protection}`;
    return h('p', null, `${describePins(pins)} will stay, because ${reason}.`);
  });
}

/**
 * @param {Pin[]} selected
 * @returns {Promise<{pins: Pin[], mayUndo: boolean}>} the pins to remove; none if the user has cancelled
 */
export async function confirmUnpin(selected) {
  const isManager = hasRole('manage');
  const [trash, found] = await Promise.all([trashState(), ownersOf(isManager ? selected.map(({cid}) => cid) : [], AbortSignal.timeout(OWNERS_TIMEOUT_MILLIS))]);
  const keepersOf = (/** @type {Pin} */ pin) => found.get(pin.cid)?.owners.filter((owner) => owner.protection) ?? [];
  const kept = refusals(selected.flatMap((pin) => keepersOf(pin).map((keeper) => ({pin, keeper}))));
  const pins = selected.filter((pin) => keepersOf(pin).length === 0);
  if (pins.length === 0) {
    const box = dialog(`${describePins(selected)} cannot be unpinned`, h('div', {class: 'options break'}, kept), button('OK', {kind: 'primary', onclick: () => box.close()}));
    return {pins, mayUndo: false};
  }
  const isConfirmed = await confirm(`Unpin ${describePins(pins)}?`, h('div', {class: 'options break'},
      isManager ? losses(pins.map(({cid}) => found.get(cid))) : h('p', null, 'The cluster no longer keeps the content for you.'),
      h('p', null, CONSEQUENCES[trash]), kept), 'Unpin');
  return {pins: isConfirmed ? pins : [], mayUndo: trash === 'on' || trash === 'unknown'};
}
