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
 * What the console says about each problem code. The peer's own text has advice for a terminal, so it is shown as a detail
 * where the console has advice of its own, and as the advice otherwise.
 */

/**
 * @typedef {object} ProblemText
 * @property {string} title PEER stands for the names of the affected peers
 * @property {string} [advice]
 * @property {[string, string]} [link] the label and the target of the view that helps
 * @property {boolean} [severe] whether content or writes are affected now
 * @property {string} [topic] the problems of one peer with the same topic are shown as one: the first in this table
 */

const PEERS = ['Peers', '#/peers'];
const REPAIR = ['Repair', '#/maintenance/repair'];
const STORAGE = ['Storage', '#/maintenance/storage'];
const PLACEMENT = ['Placement', '#/maintenance/placement'];
const FAILED = ['Failed pins', '#/maintenance/failed'];
const SCRUB = ['Scrub', '#/maintenance/scrub'];
const POLICY = ['Cluster policy', '#/system/policy'];
const SETTINGS = ['Settings', '#/system'];
const FREE_SPACE = 'Unpin content, empty the trash and collect garbage, give the peer more storage, or add a peer.';
const FULL = {title: 'Storage is full on PEER', advice: `New content does not fit. ${FREE_SPACE}`, link: STORAGE, severe: true, topic: 'storage'};
const LOW = {title: 'Storage is almost full on PEER', advice: FREE_SPACE, link: STORAGE, topic: 'storage'};

