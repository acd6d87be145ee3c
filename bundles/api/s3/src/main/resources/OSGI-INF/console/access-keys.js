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

/* The Access keys view: the endpoint of the S3 API, the user's keys, and the settings of a client. */

import {filled, post} from '../api.js';
import {button, copy, h, show} from '../dom.js';
import {field, formDialog, showSecret} from '../form-dialog.js';
import {hasRole, me} from '../identity.js';
import {list} from '../lists.js';
import {actions, note, panel, table} from '../panel.js';
import {copyField} from '../share.js';
import {ago, moment} from '../text.js';
import {AUTHORITY_FILE, authorityButton, findUrls, urlAdvice} from '../urls.js';

/** @typedef {import('../urls.js').Urls} Urls */
/** @typedef {{id: string, user: string, role: string, buckets: string[], created: string, ends_with?: string, expires?: string, note?: string}} Key */

const REGION = 'us-east-1';
const ROLES = [
  ['read', 'read: list and read'], ['add', 'add: also write new objects'], ['own', 'own: also replace and delete'], ['manage', 'manage: in all buckets'],
];

/**
 * @param {Urls} urls
 * @returns {string | undefined} the certificate that a client of the S3 API has to trust
 */
function authorityOf({s3, authority}) {
  return s3?.url?.startsWith('https:') ? authority : undefined;
}

/**
 * @param {{id: string, secret: string}} key
 * @param {Urls} urls
 * @returns {Record<string, string>} the text for each kind of client
 */
function clientSettings({id, secret}, urls) {
  const [url, authority] = [urls.s3?.url, authorityOf(urls)];
  const lines = (/** @type {unknown[]} */ ...all) => all.filter(Boolean).join('\n');
  return {
    'AWS CLI, restic': lines(`export AWS_ACCESS_KEY_ID=${id}`, `export AWS_SECRET_ACCESS_KEY=${secret}`, url && `export AWS_ENDPOINT_URL=${url}`, `export AWS_REGION=${REGION}`,
        ...authority ? ['AWS_CA_BUNDLE', 'RESTIC_CACERT'].map((name) => `export ${name}="$PWD/${AUTHORITY_FILE}"`) : []),
    'rclone': lines(authority && `# Run rclone with --ca-cert ${AUTHORITY_FILE}`, '[pinion]', 'type = s3', 'provider = Other', url && `endpoint = ${url}`,
        `access_key_id = ${id}`, `secret_access_key = ${secret}`),
  };
}

/**
 * Replaces the form by the new key.
 * @param {HTMLDialogElement} box
 * @param {{id: string, secret: string}} key
 * @param {Urls} urls
 */
function showKey(box, key, urls) {
  const settings = clientSettings(key, urls);
  const authority = authorityOf(urls);
  const text = h('pre', {class: 'command client-settings', 'aria-label': 'Client settings', role: 'group'});
  /** @param {string} client */
  const choose = (client) => {
    text.textContent = settings[client];
    clients.forEach((one) => one.setAttribute('aria-pressed', String(one.textContent === client)));
  };
  const clients = Object.keys(settings).map((client) => h('button', {type: 'button', onclick: () => choose(client)}, client));
  choose(Object.keys(settings)[0]);
  showSecret(box, 'Secret access key', 'new-secret', key.secret, 'Copy the secret now, because it is shown only once.');
  box.querySelector('.copy-field')?.before(copyField('Access key ID', key.id));
  box.querySelector('.options')?.append(h('div', {class: 'options share'},
      h('div', {class: 'chips', role: 'group', 'aria-label': 'Client'}, clients), text,
      actions(button('Copy the settings', {icon: 'copy', onclick: () => copy(text.textContent, 'Settings')}), authority && authorityButton(authority)),
      authority && note(`the settings expect ${AUTHORITY_FILE} in the current folder`), urlAdvice(urls.s3?.advice)));
}

