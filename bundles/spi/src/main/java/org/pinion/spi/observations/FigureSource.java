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
package org.pinion.spi.observations;

import java.util.List;

/**
 * A part of this peer that keeps figures. Registered as a service; whoever shows metrics asks all of them, every few seconds.
 * Any thread.
 */
public interface FigureSource {
    /** The figures as they are now; they are kept, not counted: the size of the pin set does not matter. */
    List<Figure> figures();
}