/** @type {Map<string, ProblemText>} in the order of urgency */
export const PROBLEM_TEXTS = new Map(Object.entries({
  'no-leader': {
    title: 'The cluster has no quorum', advice: 'Nothing can be pinned or unpinned until a majority of the peers is running.', link: PEERS, severe: true,
  },
  'peer-away': {title: 'PEER is unreachable', advice: 'Start it, or check the network between the peers.', link: REPAIR, severe: true, topic: 'offline'},
  'not-ready': {title: 'This peer is not ready', link: ['Components', '#/system/components'], severe: true},
  'datastore-unwritable': {title: 'The datastore cannot be written on PEER', severe: true},
  'datastore-corrupt': {title: 'The datastore is corrupt on PEER', severe: true},
  'datastore-log-damaged': {title: 'Recent writes were lost on PEER', severe: true},
  'raft-stopped': {title: 'Raft has stopped on PEER', severe: true},
  'raft-apart': {title: 'A separate Raft cluster runs on PEER', severe: true},
  'identity-duplicated': {title: 'Two processes use the identity of PEER', severe: true},
  'ipfs-away': {
    title: 'The IPFS node is unreachable on PEER', advice: 'Nothing is pinned there. Start the node, or correct its address.', severe: true,
  },
  'disk-full': FULL,
  'ipfs-full': FULL,
  'high-water-reached': {...LOW, advice: `It has reached its high-water mark and gets no new copies. ${FREE_SPACE}`},
  'disk-low': LOW,
  'ipfs-above-watermark': LOW,
  'high-water-near': LOW,
  'ipfs-damaged': {
    title: 'Blocks are damaged on PEER', link: SCRUB, severe: true,
    advice: 'They are repaired as soon as another holder is reachable. Check the disk, and do not unpin the content.',
  },
  'scrub-unrepairable': {
    title: 'Damaged blocks could not be repaired on PEER', link: SCRUB, severe: true,
    advice: 'Start a peer that has the content, or add it again, and then start a scrub. Do not unpin the content.',
  },
  'receipts-stuck': {title: 'PEER cannot hand some writes over to their pins', advice: 'Start the peers that are offline, and retry the pins that failed.'},
  'too-few-copies': {
    title: 'Some pins have too few copies', advice: 'Start the peers that are offline, and retry the pins that failed.', link: REPAIR,
  },
  'pins-failed': {title: 'Pins have failed on PEER', advice: 'Check the reasons, and then retry or drop the pins.', link: FAILED},
  'pins-past-deadline': {title: 'Failed pins are no longer retried on PEER', advice: 'Retry them, or drop them.', link: FAILED},
  'queue-stuck': {
    title: 'The pin queue is stalled on PEER', advice: 'Check that some node has the queued content.', link: ['Queued pins', '#/pins?status=queued'],
  },
  'repair-off': {title: 'Lost copies are not being replaced', link: REPAIR},
  'single-copies': {title: 'Content is getting its second copy', link: REPAIR},
  'repair-held': {title: 'Repairs are on hold', link: REPAIR},
  'repair-blocked': {title: 'No peer can take a missing copy', advice: 'Add a peer, free some space, or ask for fewer copies.', link: REPAIR},
  'drain-blocked': {title: 'A drain is blocked', advice: 'Add a peer, free some space, or ask for fewer copies.', link: REPAIR},
  'guard-absent': {title: 'A guard is stopped, so requests are refused'},
  'job-failing': {title: 'A background job keeps failing', link: ['Jobs', '#/maintenance/jobs']},
  'rebalance-incomplete': {title: 'The rebalance could not finish', link: STORAGE},
  'rebalance-held': {title: 'The rebalance is on hold', link: STORAGE},
  'placement-violated': {
    title: 'Some pins break their placement rules', advice: 'Add a peer that the rules permit, or change the rules.', link: PLACEMENT,
  },
  'placement-tag-unknown': {title: 'A placement rule names an unknown tag', link: PLACEMENT},
  'scrub-overdue': {title: 'The scrub is overdue on PEER', link: SCRUB},
  'scrub-incomplete': {title: 'The scrub skipped pins on PEER', link: SCRUB},
  'trash-displaced': {title: 'A repair has shortened the trash on PEER', link: STORAGE},
  'trash-stopped': {title: 'The trash is not running on PEER'},
  'trash-stuck': {title: 'The trash is stalled on PEER', link: ['Trash', '#/trash']},
  'ipfs-gc-blocked': {title: 'Garbage collection is blocked on PEER', link: STORAGE},
  'ipfs-codec-missing': {title: 'A codec is missing on PEER'},
  'ipfs-pins-unreadable': {title: 'Pin records are corrupt on PEER'},
  'ipfs-local-pins': {title: 'Pins have their only copy on PEER'},
  'ipfs-pin-unsupported': {title: 'A pin is not supported on PEER'},
  'ipfs-isolated': {title: 'The IPFS network cannot be reached from PEER'},
  'ipfs-swarm-key-differs': {title: 'A peering node has another swarm key than PEER'},
  'ipfs-not-providing': {title: 'Content is not provided to the DHT by PEER'},
  'disk-blocks-recovered': {title: 'Recovered blocks wait for their pins on PEER'},
  'disk-unreadable': {title: 'The free space is unknown on PEER'},
  'backup-failed': {title: 'A backup failed on PEER'},
  'audit-unwritable': {title: 'The audit log cannot be written on PEER', link: STORAGE},
  'audit-entries-dropped': {title: 'The audit log lost entries on PEER', link: ['Audit', '#/audit?result=dropped']},
  'webhook-failing': {title: 'A webhook accepts no events', link: ['Webhooks', '#/webhooks']},
  'webhook-disabled': {title: 'A webhook is disabled', link: ['Webhooks', '#/webhooks']},
  'webhook-events-dropped': {title: 'Events of a webhook were dropped', link: ['Webhooks', '#/webhooks']},
  'privacy-differs': {title: 'A member is less private than the cluster'},
  'secret-differs': {title: 'The cluster secret differs on PEER'},
  'protocol-differs': {title: 'The release on PEER cannot work beside this one'},
  'cluster-differs': {title: 'Another cluster is configured on PEER'},
  'plugin-not-installed': {title: 'A plugin could not be installed on PEER', link: ['Components', '#/system/components']},
  'policy-not-applied': {title: 'The cluster policy is not in force on PEER', link: POLICY},
  'settings-differ': {title: 'Settings differ on PEER', link: POLICY},
  'not-joined': {title: 'PEER has not joined the cluster'},
  'trust-missing': {title: 'A writer is not trusted by PEER'},
  'crdt-history-pruned': {title: 'A peer of IPFS Cluster may lack pins', link: PEERS},
  'crdt-behind': {title: 'The pin set is out of date on PEER', link: PEERS},
  'unpins-withheld': {title: 'Unpinned content waits for an absent member on PEER', link: PEERS},
  'raft-behind': {title: 'The pin set is out of date on PEER', link: PEERS},
  'oidc-admits-everybody': {title: 'PEER admits everybody with an account at a public issuer'},
  'oidc-unavailable': {title: 'PEER cannot reach the OpenID Connect issuer'},
  'name-upkeep-failing': {title: 'A site cannot be updated by PEER', link: ['Sites', '#/names']},
  'name-key-missing': {title: 'A site cannot be republished by PEER'},
  'follow-failing': {title: 'A subscription is out of date', link: ['Sites', '#/names']},
  'records-behind': {title: 'Cluster records are out of date on PEER'},
  'consensus-swap': {title: 'The change of the consensus has not ended on PEER'},
  'tombstones-kept': {title: 'Deleted cluster records are piling up on PEER'},
  'clocks-apart': {title: 'The clock is wrong on PEER'},
  'metrics-missing': {title: 'Metrics are missing from PEER'},
  'unreachable': {title: 'Other networks cannot reach PEER'},
  'ipfs-apart': {title: 'The IPFS node of PEER cannot reach that of another peer'},
  'disk-unlisted': {title: 'A disk is missing from the settings of PEER'},
  'ipfs-unreachable': {title: 'Other networks cannot reach the IPFS node of PEER'},
  'api-not-listening': {title: 'An API cannot open its port on PEER', link: SETTINGS},
  'denylist-invalid': {title: 'A denylist of PEER has a mistake'},
  'endpoint-refused': {title: 'An endpoint was refused on PEER'},
  'roles-not-enforced': {title: 'Some members do not enforce roles', link: PEERS},
  'followers-trusted': {title: 'Followers can write to PEER', link: SETTINGS},
  'authenticator-missing': {title: 'Tokens cannot be checked on PEER'},
  'authentication-not-saved': {title: 'The use of authentication cannot be stored on PEER'},
  'unauthenticated-listener': {title: 'Anyone can write to PEER without a password', link: SETTINGS},
}));
