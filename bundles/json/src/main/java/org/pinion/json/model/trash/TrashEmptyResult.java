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
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/**
 * One line of {@code DELETE /trash}: how many pins a peer removed, and how many of them had a copy there.
 *
 * @param kept in the last line, what still has some of the erased bytes; otherwise null
 */
public record TrashEmptyResult(
        PeerId peer,
        String peername,
        String error,
        long pins,
        long copies,
        String message,
        @DocumentField(optional = true) @Nullable List<String> kept)
        implements Document {}
