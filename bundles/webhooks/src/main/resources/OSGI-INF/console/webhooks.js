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

/* The Webhooks view: the receivers, their queues and the latest deliveries. */

import {post} from '../api.js';
import {button, h, show} from '../dom.js';
import {field, formDialog, showSecret} from '../form-dialog.js';
import {list} from '../lists.js';
import {actions, badge, note, panel, pinLink, table} from '../panel.js';
import {ago, count} from '../text.js';

const EVENTS = {
  'pin.replicated': 'A pin has its copies', 'pin.failed': 'A pin has failed', 'pin.removed': 'A pin was removed',
  'problem.began': 'A problem began', 'problem.ended': 'A problem ended',
};
const SHOWN_ATTEMPTS = 20;

/** @returns {Promise<void>} when the dialog has closed */
function addWebhook() {
  return formDialog('Add a webhook', 'Add the webhook', [
    field('Name', 'name', {required: true, placeholder: 'ci'}),
    field('URL', 'url', {required: true, type: 'url', placeholder: 'https://example.org/hook'}),
    ...Object.entries(EVENTS).map(([name, label]) => h('label', {class: 'check'}, h('input', {type: 'checkbox', name, checked: true}), label)),
  ], async ({name, url, ...chosen}, box) => {
    const events = Object.keys(chosen);
    if (events.length === 0) {
      throw new Error('choose at least one event');
    }
    const query = new URLSearchParams([['url', url], ...events.map((event) => ['event', event])]);
    const {secret, hint} = await post(`webhooks/${encodeURIComponent(name.trim())}?${query}`);
    showSecret(box, 'Secret', 'new-secret', secret, hint);
  });
}

/**
 * @param {Record<string, any>[]} webhooks
 * @param {import('../panel.js').Action} action
 * @returns {HTMLElement}
 */
function receiverTable(webhooks, action) {
  return table(webhooks, {
    Name: (webhook) => [h('b', {class: 'break'}, webhook.name), h('div', {class: 'quiet break'}, webhook.url)],
    Events: (webhook) => Object.keys(EVENTS).every((event) => webhook.events.includes(event)) ? 'All' : webhook.events.join(', '),
    Queue: (webhook) => [
      `${count(webhook.queued)} waiting`, webhook.dropped > 0 && `, ${count(webhook.dropped)} dropped`,
      webhook.error && h('div', null, badge(webhook.disabled ? 'disabled' : 'failing', {disabled: 'bad', failing: 'bad'}), note(webhook.error)),
    ],
    Sender: (webhook) => h('span', {class: 'break'}, webhook.sender || 'Being chosen'),
    Actions: ({name, disabled}) => actions(
        disabled && action('Enable', {method: 'POST', path: `webhooks/${name}/enable`}),
        action('Test', {method: 'POST', path: `webhooks/${name}/test`}),
        action('Remove', {method: 'DELETE', path: `webhooks/${name}`, subject: name, warning: 'The events that wait for it are discarded, and its secret stops being used.'})),
  }, 'There are no webhooks. Add one to be notified of pins and problems.');
}

/**
 * @param {string} title
 * @param {boolean} failed whether it shows only the failed attempts
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function attemptPanel(title, failed, signal) {
  return panel(title, signal, async () => [table(await list('webhook-deliveries', {failed: String(failed), limit: SHOWN_ATTEMPTS}, signal), {
    Time: (attempt) => ago(attempt.time),
    Webhook: (attempt) => h('span', {class: 'break'}, attempt.webhook),
    Event: (attempt) => [attempt.event, ' ', attempt.event.startsWith('pin.') ? pinLink({cid: attempt.subject}) : attempt.subject],
    Attempt: (attempt) => attempt.attempt,
    Result: (attempt) => [badge(attempt.result, {delivered: 'good', failed: 'bad'}), note(attempt.error)],
  }, failed ? 'No recent attempt has failed.' : 'Nothing was sent recently.')]);
}

/** @param {{root: HTMLElement, signal: AbortSignal}} view */
export function webhooks({root, signal}) {
  show(root,
      h('div', {class: 'title'}, h('h1', null, 'Webhooks'), button('Add a webhook', {icon: 'add', onclick: addWebhook})),
      panel('Receivers', signal, async (action) => [receiverTable(await list('webhooks', null, signal), action)]),
      attemptPanel('Recent deliveries', false, signal),
      attemptPanel('Recent failures', true, signal));
}
