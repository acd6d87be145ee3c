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

import java.io.IOException;
import java.io.InputStream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.privacy.Privacy;

/**
 * Pins as text, one JSON object a line, in the form that the reference exports. A service, and found by {@code
 * ServiceLoader} where there is no OSGi. Any thread.
 */
public interface PinText {
    /** The line of a pin, with its end. */
    String line(Pin pin);

    /** The same for a pin that only some may get. An implementation that cannot record that refuses with {@code NOT_SUPPORTED}. */
    default String line(Pin pin, Privacy privacy) {
        if (!privacy.equals(Privacy.PUBLIC)) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, getClass().getName() + " cannot mark pins as private");
        }
        return line(pin);
    }

    /**
     * Reads a text to its end before anything is done with its pins: UTF-8 or UTF-16, packed with gzip or not.
     *
     * @param partial whether lines that are no pins are left out; one pin a line then, else a pin may take several
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} with the number of the first line that is no pin
     * @throws IOException if the text cannot be read, or its pins find no place on the disk
     */
    PinFile read(InputStream text, boolean partial) throws IOException;
}
