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

import {h, show} from '../dom.js';
import {list} from '../lists.js';
import {panel, table} from '../panel.js';
import {moment} from '../text.js';

/** @param {import('../views.js').Context} context */
export default function notices({root, signal}) {
  show(root, h('h1', null, 'Notices'), panel('Posted', signal, async () => [
    table(await list('notices', null, signal), {Text: (row) => row.text, Until: (row) => moment(row.expires_at)}, 'Nothing is posted.'),
  ]));
}
