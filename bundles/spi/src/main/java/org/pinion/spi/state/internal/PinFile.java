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
package org.pinion.spi.state.internal;

import java.util.List;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;

/** Pins that {@link PinText} read and checked; they wait in a temporary file, which goes when this is closed. */
public interface PinFile extends AutoCloseable {
    /** How many pins there are. */
    long size();

    /** All pins in the order of the text, as often as they are wanted. */
    Cursor<Pin> pins();

    /** Who may get the pins' content, by the strictest line. */
    default Privacy privacy() {
        return Privacy.PUBLIC;
    }

    /** How many lines were left out. */
    long leftOut();

    /** Why, for the first hundred of them, with their numbers. */
    List<String> reasons();

    @Override
    void close();
}
