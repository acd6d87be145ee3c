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
package org.pinion.json.model.trash;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/**
 * One line of {@code POST /trash/restore}: a pin or a claim, whether it was written, and the names of the peers that had a copy.
 *
 * @param action what was done, or would be in a dry run; null if the line names none. A restore to a time ends with a {@code summary}
 */
public record TrashRestoreResult(
        Cid cid,
        String name,
        boolean restored,
        List<String> holders,
        boolean expiryRemoved,
        String message,

        @DocumentField(
                optional = true,
                choices = {"restore", "remove", "refuse", "summary"})
        @Nullable
        String action)
        implements Document {}