/** @returns {Promise<void>} when the dialog has closed */
function createKey() {
  const names = h('datalist', {id: 'bucket-names'});
  list('buckets', null, undefined).then((all) => show(names, all.map(({name}) => new Option(name))), () => {});
  const roles = ROLES.filter(([role]) => hasRole(role));
  const usual = hasRole('own') ? 'own' : me.role;
  return formDialog('New access key', 'Create the key', [
    hasRole('admin') && field('User whose buckets it opens', 'user', {placeholder: me.kind === 'user' ? me.user : 'The operator'}),
    Boolean(me.attributes?.['token-id']) && h('p', {class: 'quiet'}, `It ends when your ${me.credential} expires or is revoked.`),
    h('label', null, 'Role', h('select', {name: 'role'}, roles.map(([value, text]) => h('option', {value, selected: value === usual}, text)))),
    h('div', {class: 'pair'}, field('Only this bucket (optional)', 'bucket', {list: names.id}), field('Only this folder (optional)', 'prefix', {placeholder: 'laptop/'})),
    names,
  ], async (query, box) => {
    if (query.prefix && !query.bucket) {
      throw new Error('A folder needs a bucket. Name the bucket too.');
    }
    // The secret must not be lost to a later failure.
    const urls = await findUrls();
    showKey(box, await post('access-keys', {query: filled(query)}), urls);
  });
}

/**
 * @param {Urls} urls
 * @returns {import('../panel.js').Child[]}
 */
function endpoint(urls) {
  const {s3} = urls;
  const authority = authorityOf(urls);
  return s3?.url ? [
    // A panel is drawn again only if its markup differs, which lacks the value of a field.
    h('div', {'data-key': s3.url}, copyField('Endpoint', s3.url)), urlAdvice(s3.advice),
    note(`any region works, such as ${REGION}.${authority ? ' The cluster has its own certificate authority, which a client has to trust' : ''}`),
    authority && actions(authorityButton(authority)),
  ] : [h('p', null, 'This peer does not serve S3. An administrator switches it on with ', h('code', null, 'ipfs-cluster-ctl s3 setup'), '.')];
}

/**
 * @param {Key[]} keys
 * @param {import('../panel.js').Action} action
 * @returns {HTMLElement}
 */
function keyTable(keys, action) {
  return table(keys.toSorted((a, b) => Date.parse(b.created) - Date.parse(a.created)), {
    ID: ({id, note: isVoid}) => [h('code', null, id), isVoid && h('div', {class: 'wrong'}, 'Void until ', h('code', null, `ipfs-cluster-ctl access-keys renew ${id}`))],
    ...(hasRole('admin') && {User: ({user}) => h('span', {class: 'break'}, user || 'The operator')}),
    Role: ({role}) => role,
    Buckets: ({buckets}) => h('span', {class: 'break'}, buckets.join(', ') || 'All'),
    Created: ({created}) => ago(created),
    Ends: ({ends_with: token, expires}) => token ? [h('span', {class: 'break'}, `With ${token}`), expires && note(`at the latest ${moment(expires)}`)] : 'When revoked',
    Actions: ({id, ends_with: token}) => (hasRole('own') || token === me.credential) && action('Revoke', {
      method: 'DELETE', path: `access-keys/${id}`, subject: `the key ${id}`, warning: 'Programs that use it lose their access at once, and its presigned URLs end. This cannot be undone.',
    }),
  }, 'There are no access keys.');
}

/** @param {import('../views.js').Context} view */
export function accessKeys({root, signal}) {
  const mayCreate = hasRole('admin') || Boolean(me.attributes?.['token-id']);
  show(root,
      h('div', {class: 'title'}, h('h1', null, 'Access keys'), mayCreate && actions(button('New access key', {icon: 'add', onclick: createKey}))),
      panel('S3 API', signal, async () => endpoint(await findUrls(signal))),
      panel(hasRole('admin') ? 'Keys of all users' : 'Your keys', signal, async (action) => [
        keyTable(await list('access-keys', null, signal), action), !mayCreate && note('to create a key, sign in with a token of this cluster'),
      ]));
}
