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

/* Opens a bucket to everybody: its objects over S3, or a snapshot as a site. */

import {post} from '../api.js';
import {h, say, show} from '../dom.js';
import {formDialog} from '../form-dialog.js';
import {copyField} from '../share.js';
import {sentence} from '../text.js';
import {findUrls, urlAdvice} from '../urls.js';
import {importBeside} from '../views.js';
import {bucketPath, publicUrl} from './bucket-paths.js';

const SCOPES = [['private', 'Nothing'], ['prefixes', 'Some folders'], ['public', 'The whole bucket']];

/**
 * @param {Record<string, string>} values of the form
 * @returns {URLSearchParams} the parameters of `buckets set`
 */
function accessParameters({scope, prefixes, listing}) {
  const lines = prefixes.split(/\r?\n/).filter((line) => line.trim());
  if (scope === 'prefixes' && lines.length === 0) {
    throw new Error('Name at least one folder.');
  }
  return new URLSearchParams([
    ...scope === 'prefixes' ? lines.map((line) => ['public-prefix', line]) : [[scope, 'true']],
    ...scope !== 'private' && listing ? [['public-listing', 'true']] : [],
  ]);
}

/**
 * Opens the dialog that sets what anybody may read.
 * @param {import('./bucket-paths.js').Bucket} bucket
 * @param {string} prefix the open folder, which is offered if no folder is public yet
 * @returns {Promise<void>} when the dialog has closed
 */
export function openPublicAccess({name, grants = [], public_access: access}, prefix) {
  // A grant that only lists must not be offered, because saving it would open the objects.
  const readable = grants.filter((grant) => grant.reading);
  const open = [...new Set(readable.map((grant) => /(^|\/)$/.test(grant.prefix) ? grant.prefix : `${grant.prefix}*`))];
  const current = open.length === 0 ? 'private' : open.includes('') ? 'public' : 'prefixes';
  const scope = h('select', {name: 'scope', onchange: () => explain()}, SCOPES.map(([value, text]) => h('option', {value, selected: value === current}, text)));
  const folders = h('label', null, 'Folders, or beginnings of keys such as img-*, one on each line',
      h('textarea', {name: 'prefixes', rows: 3, spellcheck: 'false', placeholder: 'media/', value: current === 'prefixes' ? open.join('\n') : prefix}));
  const endpoint = h('div', {class: 'options'});
  const details = h('div', {class: 'options'}, folders,
      h('label', {class: 'check'}, h('input', {type: 'checkbox', name: 'listing', checked: readable.length > 0 && readable.every((grant) => grant.listing)}), 'Anybody may also list their keys'),
      endpoint);
  const explain = () => {
    details.hidden = scope.value === 'private';
    folders.hidden = scope.value !== 'prefixes';
  };
  explain();
  findUrls().then(({s3}) => show(endpoint, s3?.url
    ? [copyField('URL of the bucket', publicUrl(s3.url, name, '')), urlAdvice(s3.advice)]
    : h('p', {class: 'quiet'}, 'Public objects are read over S3, which this peer does not serve.')), () => {});
  return formDialog(`Public access to ${name}`, 'Save', [
    h('p', {class: 'break'}, access ? `Now anybody may ${access}. What you save replaces that.` : 'The bucket is private now.'),
    h('label', null, 'Anybody may read, without a key', scope), details,
  ], async (values, box) => {
    const {message} = await post(`${bucketPath(name)}?${accessParameters(values)}`);
    box.close();
    say(sentence(`the bucket ${message}`));
  });
}

/**
 * Opens the dialog that publishes all objects as they are now.
 * @param {string} bucket
 */
export async function publishSnapshot(bucket) {
  const {openPublishPinned} = await importBeside('#/names', 'publish.js');
  await openPublishPinned(bucket, 'The site is a snapshot of all objects, also of hidden ones such as .env. To show later changes, publish again.',
      [h('label', {class: 'check'}, h('input', {type: 'checkbox', name: 'skip', value: 'true'}), 'Leave out the keys that cannot be paths, such as a//b')],
      async (/** @type {Record<string, string>} */ {skip}) => (await post(`${bucketPath(bucket)}/snapshot`, {query: {'skip-invalid': skip}})).cid);
}
