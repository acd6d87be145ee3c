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
package org.pinion.spi.privacy;

import java.io.IOException;
import java.util.function.UnaryOperator;

/** The privacy marks of this peer, which make it private whatever its settings say. Any thread. */
public interface LocalPrivacy {
    /** The marks that apply now. Never blocks. */
    PrivacyMarks marks();

    /** Who may get this peer's content: the strictest of its settings and its marks. Every API asks this. Never blocks. */
    default Privacy ofContent() {
        return configured().and(marks().required());
    }

    /** What the settings, the policy and the environment ask for without the marks. Never blocks. */
    Privacy configured();

    /** Whether this peer runs the embedded node, and therefore decides who gets its blocks. Never blocks. */
    boolean controlsNode();

    /**
     * Changes the marks, and blocks until the components follow them.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if this peer cannot become private, as beside Kubo
     */
    void change(UnaryOperator<PrivacyMarks> edit);

    /** Writes the marks into the peer's folder and that of its datastore, where they are missing. Blocks. */
    void save() throws IOException;
}
