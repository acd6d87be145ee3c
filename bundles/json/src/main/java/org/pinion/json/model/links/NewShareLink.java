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
package org.pinion.json.model.links;

import java.time.Instant;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A share link that was just created, with its secret. */
public record NewShareLink(
        String id,

        @DocumentField("The link, shown only here; just its path if the peer knows no gateway")
        String url,

        @DocumentField("What follows the address of a gateway, for any peer's gateway")
        String path,

        Cid cid,
        Instant expires,
        @DocumentField("The next steps, for a person") String hint)
        implements Document {}
